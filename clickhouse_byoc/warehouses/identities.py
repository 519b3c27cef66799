"""Decides which identity of the deployment's pool a new warehouse gets, and when one is free.

The ledger is a ConfigMap with an entry for each identity that is taken.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence

from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.separation import is_from_pool

LEDGER = "byoc-identities"
Holders = Mapping[str, str]
"""NAME/UID of the warehouse that has or had each account."""
UNKNOWN_HOLDER = "/"
"""The folders of the account have objects from before the ledger, as after a lost cluster."""
NONE_FREE = "Each identity for warehouses is in use, or still has data or backups of a deleted one."
REMEDY = "Raise `byoc:storage.spareIdentities` in the stack file, and run `byoc up`."
GUEST_REMEDY = "Raise `pod_identities` of the roles, and `byoc:storage.podIdentities` with it."


def remedy_for(deployment: Deployment) -> str:
    """Says how a deployment gets more identities."""
    return GUEST_REMEDY if deployment.hosting else REMEDY


def awaits_identity(deployment: Deployment, warehouse: Warehouse) -> bool:
    """The finalizer follows the identity, so an object that has one is not new. `byoc verify` must
    also run when no identity is free, and its warehouses have no users."""
    is_new = not (warehouse.finalizing or warehouse.deleting or warehouse.scratch)
    is_drill = warehouse.restore_from is not None and warehouse.restore_from.drill
    if account := warehouse.service_account:
        return is_new and is_from_pool(account) and not is_drill
    return is_new and bool(deployment.identities)


def holder_of(warehouse: Warehouse) -> str:
    return f"{warehouse.name}/{warehouse.uid}"


def accounts_in_use(holders: Holders, warehouses: Sequence[Warehouse]) -> dict[str, str]:
    """Returns the entries for accounts that an existing warehouse has, or is about to get."""
    existing = set(map(holder_of, warehouses))
    named = {
        each.service_account: holders.get(each.service_account, holder_of(each))
        for each in warehouses
        if each.finalizing and is_from_pool(each.service_account)
    }
    return named | {account: each for account, each in holders.items() if each in existing}


def choose_account(
    warehouse: Warehouse, pool: Iterable[str], holders: Holders, warehouses: Sequence[Warehouse]
) -> str | None:
    """An object that names an account, as when it is applied again after a disaster, may have it
    with the data that a warehouse of its name has left."""
    for account, holder in holders.items():
        if holder == holder_of(warehouse) and warehouse.service_account in ("", account):
            return account
    if not (asked := warehouse.service_account):
        named = {each.service_account for each in warehouses}
        return next((each for each in pool if each not in holders and each not in named), None)
    earlier_name = holders.get(asked, UNKNOWN_HOLDER).partition("/")[0]
    is_unused = asked in pool and asked not in accounts_in_use(holders, warehouses)
    return asked if is_unused and earlier_name in ("", warehouse.name) else None


def describe_refusal(deployment: Deployment, warehouse: Warehouse) -> str:
    if not warehouse.service_account:
        return f"{NONE_FREE} {remedy_for(deployment)}"
    return (
        f"The identity {warehouse.service_account} does not exist, or belongs to another warehouse."
        " Create the warehouse again without spec.serviceAccount."
    )


def describe_shortage(holders: Holders, warehouses: Sequence[Warehouse]) -> str:
    """Says that no identity is free, and names the deleted warehouses that still have one."""
    in_use = accounts_in_use(holders, warehouses)
    left = [
        f"{holder.partition('/')[0] or 'an unknown one'} has {account}"
        for account, holder in sorted(holders.items())
        if account not in in_use
    ]
    return f"{NONE_FREE} Of the deleted ones, {', '.join(left)}." if left else NONE_FREE


def count_free(deployment: Deployment, holders: Holders, warehouses: Sequence[Warehouse]) -> int:
    """Returns how many more warehouses can be created. It is negative if some wait already."""
    taken = {*holders, *(each.service_account for each in warehouses)}
    waiting = [
        each
        for each in warehouses
        if awaits_identity(deployment, each)
        and not each.service_account
        and holder_of(each) not in holders.values()
    ]
    return len(deployment.identities.keys() - taken) - len(waiting)


def groups_that_share(deployment: Deployment, warehouses: Iterable[Warehouse]) -> list[list[str]]:
    """Returns the names of the warehouses with the same identity, except temporary ones."""
    by_account = defaultdict(list)
    for each in warehouses:
        is_drill = each.restore_from is not None and each.restore_from.drill
        if not (is_drill or each.scratch or awaits_identity(deployment, each)):
            by_account[each.service_account or deployment.server_service_account].append(each.name)
    return sorted(sorted(names) for names in by_account.values() if len(names) > 1)
