"""`byoc status`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.cli.connection import connect_with_token, read_stack
from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import JsonOption
from clickhouse_byoc.cli.output import (
    age,
    column,
    heading,
    pluralize,
    print_facts,
    print_json,
    print_line,
)
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.documents import UNKNOWN

if TYPE_CHECKING:
    from clickhouse_byoc.operations.cloud_traits import CloudTraits
    from clickhouse_byoc.operations.deployments.cluster_state import (
        ClusterState,
        NodeView,
        WorkloadView,
    )
    from clickhouse_byoc.operations.deployments.deployment_state import DeploymentState


SLOW_IMPORTS = (
    "clickhouse_byoc.operations.deployments.cluster_state",
    "clickhouse_byoc.cli.services.tables",
    "rich.table",
)


def status(stack: StackOption = None, as_json: JsonOption = False) -> None:
    """Show the layers, cluster, workloads, warehouses and services, and their problems.

    Warns if alerts reach nobody, 90 days before the support for a running version ends, and when
    node images on AWS are more than 90 days old.
    """
    from clickhouse_byoc.operations.clouds import cloud_of_types
    from clickhouse_byoc.operations.deployments.deployment_state import state_of

    found = read_stack(stack, SLOW_IMPORTS)
    state = state_of(found.name, found.state)
    cloud = cloud_of_types(each.get("type", "") for each in found.state.get("resources") or ())
    cluster = None if found.kubeconfig is None else cluster_of(found.name, found.kubeconfig, cloud)
    warnings = cluster.support_warnings(cloud) if cluster and cluster.reachable else None
    of_nodes = cloud.node_warnings(found.state.get("resources") or ())
    if as_json:
        print_json(document(state, cluster) | {"warnings": warnings, "nodeImageWarnings": of_nodes})
        return
    print_deployment(state)
    if cluster is not None:
        print_cluster(cluster)
    alerts = [state.alert_warning] if state.alert_warning else []
    for title, lines in (
        ("Alerts", alerts),
        ("End of support", warnings),
        ("Node images", of_nodes),
    ):
        if lines:
            heading(title)
            for line in lines:
                print_line(line)


def cluster_of(stack: str, kubeconfig: str, cloud: CloudTraits) -> ClusterState:
    from clickhouse_byoc.operations.deployments.cluster_state import ClusterState, read_cluster

    try:
        return read_cluster(connect_with_token(kubeconfig, stack), cloud)
    except CliError as error:
        return ClusterState(server=UNKNOWN, reachable=False, problem=error.problem)


def document(state: DeploymentState, cluster: ClusterState | None) -> dict[str, Any]:
    """Unknown lists are null."""
    return {
        "stack": state.stack,
        "resources": state.resources,
        "changedAt": state.changed_at,
        "layers": state.layers,
        "pending": state.pending,
        "outputs": state.outputs,
        "alertWarning": state.alert_warning,
        "cluster": {
            "server": cluster.server,
            "reachable": cluster.reachable,
            "problem": cluster.problem or None,
            "version": cluster.version,
        }
        if cluster
        else None,
        "nodes": cluster.nodes if cluster else None,
        "workloads": cluster.workloads if cluster else None,
        "warehouses": cluster.warehouses if cluster else None,
        "services": cluster.services if cluster else None,
        "limits": cluster.limits if cluster else None,
        "identityWarnings": cluster.identities if cluster else None,
    }


def print_deployment(state: DeploymentState) -> None:
    if not state.resources:
        print_line(
            f"{state.stack}: not deployed yet. Deploy it with `byoc up --stack {state.stack}`."
        )
        return
    facts = {
        "deployment": state.stack,
        "resources": str(state.resources),
        "last change": f"{age(state.changed_at)} ago" if state.changed_at else UNKNOWN,
        "layers": ", ".join(f"{name} {count}" for name, count in state.layers.items()),
    }
    if state.pending:
        facts["unknown"] = "\n".join(state.pending)
    facts |= outputs_for_people(state.outputs)
    print_facts(facts)


def outputs_for_people(outputs: Mapping[str, Any]) -> dict[str, str]:
    """Leaves out the kubeconfig and the maps, which are for programs."""
    names = ("region", "account", "clusterName")
    return {name: str(outputs[name]) for name in names if name in outputs}


def print_cluster(cluster: ClusterState) -> None:
    from clickhouse_byoc.cli.services.tables import print_services, print_warehouses

    heading("Cluster")
    if not cluster.reachable:
        print_line(f"{cluster.server}: {UNKNOWN}. {cluster.problem}")
        return
    print_line(f"{cluster.server}, Kubernetes {cluster.version}")
    print_section("Nodes", cluster.nodes, print_nodes)
    print_section("Workloads", cluster.workloads, print_workloads)
    print_section("Warehouses", cluster.warehouses, print_warehouses)
    print_section("Services", cluster.services, print_services)
    print_problems(cluster)
    notes = {"Identities": cluster.identities, "Limits of this cluster": cluster.limits}
    for title, lines in notes.items():
        if lines:
            heading(title)
        for line in lines or ():
            print_line(line)
    advice = [(each.name, line) for each in cluster.warehouses or () for line in each.advice]
    if advice:
        heading("Recommended")
    for name, line in advice:
        print_line(f"warehouse {name}: {line}")


def print_problems(cluster: ClusterState) -> None:
    """Prints plain lines, because table columns would break the commands in the messages."""
    found = [
        *((f"warehouse {each.name}", each.problems) for each in cluster.warehouses or ()),
        *((f"service {each.name}", each.problems) for each in cluster.services or ()),
    ]
    for title, starting in (("Starting", True), ("Problems", False)):
        lines = [
            f"{subject}: {each.message}"
            for subject, problems in found
            for each in problems
            if each.starting is starting
        ]
        if lines:
            heading(title)
        for line in lines:
            print_line(line)


def print_section(title: str, items: Any, print_items: Any) -> None:
    heading(title)
    if items is None:
        print_line(UNKNOWN)
    elif not items:
        print_line("none")
    else:
        print_items(items)


def print_nodes(nodes: tuple[NodeView, ...]) -> None:
    from clickhouse_byoc.cli.output import print_table

    titles = ("node", "state", "pool", "zone", "type", "version")
    print_table(
        [*map(column, titles), column("age", right=True)],
        [[n.name, n.ready, n.pool, n.zone, n.type, n.version, age(n.created_at)] for n in nodes],
    )


def print_workloads(workloads: tuple[WorkloadView, ...]) -> None:
    """Lists only workloads that are not ready, and counts the others."""
    from clickhouse_byoc.cli.output import print_table

    waiting = [each for each in workloads if not each.is_ready]
    ready = len(workloads) - len(waiting)
    print_line(f"{pluralize(ready, 'workload')} ready, {len(waiting)} not ready")
    if waiting:
        print_table(
            [column(title) for title in ("namespace", "workload", "ready", "reason")],
            [[w.namespace, w.name, f"{w.ready}/{w.wanted}", w.reason or UNKNOWN] for w in waiting],
        )
