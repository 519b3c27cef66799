from __future__ import annotations

from clickhouse_byoc.server.console.wizard.questions import Question, Template, Wizard

WIZARD = Wizard(
    title="AWS",
    account=Question(field="accountId", label="AWS account", hint="12 digits"),
    account_pattern="[0-9]{12}",
    usual={"regionId": "us-east-1", "vpcCidrRange": "10.0.0.0/16", "zones": "a, b, c"},
    range_hint="/22 or larger",
    own_network=(
        Question(field="vpcId", label="VPC id"),
        Question(
            field="privateSubnetIds",
            label="Private subnets",
            hint="One for each zone, separated by commas",
            is_list=True,
        ),
        Question(
            field="publicSubnetIds",
            label="Public subnets",
            hint="For a public load balancer",
            is_list=True,
        ),
    ),
    access="The account's owner creates roles that only this control plane can assume.",
    secrets=(
        Question(
            field="externalId",
            label="External id",
            hint="Any value you choose. It is required to assume the roles.",
        ),
    ),
    templates=(
        Template(
            tool="cloudformation",
            label="Template for CloudFormation",
            file="clickhouse-access.json",
        ),
        Template(
            tool="terraform", label="Template for Terraform", file="clickhouse-access.tf.json"
        ),
    ),
)
