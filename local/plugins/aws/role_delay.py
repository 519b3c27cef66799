"""A new role is not known at once to the services that are to assume it."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta

from botocore.exceptions import ClientError

from clickhouse_byoc.local.plugins.aws.cloud import Aws, WaitTimeoutError
from clickhouse_byoc.local.plugins.aws.failures import is_propagation_delay

PROPAGATION_TIMEOUT = timedelta(seconds=30)


def retry_until_role_propagates[Made](aws: Aws, make: Callable[[], Made]) -> Made:
    """Call until AWS's services know of a role that was made a moment ago."""
    last: list[ClientError] = []

    def attempt() -> tuple[Made] | None:
        try:
            return (make(),)
        except ClientError as error:
            if not is_propagation_delay(error):
                raise
            last.append(error)
            return None

    try:
        return aws.until(attempt, "waiting until the role is known", PROPAGATION_TIMEOUT)[0]
    except WaitTimeoutError:
        raise last[-1] from None
