"""No broad AWS managed policy is attached."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    name = props["policyArn"].rpartition("/")[2]
    if ":iam::aws:policy/" in props["policyArn"] and name in parameters["policies"]:
        yield f"The attachment grants the AWS managed policy {name}."


RULE = Rule(
    name="aws-iam-no-broad-managed-policy",
    severity=Severity.CRITICAL,
    summary="No broad AWS managed policy is attached.",
    remedy=(
        "Attach an iam.Policy of your own that lists the required actions and resources instead."
    ),
    resource_types=(
        "aws:iam/rolePolicyAttachment:RolePolicyAttachment",
        "aws:iam/userPolicyAttachment:UserPolicyAttachment",
        "aws:iam/groupPolicyAttachment:GroupPolicyAttachment",
    ),
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS AWS 3.0.0 1.16",
    ),
    parameters={
        "policies": [
            "AdministratorAccess",
            "PowerUserAccess",
            "IAMFullAccess",
            "AmazonS3FullAccess",
            "AmazonEC2FullAccess",
            "AWSCloudShellFullAccess",
        ]
    },
    check=check,
)
