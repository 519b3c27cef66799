"""The permissions boundary of pipeline roles: the state, and the roles that read or change a
deployment."""

from typing import Any

from clickhouse_byoc.permissions.aws.boundary import Ceiling, ceiling_document
from clickhouse_byoc.permissions.aws.ci.pipelines import Pipelines
from clickhouse_byoc.permissions.aws.ci.roles import APPLIED_ROLES, READ_ROLE
from clickhouse_byoc.permissions.aws.names import Scope


def ci_boundary(scope: Scope, pipelines: Pipelines) -> dict[str, Any]:
    return ceiling_document(ceilings(pipelines), scope)


def ceilings(pipelines: Pipelines) -> tuple[Ceiling, ...]:
    found = (
        Ceiling(
            actions=("s3:ListBucket",),
            resources=(f"arn:{{partition}}:s3:::{pipelines.state_bucket}",),
            reason="Lists the stacks.",
        ),
        Ceiling(
            actions=("s3:GetObject", "s3:PutObject", "s3:DeleteObject"),
            resources=(f"arn:{{partition}}:s3:::{pipelines.state_bucket}/.pulumi/*",),
            reason="The Pulumi state, but no objects of a deployment.",
        ),
        Ceiling(
            actions=("sts:AssumeRole",),
            resources=(READ_ROLE, *APPLIED_ROLES),
            reason="Pipelines can only read or change a deployment by assuming roles in the"
            " account.",
        ),
    )
    if not pipelines.keys:
        return found
    keys = Ceiling(
        actions=("kms:Decrypt", "kms:GenerateDataKey"),
        resources=pipelines.keys,
        reason="KMS keys of the stacks' secrets and of the state.",
    )
    return (*found, keys)
