"""DNS records that external-dns could not remove because its cluster was deleted first. A TXT
record next to each one names its owner."""

import json
import shlex
from collections.abc import Iterator, Sequence

from clickhouse_byoc.infra.aws.clients import ClientOf
from clickhouse_byoc.infra.aws.listing import entries
from clickhouse_byoc.infra.aws.orphans.item import DNS_OWNER
from clickhouse_byoc.infra.aws.orphans.kind import LeftoverKind, Raw
from clickhouse_byoc.permissions.aws.names import Scope

OWNED_TYPES = ("A", "AAAA", "CNAME")


def records(client: ClientOf, scope: Scope) -> Iterator[Raw]:
    """The deployment's records, each after its TXT record; empty without a hosted zone."""
    if scope.hosted_zone == "*":
        return
    found = list(in_zone(client, scope.hosted_zone))
    ours = {each["Name"] for each in found if owner(each) == scope.name}
    for each in found:
        if owner(each) == scope.name or (
            each["Type"] in OWNED_TYPES and not ours.isdisjoint(owner_record_names(each))
        ):
            yield {
                "id": f"{each['Name']} {each['Type']}",
                "zone": scope.hosted_zone,
                "batch": removal(each),
                "Tags": {DNS_OWNER: scope.name},
            }


def in_zone(client: ClientOf, zone: str) -> Iterator[Raw]:
    route53 = client("route53")
    try:
        yield from entries(
            route53, "list_resource_record_sets", "ResourceRecordSets", HostedZoneId=zone
        )
    except route53.exceptions.NoSuchHostedZone:
        return


def owner(record: Raw) -> str | None:
    """The owner in `heritage=external-dns,external-dns/owner=acme,...`."""
    if record["Type"] != "TXT":
        return None
    for value in record.get("ResourceRecords", ()):
        parts = str(value["Value"]).strip('"').split(",")
        if parts[0] == "heritage=external-dns":
            told = dict(part.partition("=")[::2] for part in parts)
            return told.get(DNS_OWNER)
    return None


def owner_record_names(record: Raw) -> Sequence[str]:
    """TXT records that name the owner. Before external-dns 0.12 their names do not include the
    type."""
    return f"{record['Type'].lower()}-{record['Name']}", record["Name"]


def removal(record: Raw) -> str:
    change = {"Changes": [{"Action": "DELETE", "ResourceRecordSet": record}]}
    return shlex.quote(json.dumps(change, separators=(",", ":")))


DNS_RECORDS = LeftoverKind(
    name="DNS records",
    id="id",
    list=records,
    rights=("route53:ListResourceRecordSets",),
    removal=("route53 change-resource-record-sets --hosted-zone-id {zone} --change-batch {batch}",),
)
