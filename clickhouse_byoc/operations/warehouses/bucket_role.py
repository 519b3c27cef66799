"""The role with which a warehouse reads a bucket of its owner. It is described, never created."""

from __future__ import annotations

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import FACTS, SERVER_ACCOUNT, SYSTEM_NAMESPACE
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.contract.separation import is_from_pool
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.clouds import cloud_named
from clickhouse_byoc.operations.cluster import CONFIG_MAP
from clickhouse_byoc.operations.warehouses.role_request import BucketRole, Place, RoleRequest
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses


def describe_bucket_role(warehouses: Warehouses, name: str, request: RoleRequest) -> BucketRole:
    warehouse = requested_warehouse(warehouses.document(name))
    facts = warehouses.cluster.get(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE)["data"]
    describe = cloud_named(facts["cloud"]).bucket_role
    if describe is None:
        raise InvalidRequestError(
            "On this cloud, servers cannot assume a role for a bucket.",
            "Put an HMAC key or a connection string into a named collection: docs/own-buckets.md.",
        )
    if not has_known_role(warehouse):
        raise InvalidRequestError(
            f"Warehouse {name} has a service account of its own, {warehouse.service_account}, whose"
            " role this command does not know.",
            "Write the trust policy for that role yourself: docs/own-buckets.md.",
        )
    place = Place(name=facts["deployment"], region=facts["region"], account=facts["account"])
    return describe(place, warehouse, request)


def server_role(cloud: str, place: Place, warehouse: Warehouse) -> str | None:
    """The role that the role for a bucket must trust; None if there is none, or it is unknown."""
    find = cloud_named(cloud).server_role
    return find(place) if find and has_known_role(warehouse) else None


def has_known_role(warehouse: Warehouse) -> bool:
    """The accounts of the pool have the same role, whose rights depend on the session's account."""
    account = warehouse.service_account
    return account in ("", SERVER_ACCOUNT) or is_from_pool(account)
