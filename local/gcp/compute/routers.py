"""Cloud Routers with their NAT gateways."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.kind import Kind
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, invalid

ALL = ("ALL_SUBNETWORKS_ALL_IP_RANGES", "ALL_SUBNETWORKS_ALL_PRIMARY_IP_RANGES")
MIN_PORTS, MAX_PORTS = 32, 65536


def fill(call: Call, new: Document, old: Document) -> None:
    new.setdefault("encryptedInterconnectRouter", False)
    names = [nat.get("name") for nat in new.get("nats") or ()]
    if len(set(names)) < len(names):
        raise invalid(f"Invalid value for field 'resource.nats': '{names}'. Names must differ.")
    if nats := new.pop("nats", None):
        new["nats"] = [complete(index, nat) for index, nat in enumerate(nats)]
    require_one_for_all(call, new)


def complete(index: int, nat: Document) -> Document:
    where = f"resource.nats[{index}]"
    for field in ("name", "sourceSubnetworkIpRangesToNat"):
        if field not in nat:
            raise invalid(f"Required field '{where}.{field}' not specified", "required")
    manual = nat.get("natIpAllocateOption") == "MANUAL_ONLY"
    if nat.get("type", "PUBLIC") == "PUBLIC" and manual is not bool(nat.get("natIps")):
        raise invalid(
            f"Invalid value for field '{where}.natIps': '{nat.get('natIps', [])}'. Addresses go"
            " with MANUAL_ONLY, and only with it."
        )
    listed = nat["sourceSubnetworkIpRangesToNat"] == "LIST_OF_SUBNETWORKS"
    if listed is not bool(nat.get("subnetworks")):
        raise invalid(
            f"Invalid value for field '{where}.subnetworks'. Subnetworks go with"
            " LIST_OF_SUBNETWORKS, and only with it."
        )
    require_ports(where, nat)
    return {
        "autoNetworkTier": "PREMIUM",
        "effectiveTcpTimeWaitTimeoutSec": nat.get("tcpTimeWaitTimeoutSec", 120),
        "endpointTypes": ["ENDPOINT_TYPE_VM"],
        "type": "PUBLIC",
        **nat,
    }


def require_ports(where: str, nat: Document) -> None:
    dynamic = nat.get("enableDynamicPortAllocation", False)
    lowest, highest = nat.get("minPortsPerVm"), nat.get("maxPortsPerVm")
    if dynamic and nat.get("enableEndpointIndependentMapping"):
        raise invalid(
            f"Invalid value for field '{where}.enableEndpointIndependentMapping': 'true'."
            " Endpoint-independent mapping cannot be enabled with dynamic port allocation."
        )
    if highest and not dynamic:
        raise invalid(
            f"Invalid value for field '{where}.maxPortsPerVm': '{highest}'. It needs dynamic port"
            " allocation."
        )
    for field, ports in (("minPortsPerVm", lowest), ("maxPortsPerVm", highest)):
        power = ports is None or ports & (ports - 1) == 0
        if (dynamic and not power) or (ports is not None and not 2 <= ports <= MAX_PORTS):
            raise invalid(
                f"Invalid value for field '{where}.{field}': '{ports}'. With dynamic port"
                f" allocation it must be a power of two from {MIN_PORTS} to {MAX_PORTS}."
            )
    if dynamic and lowest and highest and lowest >= highest:
        raise invalid(f"Invalid value for field '{where}.minPortsPerVm': '{lowest}'.")


def require_one_for_all(call: Call, new: Document) -> None:
    """A network has one NAT gateway in a region that covers all subnetworks, and then no other."""
    nats = list(new.get("nats", ()))
    for entry in call.store.entries_of("compute.routers"):
        other = entry.document
        same = other["network"] == new["network"] and other["region"] == new["region"]
        if same and other["selfLink"] != new["selfLink"] and entry.gone_at is None:
            nats += other.get("nats", ())
    public = [nat for nat in nats if nat["type"] == "PUBLIC"]
    if len(public) > 1 and any(nat["sourceSubnetworkIpRangesToNat"] in ALL for nat in public):
        raise ApiError(
            400,
            f"Invalid value for field 'resource.nats': '{public[-1]['name']}'. Another NAT gateway"
            " of this network and region already covers the subnetworks.",
            reason="invalid",
        )


ROUTERS = Kind(
    collection="compute.routers",
    noun="router",
    changeable=frozenset({"bgp", "bgpPeers", "description", "interfaces", "nats"}),
    fill=fill,
)
