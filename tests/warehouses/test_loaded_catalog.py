"""The catalog that a PostgreSQL pipe remembers fits into its status."""

from dataclasses import replace

from clickhouse_byoc.contract.pipes.status import PipeStatus
from clickhouse_byoc.warehouses.pipes.postgres.loaded_catalog import (
    NOTE,
    LoadedColumn,
    LoadedTable,
    catalog_notes,
    recorded_catalog,
)
from tests.warehouses.samples import POSTGRES_PIPE


def test_the_most_tables_that_a_pipe_can_have() -> None:
    tables = {
        f"table_{t}": LoadedTable(
            oid=str(t),
            columns={f"column_{t}_{c}": LoadedColumn(c, "int4", str(t)) for c in range(100)},
            files={str(t): t},
        )
        for t in range(500)
    }
    notes = catalog_notes(tables)
    assert len(notes[NOTE]) < 1_000_000
    assert recorded_catalog(replace(POSTGRES_PIPE, status=PipeStatus(notes=notes))) == tables
    assert recorded_catalog(POSTGRES_PIPE) == {}
