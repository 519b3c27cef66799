"""A deployment: its configuration, its layers, and checks of its account."""

from clickhouse_byoc.earlier_names import add_alias

add_alias(__name__)
