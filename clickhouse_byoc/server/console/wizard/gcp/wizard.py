from __future__ import annotations

from clickhouse_byoc.server.console.wizard.questions import Question, Template, Wizard

WIZARD = Wizard(
    title="Google Cloud",
    account=Question(
        field="accountId",
        label="Project",
        hint="Its ID, not its name. Use one project for each deployment.",
    ),
    account_pattern="[a-z][a-z0-9-]{4,28}[a-z0-9]",
    usual={"regionId": "us-central1", "vpcCidrRange": "10.0.0.0/16"},
    range_hint="/20 or larger. Half of it is for pods.",
    own_network=(
        Question(field="vpcId", label="Network"),
        Question(
            field="privateSubnetIds",
            label="Subnetwork",
            hint="With secondary ranges for pods and for Services",
            is_list=True,
        ),
        Question(
            field="gcpPodCidrRangeNames",
            label="Range for pods",
            hint="Its name. Default: the largest one",
            is_list=True,
        ),
        Question(
            field="gcpSharedVpcHostProjectId",
            label="Host project",
            hint="Of a shared VPC",
        ),
    ),
    access="The project's owner creates service accounts that only this control plane can"
    " use. They have no keys.",
    templates=(
        Template(tool="gcloud", label="Commands for gcloud", file="clickhouse-access.sh"),
        Template(
            tool="terraform", label="Template for Terraform", file="clickhouse-access.tf.json"
        ),
    ),
)
