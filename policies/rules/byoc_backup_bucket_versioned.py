"""Data and backup buckets keep object versions."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import RECOVERY
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    if not props["bucket"].endswith(tuple(parameters["suffixes"])):
        return
    status = at(props, "versioningConfiguration.status")
    if status != "Enabled":
        yield (f"Versioning is {status}, so deleted and overwritten objects cannot be recovered.")


RULE = Rule(
    name="byoc-backup-bucket-versioned",
    severity=Severity.HIGH,
    summary="Data and backup buckets keep object versions.",
    remedy='Set versioning_configuration={"status": "Enabled"}.',
    resource_types=("aws:s3/bucketVersioning:BucketVersioning",),
    frameworks=(*RECOVERY,),
    parameters={"suffixes": ["-backup", "-data"]},
    check=check,
)
