"""Ports that no security group opens to the internet."""

from clickhouse_byoc.policies.rule import Severity
from clickhouse_byoc.policies.security_groups import closed_port

REMOTE_LOGIN = ("CIS AWS 3.0.0 5.2",)

RULES = (
    closed_port("clickhouse-http", 8123, "ClickHouse over plain HTTP", Severity.HIGH),
    closed_port("clickhouse-native", 9000, "ClickHouse without TLS", Severity.HIGH),
    closed_port("keeper", 9181, "ClickHouse Keeper", Severity.HIGH),
    closed_port("kubelet", 10250, "The kubelet", Severity.HIGH),
    closed_port("rdp", 3389, "RDP", Severity.CRITICAL, REMOTE_LOGIN),
    closed_port("ssh", 22, "SSH", Severity.CRITICAL, REMOTE_LOGIN),
)
