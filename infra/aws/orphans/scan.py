"""Scans all resource types in parallel for leftovers, and reports what could not be checked."""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from clickhouse_byoc.infra.aws.clients import ClientOf
from clickhouse_byoc.infra.aws.orphans.dns_records import DNS_RECORDS
from clickhouse_byoc.infra.aws.orphans.ec2_kinds import EC2_KINDS
from clickhouse_byoc.infra.aws.orphans.item import Item, ownership_reason
from clickhouse_byoc.infra.aws.orphans.kind import LeftoverKind
from clickhouse_byoc.infra.aws.orphans.other_kinds import ACCOUNT_KINDS, CLUSTER_KINDS
from clickhouse_byoc.infra.orphans.scan import Orphan, Scan, Unknown
from clickhouse_byoc.permissions.aws.names import Scope

KINDS = (DNS_RECORDS, *CLUSTER_KINDS, *EC2_KINDS, *ACCOUNT_KINDS)
"""The kinds are listed in the order in which they can be deleted."""
THREADS = 16

Expected = Callable[[str, Item], bool]
"""Returns whether a resource, given as type and item, is expected to remain."""


def expect_nothing(_kind: str, _item: Item) -> bool:
    return False


def scan_kinds(scope: Scope, client: ClientOf, expected: Expected = expect_nothing) -> Scan:
    with ThreadPoolExecutor(THREADS) as pool:
        told = pool.map(lambda kind: list(find_orphans(kind, scope, client, expected)), KINDS)
        found = [each for several in told for each in several]
    return Scan(
        orphans=tuple(each for each in found if isinstance(each, Orphan)),
        unknown=tuple(each for each in found if isinstance(each, Unknown)),
    )


def find_orphans(
    kind: LeftoverKind, scope: Scope, client: ClientOf, expected: Expected
) -> Iterator[Orphan | Unknown]:
    from botocore.exceptions import BotoCoreError, ClientError

    try:
        for item in kind.items(client, scope):
            why = ownership_reason(item, scope)
            if why is None or expected(kind.name, item):
                continue
            command = kind.command(client, item, scope)
            yield Orphan(kind=kind.name, id=item.id, why=why, remove=command)
    except ClientError as error:
        code = error.response["Error"]["Code"]
        yield Unknown(kind=kind.name, why=f"{error.operation_name} was refused: {code}")
    except BotoCoreError as error:
        yield Unknown(kind=kind.name, why=" ".join(str(error).split()))
