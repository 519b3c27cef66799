"""GKE enforces network policies."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check(props: Props) -> Iterator[str]:
    dataplane = at(props, "datapathProvider") == "ADVANCED_DATAPATH"
    if not dataplane and not is_on(at(props, "networkPolicy.enabled")):
        yield "Network policies have no effect: the cluster does not enforce them."


RULE = Rule(
    name="gcp-gke-network-policy",
    severity=Severity.CRITICAL,
    summary="GKE enforces network policies.",
    remedy='Set datapath_provider="ADVANCED_DATAPATH".',
    resource_types=("gcp:container/cluster:Cluster",),
    frameworks=(
        *NETWORK_BOUNDARY,
        "CIS GKE 1.4.0 5.6.7",
    ),
    check=check,
)
