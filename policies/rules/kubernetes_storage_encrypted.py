"""Storage classes create encrypted volumes."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import AT_REST
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check(props: Props) -> Iterator[str]:
    """GCP and Azure always encrypt volumes; EBS does if the class or the account requires it."""
    if at(props, "provisioner") != "ebs.csi.aws.com":
        return
    if not is_on(at(props, "parameters.encrypted")):
        yield "Volumes of the storage class are not encrypted."


RULE = Rule(
    name="kubernetes-storage-encrypted",
    severity=Severity.HIGH,
    summary="Storage classes create encrypted volumes.",
    remedy='Set parameters.encrypted to "true" and parameters.kmsKeyId to the ARN of a key.',
    resource_types=("kubernetes:storage.k8s.io/v1:StorageClass",),
    frameworks=(
        *AT_REST,
        "CIS AWS 3.0.0 2.2.1",
    ),
    check=check,
)
