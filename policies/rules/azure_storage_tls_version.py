"""Storage accounts require TLS 1.2 or later."""

from clickhouse_byoc.policies.frameworks import IN_TRANSIT
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="azure-storage-tls-version",
    severity=Severity.HIGH,
    summary="Storage accounts require TLS 1.2 or later.",
    remedy='Set minimum_tls_version="TLS1_2".',
    resource_types=("azure-native:storage:StorageAccount",),
    frameworks=(*IN_TRANSIT,),
    check=one_of(
        "minimumTlsVersion",
        ("TLS1_2", "TLS1_3"),
        ("The minimum TLS version is {value}."),
        default="TLS1_0",
    ),
)
