"""Permissions in a cloud account, as rows of tables."""

from clickhouse_byoc.earlier_names import add_alias

add_alias(__name__)
