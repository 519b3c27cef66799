from typing import TYPE_CHECKING

if TYPE_CHECKING:  # makes mypy compare the module with the interface
    from clickhouse_byoc.infra.clouds import CloudSupport
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
    from clickhouse_byoc.infra.gcp import support

    SUPPORT: CloudSupport[GcpStackConfig] = support
