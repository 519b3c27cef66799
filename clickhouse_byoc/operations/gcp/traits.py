"""Google Cloud for operations."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from clickhouse_byoc.operations.cloud_traits import CloudTraits

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.audit_log import AuditLog


def audit_log(environment: Mapping[str, str]) -> AuditLog:
    from clickhouse_byoc.operations.deployments.audit_log import Who

    return lambda resource: Who(why="Cloud Audit Logs are not searched")


TRAITS = CloudTraits(
    name="gcp",
    region_pattern=r"[a-z]+-[a-z]+\d+",
    key_type="gcp:kms/cryptoKey:CryptoKey",
    cluster_type="gcp:container/cluster:Cluster",
    bucket_type="gcp:storage/bucket:Bucket",
    bucket_grant_types=frozenset({"gcp:storage/bucketIAMMember:BucketIAMMember"}),
    identity_remedy="Check Workload Identity of the node pool, the service account of"
    " clickhouse/clickhouse-server, and its role on the bucket: `byoc drift`.",
    access_key="serviceAccount",
    audit_log=audit_log,
    advice=(
        (
            r"permitted customer|allowedPolicyMember",
            "Your organization restricts sharing by domain. An Organization Policy Administrator"
            " must admit the operator: see Domain-restricted sharing in docs/security.md.",
        ),
    ),
    propagation_errors=(
        r"Permission denied on Cloud KMS key|cloudkms\.cryptoKeyVersions\.useTo(En|De)crypt",
        r"Failed to test encryption operation(?!.*is not enabled)",
        r"(?i)service account \S+ does not exist|does not have access to service account",
    ),
)
