"""The GKE API server accepts only listed networks."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cidrs import open_ranges
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at, is_on


def check(props: Props) -> Iterator[str]:
    """By default, GKE admits everyone; a private endpoint has no public address. Without IP
    endpoints, clients use a name, and IAM decides who may connect."""
    if is_on(at(props, "privateClusterConfig.enablePrivateEndpoint")):
        return
    by_address = at(props, "controlPlaneEndpointsConfig.ipEndpointsConfig.enabled")
    if by_address is not None and not is_on(by_address):
        return
    config = at(props, "masterAuthorizedNetworksConfig")
    if config is None:
        yield "The API server accepts connections from the whole internet."
        return
    for cidr in open_ranges(block["cidrBlock"] for block in as_list(at(config, "cidrBlocks"))):
        yield f"The API server accepts connections from {cidr}."


RULE = Rule(
    name="gcp-gke-api-networks",
    severity=Severity.CRITICAL,
    summary="The GKE API server accepts only listed networks.",
    remedy="Set master_authorized_networks_config to the networks that may connect.",
    resource_types=("gcp:container/cluster:Cluster",),
    frameworks=(
        *NETWORK_BOUNDARY,
        "CIS GKE 1.4.0 5.6.3",
    ),
    check=check,
)
