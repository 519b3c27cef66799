"""The traits of operations that are specific to Google Cloud."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.operations.cloud_traits import CloudTraits, Expiry

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.audit_log import AuditLog


def audit_log(environment: Mapping[str, str]) -> AuditLog:
    from clickhouse_byoc.operations.deployments.audit_log import Who

    return lambda resource: Who(why="Cloud Audit Logs are not searched")


def expiries(type_: str, inputs: Mapping[str, Any]) -> Iterator[Expiry]:
    if type_ != TRAITS.bucket_type:
        return
    for rule in inputs.get("lifecycleRules") or ():
        if rule["action"]["type"] == "Delete" and (days := rule["condition"].get("age")):
            command = f"gcloud storage buckets update gs://{inputs['name']} --clear-lifecycle"
            yield Expiry(bucket=inputs["name"], days=int(days), removal_command=command)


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
    expiries=expiries,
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
