"""The operator's roles that a deployment admits to its cluster, and their permissions there."""

from clickhouse_byoc.infra.aws.access.changes import Entrance
from clickhouse_byoc.infra.aws.scope import entering_roles, scope
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.permissions.aws.operator.access_roles import phase_roles
from clickhouse_byoc.permissions.aws.reading import reading_role_arn


def entrances(config: AwsStackConfig) -> dict[str, Entrance]:
    """Returns the roles that may enter the cluster while access is granted. The read-only role
    needs cluster access to plan. The owner may have only the onboarding stack, whose roles every
    deployment admits."""
    onboarded = (role.arn for role in phase_roles(scope(config)))
    roles = onboarded if config.is_onboarding else entering_roles(config)
    found = dict.fromkeys(roles, Entrance.ADMINISTRATOR)
    if config.access.profile is None and not config.is_onboarding:
        return found
    return {**found, reading_role_arn(scope(config)): Entrance.READER}
