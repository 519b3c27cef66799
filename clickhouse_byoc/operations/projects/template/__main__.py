"""The Pulumi program. Its resources are configured in Pulumi.<stack>.yaml."""

from clickhouse_byoc.program import run

run()
