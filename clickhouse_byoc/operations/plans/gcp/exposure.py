"""Google Cloud resources that allow or restrict network access."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from clickhouse_byoc.operations.plans.risks.tables import Opening, OpeningReader
from clickhouse_byoc.operations.plans.steps import Props, Step, as_list, mappings, value_at

PRIVATE_ANNOTATIONS = {"networking.gke.io/load-balancer-type": "Internal"}
LIMITS = {"gcp:compute/firewall:Firewall": "its rule no longer applies"}


def firewall(props: Props) -> Iterator[Opening]:
    """A rule is inbound by default. Without any peer, it applies to every address."""
    if props.get("disabled"):
        return
    outbound = props.get("direction") == "EGRESS"
    keys = ["destinationRanges"] if outbound else SOURCES
    peers = [str(peer) for key in keys for peer in as_list(props.get(key))] or ["0.0.0.0/0"]
    for rule in mappings(props.get("allows")):
        for target in ports(rule):
            for peer in peers:
                yield Opening(target=target, source=peer, arrow="to" if outbound else "from")


SOURCES = ["sourceRanges", "sourceTags", "sourceServiceAccounts"]


def ports(rule: Props) -> list[str]:
    protocol = rule.get("protocol")
    if protocol == "all":
        return ["every port"]
    return [f"{protocol} {port}" for port in as_list(rule.get("ports"))] or [f"all of {protocol}"]


def peering(props: Props) -> Iterator[Opening]:
    yield Opening(target="the network", source=str(props.get("peerNetwork")))


def service_attachment(props: Props) -> Iterator[Opening]:
    target = "the service attachment"
    if props.get("connectionPreference") == "ACCEPT_AUTOMATIC":
        yield Opening(target=target, source="every project")
    for consumer in mappings(props.get("consumerAcceptLists")):
        source = consumer.get("projectIdOrNum") or consumer.get("networkUrl")
        yield Opening(target=target, source=str(source))


def cluster(props: Props) -> Iterator[Opening]:
    """IP endpoints are on by default. IAM guards the DNS endpoint, unless that accepts tokens of
    Kubernetes."""
    dns = value_at(props, "controlPlaneEndpointsConfig.dnsEndpointConfig")
    if value_at(dns, "allowExternalTraffic") and value_at(dns, "enableK8sTokensViaDns"):
        yield Opening(target="the Kubernetes API server, without IAM,", source="0.0.0.0/0")
    if value_at(props, "controlPlaneEndpointsConfig.ipEndpointsConfig.enabled") is False:
        return
    target = "the Kubernetes API server"
    networks = props.get("masterAuthorizedNetworksConfig")
    if networks is None and not value_at(props, "privateClusterConfig.enablePrivateEndpoint"):
        yield Opening(target=target, source="0.0.0.0/0")
    for block in mappings(value_at(networks, "cidrBlocks")):
        yield Opening(target=target, source=str(block.get("cidrBlock")))


def lifted_public_access_prevention(step: Step) -> Iterator[str]:
    was, will = (props.get("publicAccessPrevention") for props in (step.old, step.new))
    if was == "enforced" and will != was:
        yield "the bucket may become public: `publicAccessPrevention` is no longer enforced"


OPENINGS: Mapping[str, OpeningReader] = {
    "gcp:compute/firewall:Firewall": firewall,
    "gcp:compute/networkPeering:NetworkPeering": peering,
    "gcp:compute/serviceAttachment:ServiceAttachment": service_attachment,
    "gcp:container/cluster:Cluster": cluster,
}
