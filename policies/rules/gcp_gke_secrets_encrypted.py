"""Kubernetes Secrets in GKE are encrypted with a customer-managed key."""

from clickhouse_byoc.policies.frameworks import AT_REST, KEYS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="gcp-gke-secrets-encrypted",
    severity=Severity.HIGH,
    summary="Kubernetes Secrets in GKE are encrypted with a customer-managed key.",
    remedy='Set database_encryption={"state": "ENCRYPTED", "key_name": ...}.',
    resource_types=("gcp:container/cluster:Cluster",),
    frameworks=(
        *AT_REST,
        *KEYS,
        "CIS GKE 1.4.0 5.3.1",
    ),
    check=one_of(
        "databaseEncryption.state",
        ("ENCRYPTED",),
        "Secrets are encrypted with a Google-managed key: database encryption is {value}.",
        default="DECRYPTED",
    ),
)
