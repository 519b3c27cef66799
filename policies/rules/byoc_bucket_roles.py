"""Only the roles of servers, metrics and cleanup can access objects in the buckets."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import BUCKET, IAM_POLICY, ROLE, ROLE_POLICY
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rights import granted_statements, matching_buckets
from clickhouse_byoc.policies.rule import Finding, Parameters, Severity, Stack, StackRule, places_by
from clickhouse_byoc.policies.shapes import at

OBJECTS = ("s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:GetObjectVersion")


def check(stack: Stack, parameters: Parameters) -> Iterator[Finding]:
    buckets = [b.props["bucket"] for b in stack.all(BUCKET)]
    places = places_by(buckets, str)
    names = sorted(places)
    for role in stack.all(ROLE):
        name = at(role.props, "name") or role.name
        if name.endswith(tuple(parameters["roles"])):
            continue
        for policy, statement in granted_statements(stack, role):
            actions = [action for action in OBJECTS if statement.grants(action)]
            patterns = statement.resources if actions else ()
            reached = {bucket for p in patterns for bucket in matching_buckets(p, names)}
            for place in sorted(place for bucket in reached for place in places[bucket]):
                yield policy, (f"The role {name} can use {', '.join(actions)} in {buckets[place]}.")


RULE = StackRule(
    name="byoc-bucket-roles",
    severity=Severity.CRITICAL,
    summary="Only the roles of servers, metrics and cleanup can access objects in the buckets.",
    remedy=(
        "Remove the S3 object actions from the policy; servers use CH-S3-Role, and"
        " metrics use thanos."
    ),
    resource_types=(
        ROLE_POLICY,
        IAM_POLICY,
    ),
    frameworks=(*LEAST_PRIVILEGE,),
    parameters={
        "roles": ["-CH-S3-Role", "-thanos", "-data-plane-mgmt", "-controller", "-collector"]
    },
    check=check,
)
