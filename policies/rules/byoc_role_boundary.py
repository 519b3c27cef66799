"""Every role has a permissions boundary."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROLE
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """The access role has no boundary: each of its IAM permissions has its own conditions."""
    if "permissionsBoundary" in set(props):  # its value is not known in a first preview
        return
    if at(props, "name") not in parameters["unbounded"]:
        yield (
            "The role has no permissions boundary, so nothing limits permissions that are"
            " added later."
        )


RULE = Rule(
    name="byoc-role-boundary",
    severity=Severity.CRITICAL,
    summary="Every role has a permissions boundary.",
    remedy="Pass permissions_boundary=boundary.arn to the role.",
    resource_types=(ROLE,),
    frameworks=(*LEAST_PRIVILEGE,),
    parameters={"unbounded": ["ClickHouseManagementRole"]},
    check=check,
)
