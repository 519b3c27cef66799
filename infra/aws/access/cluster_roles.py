"""The operator's roles that a deployment admits to its cluster, and their permissions there."""

from clickhouse_byoc.infra.aws.access.changes import Entrance
from clickhouse_byoc.infra.aws.scope import entering_roles, scope
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.permissions.aws.reading import reading_role_arn


def entrances(config: AwsStackConfig) -> dict[str, Entrance]:
    """While access is granted. The read-only role needs cluster access to plan."""
    found = dict.fromkeys(entering_roles(config), Entrance.ADMINISTRATOR)
    if config.access.profile is None:
        return found
    return {**found, reading_role_arn(scope(config)): Entrance.READER}
