from clickhouse_byoc.common.garbage_collection import collect_rarely

if __name__ == "__main__":
    collect_rarely()
    from clickhouse_byoc.local.plugins.gcp.provider import GcpProvider
    from clickhouse_byoc.local.plugins.provider import run_provider

    run_provider(GcpProvider())
