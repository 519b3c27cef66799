"""Rules for storage classes."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import AT_REST, AVAILABILITY, CAPACITY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on, one_of, require_on


def check_encrypted(props: Props) -> Iterator[str]:
    """GCP and Azure always encrypt volumes; EBS does if the class or the account requires it."""
    if at(props, "provisioner") != "ebs.csi.aws.com":
        return
    if not is_on(at(props, "parameters.encrypted")):
        yield "Volumes of the storage class are not encrypted."


ENCRYPTED = Rule(
    name="kubernetes-storage-encrypted",
    severity=Severity.HIGH,
    summary="Storage classes create encrypted volumes.",
    remedy='Set parameters.encrypted to "true" and parameters.kmsKeyId to the ARN of a key.',
    resource_types=("kubernetes:storage.k8s.io/v1:StorageClass",),
    frameworks=(
        *AT_REST,
        "CIS AWS 3.0.0 2.2.1",
    ),
    check=check_encrypted,
)


EXPANDABLE = Rule(
    name="kubernetes-storage-expandable",
    severity=Severity.MEDIUM,
    summary="Storage classes allow volumes to grow.",
    remedy="Set allowVolumeExpansion to true.",
    resource_types=("kubernetes:storage.k8s.io/v1:StorageClass",),
    frameworks=CAPACITY,
    check=require_on(
        "allowVolumeExpansion", "Volumes of the storage class cannot be expanded.", default=False
    ),
)


IN_ZONE_OF_POD = Rule(
    name="kubernetes-storage-in-zone-of-pod",
    severity=Severity.HIGH,
    summary="Volumes are created in the zone of their pod.",
    remedy="Set volumeBindingMode to WaitForFirstConsumer.",
    resource_types=("kubernetes:storage.k8s.io/v1:StorageClass",),
    frameworks=AVAILABILITY,
    check=one_of(
        "volumeBindingMode",
        ("WaitForFirstConsumer",),
        "Volumes are created before their pod is scheduled, possibly in another zone.",
        default="Immediate",
    ),
)
