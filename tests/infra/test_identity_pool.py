"""The pool of identities grows with the stack file, and never shrinks."""

import json

import pytest

from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.contract.names import IDENTITIES_FACT
from clickhouse_byoc.contract.separation import pool_accounts
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.fixed.guard import refused_changes
from tests.engine import Run
from tests.infra.config.documents import GOOD
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.infra.fixed.azure_cases import STACK
from tests.infra.fixed.runs import deployed

SMALL = {"monitoring": {"enabled": False}}
MAIN = [{"name": "main", "services": [{"name": "main", "role": "primary"}]}]


def pool_of(run: Run) -> tuple[str, ...]:
    maps = [each.inputs.get("data", {}) for each in run.all("kubernetes:core/v1:ConfigMap")]
    [fact] = [each[IDENTITIES_FACT] for each in maps if IDENTITIES_FACT in each]
    accounts = {e.inputs["metadata"]["name"] for e in run.all("kubernetes:core/v1:ServiceAccount")}
    pool = tuple(account for account, _, _ in json.loads(fact))
    assert accounts >= set(pool)
    return pool


@pytest.mark.parametrize("stack", [GOOD, GOOD_GCP, STACK], ids=["aws", "gcp", "azure"])
def test_neither_a_removed_warehouse_nor_a_lower_number_deletes_an_identity(stack: dict) -> None:
    first = deployed(parse(stack | SMALL | {"storage": {"spareIdentities": 1}, "warehouses": MAIN}))
    assert pool_of(first) == pool_accounts(2)
    fewer = stack | SMALL | {"storage": {"spareIdentities": 0}}
    assert refused_changes(first.state, parse(fewer | {"warehouses": MAIN})) == ()
    assert pool_of(deployed(parse(fewer | {"warehouses": []}), first)) == pool_accounts(2)


def test_encryption_on_azure_limits_the_pool_but_drops_no_identity() -> None:
    plain = STACK | SMALL | {"storage": {"spareIdentities": 19}, "warehouses": MAIN}
    encrypted = parse(plain | {"encryption": {"tde": True}})
    assert pool_of(deployed(encrypted)) == pool_accounts(19)
    with pytest.raises(ConfigError, match="at most 19 identities"):
        deployed(encrypted, deployed(parse(plain)))
