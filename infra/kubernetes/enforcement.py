"""Finds out whether a cluster enforces network policies, which are all that protects Keeper."""

import json
from collections.abc import Iterator

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.hosting import POLICIES_ENFORCED, VERIFIED, VERIFY_POLICIES
from clickhouse_byoc.contract.names import SYSTEM_NAMESPACE
from clickhouse_byoc.infra.config.kubernetes.cluster import ClusterConfig
from clickhouse_byoc.infra.kubernetes.api import Api
from clickhouse_byoc.infra.kubernetes.network_checks import AREA, K3S_ARGUMENTS
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem, warning

SUBJECT = "network policies"
DAEMON_SETS = "/apis/apps/v1/daemonsets"
ACCEPT = "set byoc:cluster.acceptOpenKeeper to true"
OPEN = "so any pod may be able to read and change Keeper, which has no authentication"
ALWAYS_ENFORCING = ("calico-node", "antrea-agent", "azure-npm", "kube-network-policies")
CILIUM_OFF = {
    "enable-policy": "never",
    "enable-k8s-networkpolicy": "false",
    "policy-audit-mode": "true",
}


def enforcement_result(api: Api, cluster: ClusterConfig) -> CheckResult:
    """What `byoc verify` has measured counts more than what the cluster runs.

    Raises OperationError if it cannot read the cluster.
    """
    record = api.find(f"/api/v1/namespaces/{SYSTEM_NAMESPACE}/configmaps/{VERIFIED}") or {}
    measured = (record.get("data") or {}).get(POLICIES_ENFORCED)
    if measured == "true":
        return ok(AREA, SUBJECT, "`byoc verify` has found them enforced")
    if measured is not None:
        found = f"`byoc verify` has found that the cluster does not enforce them, {OPEN}"
        remedy = f"Fix its network plugin and run {VERIFY_POLICIES}, or {ACCEPT}"
    elif enforcer := next(find_enforcers(api), None):
        return ok(AREA, SUBJECT, f"The cluster runs {enforcer}, which enforces them")
    else:
        found = f"The cluster runs no plugin that is known to enforce them, {OPEN}"
        remedy = (
            f"Install one, or {ACCEPT}. Once it is deployed, {VERIFY_POLICIES} can prove that"
            " they are enforced: docs/kubernetes.md#network-policies"
        )
    if cluster.accept_open_keeper:
        return warning(AREA, SUBJECT, found, "byoc:cluster.acceptOpenKeeper accepts that")
    return problem(AREA, SUBJECT, found, remedy)


def find_enforcers(api: Api) -> Iterator[str]:
    for each in api.list(DAEMON_SETS):
        if (each.get("status") or {}).get("numberReady"):
            for container in each["spec"]["template"]["spec"]["containers"]:
                if is_enforcing(api, container, each["metadata"]["namespace"]):
                    yield container["name"]
    if has_k3s_controller(api):
        yield "k3s"


def is_enforcing(api: Api, container: Document, namespace: str) -> bool:
    """Recognizes the agents of network plugins by the names of their containers."""
    words = [*(container.get("command") or ()), *(container.get("args") or ())]
    match container["name"]:
        case "aws-eks-nodeagent":  # EKS always runs it, by default without enforcement
            return "--enable-network-policy=true" in words
        case "kube-router":
            return "--run-firewall=true" in words
        case "cilium-agent":
            found = api.find(f"/api/v1/namespaces/{namespace}/configmaps/cilium-config")
            settings = (found or {}).get("data") or {}
            return bool(settings) and not settings.items() & CILIUM_OFF.items()
    return container["name"] in ALWAYS_ENFORCING


def has_k3s_controller(api: Api) -> bool:
    """k3s enforces policies in its own process. Only a server's arguments can turn that off."""
    noted = (node["metadata"].get("annotations") or {} for node in api.list("/api/v1/nodes"))
    commands = [json.loads(each.get(K3S_ARGUMENTS, "[]")) for each in noted]
    servers = [words for words in commands if words[:1] == ["server"]]
    return bool(servers) and not any("--disable-network-policy" in str(each) for each in servers)
