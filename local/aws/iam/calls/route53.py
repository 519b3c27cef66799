"""Route 53: records of hosted zones, as external-dns and cert-manager change them."""

from __future__ import annotations

from collections.abc import Iterator

from clickhouse_byoc.local.aws.iam.call_reading import Call
from clickhouse_byoc.local.aws.iam.calls.facts import Context, Facts
from clickhouse_byoc.local.aws.iam.evaluation import Ask

RESOURCES = {
    "ChangeResourceRecordSets": ("hostedzone", "HostedZoneId"),
    "ListResourceRecordSets": ("hostedzone", "HostedZoneId"),
    "GetChange": ("change", "Id"),
}
"""The type of resource, and the parameter that names it."""


def asks(call: Call, facts: Facts) -> Iterator[Ask]:
    action = f"route53:{call.operation}"
    if call.operation == "ListHostedZones":
        yield Ask(action=action, resource="*")
        return
    kind, parameter = RESOURCES[call.operation]
    context: Context = {}
    if call.operation == "ChangeResourceRecordSets":
        changes = call.params["ChangeBatch"]["Changes"]
        context[f"{action}RecordTypes"] = [each["ResourceRecordSet"]["Type"] for each in changes]
    name = call.params[parameter].rpartition("/")[2]
    yield Ask(action=action, resource=f"arn:aws:route53:::{kind}/{name}", context=context)
