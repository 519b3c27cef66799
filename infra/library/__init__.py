"""What `clickhouse_byoc.aws` and `clickhouse_byoc.gcp` have in common."""
