"""The local cloud."""

from clickhouse_byoc.earlier_names import add_alias

add_alias(__name__)
