"""Read by Alembic, which clickhouse_byoc/server/database/upgrade.py runs."""

from __future__ import annotations

from alembic import context

from clickhouse_byoc.server.database.tables import Table
from clickhouse_byoc.server.database.upgrade import render_column_type

context.configure(
    connection=context.config.attributes["connection"],
    target_metadata=Table.metadata,
    render_item=render_column_type,
    render_as_batch=True,  # SQLite cannot change a column in place
    transaction_per_migration=False,
)
with context.begin_transaction():
    context.run_migrations()
