"""Checks a PostgreSQL database through a replica, before a pipe reads it and afterwards."""

from __future__ import annotations

import time
import uuid
from contextlib import ExitStack
from dataclasses import dataclass, replace

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.errors import InvalidRequestError, OperationError
from clickhouse_byoc.operations.pipes.discovery import Replica, add_collection
from clickhouse_byoc.warehouses.pipes.postgres import catalog, comparison, plan, survey, tables
from clickhouse_byoc.warehouses.pipes.postgres.load import publication_of, source_of
from clickhouse_byoc.warehouses.pipes.tables import Names

ROUNDS, PAUSE_S = 3, 10


@dataclass(frozen=True, kw_only=True)
class TableComparison:
    table: str
    source_rows: int
    rows: int
    different_groups: int
    """The number of groups that differed in every attempt. Each has at least one differing row."""


def compare_tables(replica: Replica, pipe: Pipe) -> list[TableComparison]:
    """Reads every row on both sides. A change that is still in transit differs only once."""
    source, names = source_of(pipe), tables.Objects(pipe)
    draft = replace(pipe, uid=str(uuid.uuid4()))
    collection, results = Names(draft).collection(), []
    with ExitStack() as afterwards:
        values = catalog.postgres_connection(source, replica.credentials)
        add_collection(replica, draft, values, afterwards)
        [row] = replica.rows(catalog.catalog_query(collection, source, publication_of(pipe)))
        database = catalog.database_from(row["answer"])
        for mapping in source.tables:
            if (table := database.table(mapping)) is None:
                raise OperationError(f"The source has no table {mapping.schema}.{mapping.table}.")
            query = comparison.groups_query(names, collection, mapping, table)
            results.append(compare_table(replica, mapping.target, query))
    return results


def compare_table(replica: Replica, target: str, query: str) -> TableComparison:
    different = set(range(comparison.GROUPS))
    for number in range(ROUNDS):
        time.sleep(PAUSE_S if number else 0)
        [found] = replica.rows(query)
        if not (different := different & set(found["groups"])):
            break
    counts = {name: found[name] for name in ("source_rows", "rows")}
    return TableComparison(table=target, different_groups=len(different), **counts)


def check_database(replica: Replica, draft: Pipe) -> list[str]:
    """Reports all problems at once. Returns the statements that would create the tables."""
    source, names = source_of(draft), tables.Objects(draft)
    query = catalog.catalog_query(Names(draft).collection(), source, publication_of(draft))
    try:
        with ExitStack() as afterwards:
            values = catalog.postgres_connection(source, replica.credentials)
            add_collection(replica, draft, values, afterwards)
            [row] = replica.rows(query)
    except InvalidRequestError as error:
        raise InvalidRequestError(error.problem, "Check the address, user and TLS.") from error
    database = catalog.database_from(row["answer"])
    existing = survey.Survey(targets=survey.targets_from(replica.rows(survey.targets_query(names))))
    if problems := [f"\n- {each.message}" for each in plan.refusals(draft, database, existing)]:
        raise InvalidRequestError(f"{source.database} cannot be replicated:{''.join(problems)}")
    found = ((mapping, database.table(mapping)) for mapping in source.tables)
    return [tables.create_target(names, mapping, table) for mapping, table in found if table]
