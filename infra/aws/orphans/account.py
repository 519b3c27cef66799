"""Finds leftovers in a deployment's account with the credentials of an environment."""

from collections.abc import Sequence
from typing import Any

from clickhouse_byoc.infra.aws.clients import ClientOf, clients
from clickhouse_byoc.infra.aws.orphans.expected import of_onboarding
from clickhouse_byoc.infra.aws.orphans.recorded import Resource, of_state
from clickhouse_byoc.infra.aws.orphans.scan import scan_kinds
from clickhouse_byoc.infra.aws.scope import scope
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.orphans.scan import Scan, Unknown
from clickhouse_byoc.permissions.aws.audit import AUDIT, ORPHANS
from clickhouse_byoc.permissions.aws.documents import document


def scan(config: AwsStackConfig, environment: Environment, standing: Sequence[Resource]) -> Scan:
    client = clients(config.region, environment)
    if other := other_account(config, client):
        return Scan(orphans=(), unknown=(Unknown(kind="everything", why=other),))
    stays = (of_onboarding(config), of_state(standing, scope(config)))
    return scan_kinds(
        scope(config), client, lambda kind, item: any(expected(kind, item) for expected in stays)
    )


def other_account(config: AwsStackConfig, client: ClientOf) -> str | None:
    """Why these credentials cannot inspect the deployment's account."""
    from botocore.exceptions import BotoCoreError, ClientError

    try:
        account = client("sts").get_caller_identity()["Account"]
    except (BotoCoreError, ClientError) as error:
        return f"AWS rejected the credentials: {' '.join(str(error).split())}"
    if account == config.account:
        return None
    return f"these credentials are for account {account}, but the deployment is in {config.account}"


def policy(config: AwsStackConfig) -> dict[str, Any]:
    """The permissions needed to look for leftovers."""
    return document([row for row in AUDIT if row.component == ORPHANS], scope(config))
