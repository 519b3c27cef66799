"""No lifecycle rule deletes or archives current objects in the data bucket."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import BUCKET_LIFECYCLE
from clickhouse_byoc.policies.frameworks import RECOVERY
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """Only ClickHouse knows which objects its tables need, and it reads them immediately."""
    if not props["bucket"].endswith(parameters["dataSuffix"]):
        return
    for rule in as_list(at(props, "rules")):
        if rule["status"] != "Enabled":
            continue
        if at(rule, "expiration.days") or at(rule, "expiration.date"):
            yield f"The lifecycle rule {rule['id']} deletes objects that contain table data."
        if rule.get("transitions"):
            yield (
                f"The lifecycle rule {rule['id']} moves table data to a storage class with slow"
                " access."
            )


RULE = Rule(
    name="byoc-data-bucket-never-expires",
    severity=Severity.CRITICAL,
    summary="No lifecycle rule deletes or archives current objects in the data bucket.",
    remedy="Remove expiration and transitions from the lifecycle rules of the data bucket.",
    resource_types=(BUCKET_LIFECYCLE,),
    frameworks=(*RECOVERY,),
    parameters={"dataSuffix": "-data"},
    check=check,
)
