"""Commands that AWS SDKs and kubectl run for an AWS account."""
