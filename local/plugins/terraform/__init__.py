"""A Pulumi plugin around a genuine Terraform provider. The official plugins for AWS and Google
Cloud wrap the same providers, so this one validates, plans and calls the cloud as they do."""
