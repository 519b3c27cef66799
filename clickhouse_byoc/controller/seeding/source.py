"""Freezes the tables of the replica that a seed is taken from."""

from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Sql
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.scaling.database_catalog import IN_TRANSIT
from clickhouse_byoc.seeding import statements
from clickhouse_byoc.seeding.manifest import Database, Header, Seed
from clickhouse_byoc.warehouses.server.statements import path_of


def freeze_source(sql: Sql, login: Login, address: str, seed: Seed, name: str) -> Header:
    """A table that is dropped or renamed meanwhile is left out, so the new replica copies it."""
    databases = {
        row["name"]: Database(name=row["name"], uuid=row["uuid"], keeper_path=path)
        for row in sql.rows(login, address, statements.DATABASES)
        if (path := path_of(row["engine_full"])) and not row["name"].endswith(IN_TRANSIT)
    }
    tables = {}
    for row in sql.rows(login, address, statements.TABLES_TO_FREEZE):
        if row["database"] not in databases:
            continue
        try:
            sql.run(login, address, statements.freeze(row["database"], row["table"], name))
        except RejectedError:
            if row in sql.rows(login, address, statements.TABLES_TO_FREEZE):
                raise
        else:
            tables[row["uuid"]] = row["zookeeper_path"]
    return Header(seed=seed, databases=tuple(databases.values()), tables=tables)
