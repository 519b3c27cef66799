"""Reserved addresses, of a region and global."""

from __future__ import annotations

from clickhouse_byoc.local.plugins.gcp.mapping import Names
from clickhouse_byoc.local.plugins.gcp.resource import NAME, GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules

REPLACES = (
    *("address", "addressType", "description", "ipVersion", "name", "network", "prefixLength"),
    *("project", "purpose"),
)


class Address(GcpResource):
    type_name = "gcp:compute/address:Address"
    path = "projects/{project}/regions/{region}/addresses/{name}"
    names = Names(renamed={"addressId": "id"})
    labels = "labels"
    rules = Rules(
        replaces=(
            *(*REPLACES, "ipCollection", "ipv6EndpointType", "networkTier", "region"),
            "subnetwork",
        ),
        links=("network", "subnetwork"),
        defaults={"addressType": "EXTERNAL"},
        auto_name=NAME,
        volatile=("labelFingerprint",),
    )


class GlobalAddress(GcpResource):
    type_name = "gcp:compute/globalAddress:GlobalAddress"
    path = "projects/{project}/global/addresses/{name}"
    labels = "labels"
    rules = Rules(
        replaces=REPLACES,
        links=("network",),
        defaults={"addressType": "EXTERNAL"},
        auto_name=NAME,
        volatile=("labelFingerprint",),
    )
