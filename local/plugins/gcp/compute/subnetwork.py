"""Subnetworks: some properties have a method of their own."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from ipaddress import IPv4Network

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.mapping import Document, Names
from clickhouse_byoc.local.plugins.gcp.resource import NAME, GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import UNKNOWN, Call, Diff, Props, State


class Subnetwork(GcpResource):
    type_name = "gcp:compute/subnetwork:Subnetwork"
    path = "projects/{project}/regions/{region}/subnetworks/{name}"
    names = Names(renamed={"subnetworkId": "id"})
    own = ("sendSecondaryIpRangeIfEmpty",)
    rules = Rules(
        replaces=(
            *("description", "externalIpv6Prefix", "internalIpv6Prefix", "name", "network"),
            *("params", "project", "region", "reservedInternalRange", "resolveSubnetMask"),
        ),
        links=("network",),
        auto_name=NAME,
        volatile=("fingerprint", "gatewayAddress"),
    )

    def diff(self, call: Call, before: State, inputs: Props) -> Diff:
        """A range can only grow."""
        found = super().diff(call, before, inputs)
        old, new = before.inputs.get("ipCidrRange"), inputs.get("ipCidrRange")
        if not old or new in (None, UNKNOWN) or IPv4Network(new).supernet_of(IPv4Network(old)):
            return found
        changes = [
            replace(change, replaces=True) if change.path == ("ipCidrRange",) else change
            for change in found.changes
        ]
        return replace(found, changes=changes)

    def change(
        self, gcp: Gcp, id_: str, changed: Collection[str], inputs: Props, live: Document
    ) -> None:
        if "ipCidrRange" in changed:
            wanted = {"ipCidrRange": inputs["ipCidrRange"]}
            gcp.do("POST", f"{id_}/expandIpCidrRange", wanted)
        if "privateIpGoogleAccess" in changed:
            wanted = {"privateIpGoogleAccess": inputs.get("privateIpGoogleAccess", False)}
            gcp.do("POST", f"{id_}/setPrivateIpGoogleAccess", wanted)
        rest = set(changed) - {"ipCidrRange", "privateIpGoogleAccess"}
        if rest:
            super().change(gcp, id_, rest, inputs, gcp.get(id_))
