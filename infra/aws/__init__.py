from typing import TYPE_CHECKING

if TYPE_CHECKING:  # makes mypy compare the module with the interface
    from clickhouse_byoc.infra.aws import support
    from clickhouse_byoc.infra.clouds import CloudSupport
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

    SUPPORT: CloudSupport[AwsStackConfig] = support
