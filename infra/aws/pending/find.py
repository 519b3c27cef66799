"""Looks for resources whose creation was interrupted, with the credentials of their provider."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.components.aws.inventory import INVENTORY, Mark
from clickhouse_byoc.infra.aws.clients import ClientOf, assume_role, clients
from clickhouse_byoc.infra.aws.pending.candidate import PendingKind, Place
from clickhouse_byoc.infra.aws.pending.kinds import KINDS
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.pending.plan import LookupResult, LookupStatus, Pending

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

SETTINGS = {each.type for each in INVENTORY.values() if each.mark is Mark.SETTING}
ABSENT = ("404", "NoSuchBucket", "NoSuchEntity")


def look_up_pending(
    creates: Iterable[Pending],
    config: AwsStackConfig,
    acting: AwsStackConfig,
    environment: Environment,
) -> dict[str, LookupResult]:
    """`acting` is the role in use now; the recorded provider is the one that created the
    resources."""
    clients = Clients(environment, own={config.access.role_arn: acting.access.role_arn})
    told = {}
    for each in creates:
        if each.type in SETTINGS:
            told[each.urn] = LookupResult(fate=LookupStatus.AGAIN)
        elif each.type in KINDS:
            told[each.urn] = look_up_one(KINDS[each.type], each, config, clients)
    return told


def look_up_one(
    kind: PendingKind, pending: Pending, config: AwsStackConfig, clients: Clients
) -> LookupResult:
    from botocore.exceptions import BotoCoreError, ClientError

    from clickhouse_byoc.infra.aws.pending.ownership import classify_candidates

    try:
        place = clients.place(pending, config)
        seen = list(kind.look(place, pending.inputs))
    except KeyError as error:
        return LookupResult(fate=LookupStatus.UNKNOWN, why=f"its {error.args[0]} is unknown")
    except ClientError as error:
        code = error.response["Error"]["Code"]
        if code in ABSENT or "NotFound" in code:
            return LookupResult(fate=LookupStatus.ABSENT)
        return LookupResult(
            fate=LookupStatus.UNKNOWN, why=f"{error.operation_name} was refused: {code}"
        )
    except BotoCoreError as error:
        return LookupResult(fate=LookupStatus.UNKNOWN, why=" ".join(str(error).split()))
    except OtherAccountError as error:
        return LookupResult(fate=LookupStatus.UNKNOWN, why=str(error))
    return classify_candidates(
        seen,
        kind.mark,
        deployment=config.name,
        recorded=pending.recorded,
        not_before=pending.not_before,
    )


class OtherAccountError(Exception):
    """These credentials cannot inspect the account in which it was created."""


def roles_of(provider: Mapping[str, Any], config: AwsStackConfig) -> list[dict[str, Any]]:
    """The chain of roles that the provider assumed, or the role of its profile."""
    access = config.access
    if access.profile is not None and provider.get("profile") == access.profile:
        return [{"roleArn": access.role_arn, "externalId": access.external_id}]
    told = provider.get("assumeRoles") or "[]"
    roles = json.loads(told) if isinstance(told, str) else told
    return [dict(role) for role in roles]


class Clients:
    """boto3 clients by region and roles; `own` are roles that are replaced by the current one."""

    def __init__(self, environment: Environment, own: Mapping[str | None, str | None]) -> None:
        self._environment = environment
        self._own = own
        self._made: dict[str, tuple[str, ClientOf]] = {}

    def place(self, pending: Pending, config: AwsStackConfig) -> Place:
        told = pending.inputs.get("region") or pending.provider.get("region")
        region, roles = str(told or config.region), roles_of(pending.provider, config)
        key = json.dumps([region, *roles], sort_keys=True)
        if key not in self._made:
            client = self._assume_roles(region, roles)
            self._made[key] = (client("sts").get_caller_identity()["Account"], client)
        account, client = self._made[key]
        wanted = str(roles[-1]["roleArn"]).split(":")[4] if roles else config.account
        if account != wanted:
            raise OtherAccountError(
                f"these credentials are for account {account}, but it was created in {wanted}"
            )
        return Place(
            client=client,
            account=account,
            region=region,
            deployment=config.name,
            by_role=bool(roles),
        )

    def _assume_roles(self, region: str, roles: Sequence[Mapping[str, Any]]) -> ClientOf:
        client = clients(region, self._environment)
        for role in roles:
            arn = self._own.get(role["roleArn"]) or role["roleArn"]
            key = assume_role(client, arn, role.get("externalId"))
            client = clients(region, self._environment, key)
        return client
