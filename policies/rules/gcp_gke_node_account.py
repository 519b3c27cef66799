"""GKE nodes have their own service account."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    config = at(props, "nodeConfig") or {}
    if "serviceAccount" not in set(config):
        yield "Nodes use the default Compute Engine account, which can edit the project."


RULE = Rule(
    name="gcp-gke-node-account",
    severity=Severity.HIGH,
    summary="GKE nodes have their own service account.",
    remedy='Set node_config["service_account"] to an account with few permissions.',
    resource_types=("gcp:container/nodePool:NodePool",),
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS GKE 1.4.0 5.2.1",
    ),
    check=check,
)
