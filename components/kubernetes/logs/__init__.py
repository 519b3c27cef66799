from clickhouse_byoc.components.kubernetes.logs.args import LogsArgs
from clickhouse_byoc.components.kubernetes.logs.layer import Logs

__all__ = ["Logs", "LogsArgs"]
