"""Checks a PostgreSQL database through a replica, before a pipe reads it."""

from __future__ import annotations

from contextlib import ExitStack

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.pipes.discovery import Replica, add_collection
from clickhouse_byoc.warehouses.pipes.postgres import catalog, plan, survey, tables
from clickhouse_byoc.warehouses.pipes.postgres.load import publication_of, source_of
from clickhouse_byoc.warehouses.pipes.tables import Names
from clickhouse_byoc.warehouses.server.statements import literal


def check_database(replica: Replica, draft: Pipe) -> list[str]:
    """Reports all problems at once. Returns the statements that would create the tables."""
    source, names = source_of(draft), tables.Objects(draft)
    place = draft.destination.database
    if not replica.rows(f"SELECT 1 FROM system.databases WHERE name = {literal(place)}"):  # noqa: S608
        raise InvalidRequestError(f"ClickHouse has no database {place}.", "Create it first.")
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
