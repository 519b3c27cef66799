"""The keys for identities of warehouses, which the section `storage` has on every cloud."""

from typing import Annotated, Any

from pydantic import AfterValidator, Field

from clickhouse_byoc.contract.limits import MAX_SPARE_IDENTITIES
from clickhouse_byoc.contract.separation import POOL_ACCOUNT, is_from_pool
from clickhouse_byoc.infra.config.section import wrong
from clickhouse_byoc.infra.config.warehouses import WarehouseName


def _outside_pool(name: str) -> str:
    if is_from_pool(name):
        raise wrong(f"begins with {POOL_ACCOUNT}, as the spare identities do", "Use another name")
    return name


ListedWarehouse = Annotated[WarehouseName, AfterValidator(_outside_pool)]


def spare_identities(default: int) -> Any:
    return Field(
        default,
        ge=0,
        le=MAX_SPARE_IDENTITIES,
        description="Number of identities for warehouses that are not in byoc:warehouses, such as"
        " those of commands, the API, the library and restores. A deleted warehouse keeps its"
        " identity while it has data or backups. A lower number deletes none",
    )
