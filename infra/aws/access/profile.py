"""The AWS profile that a stack's program uses."""

from typing import Any

from clickhouse_byoc.infra.aws.scope import config_for_removal, scope
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.permissions.aws.reading import reading_role_arn


def profile(config: AwsStackConfig) -> dict[str, Any] | None:
    """Returns None if the program assumes its role itself."""
    access = config.access
    if access.profile is None:
        return None
    return {
        "name": access.profile,
        "region": config.region,
        "external_id": access.external_id,
        "role_arns": {
            "read": reading_role_arn(scope(config)),
            "change": access.role_arn,
            "remove": config_for_removal(config).access.role_arn,
        },
    }
