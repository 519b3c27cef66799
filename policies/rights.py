"""Permissions of a role, from its inline policies and the stack's policies attached to it."""

import re
from bisect import bisect_left
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase

from clickhouse_byoc.policies.aws_types import IAM_POLICY, ROLE_POLICY
from clickhouse_byoc.policies.documents import Statement, statements
from clickhouse_byoc.policies.rule import Resource, Stack

ATTACHMENT = "aws:iam/rolePolicyAttachment:RolePolicyAttachment"
USER_POLICY = "aws:iam/userPolicy:UserPolicy"
GROUP_POLICY = "aws:iam/groupPolicy:GroupPolicy"
POLICY_TYPES = (IAM_POLICY, ROLE_POLICY, USER_POLICY, GROUP_POLICY)


def granted_statements(stack: Stack, role: Resource) -> Iterator[tuple[Resource, Statement]]:
    for policy in stack.referrers_of(role, "role", ROLE_POLICY):
        for statement in statements(policy.props["policy"]):
            yield policy, statement
    for attachment in stack.referrers_of(role, "role", ATTACHMENT):
        for policy in stack.targets_of(attachment, "policyArn", IAM_POLICY):
            for statement in statements(policy.props["policy"]):
                yield policy, statement


def matching_buckets(pattern: str, buckets: Sequence[str]) -> list[str]:
    """Returns the buckets whose objects a statement's resource pattern covers. `buckets` is
    sorted."""
    wanted = pattern.rpartition(":")[2].partition("/")[0]
    start = re.split(r"[*?\[]", wanted, maxsplit=1)[0]
    near = buckets[bisect_left(buckets, start) : bisect_left(buckets, f"{start}\U0010ffff")]
    return [bucket for bucket in near if fnmatchcase(bucket, wanted)]
