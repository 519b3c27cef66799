"""`byoc replica`: inspect replicas by id, and discard a lost one."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.completion import complete_service
from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import JsonOption, NamespaceOption
from clickhouse_byoc.cli.output import print_facts, print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.documents import UNKNOWN
from clickhouse_byoc.contract.names import NAMESPACE

if TYPE_CHECKING:
    from clickhouse_byoc.contract.documents import Document
    from clickhouse_byoc.contract.service_status import ReplicaStatus
    from clickhouse_byoc.operations.cluster import Cluster
    from clickhouse_byoc.operations.services.discard import Loss
    from clickhouse_byoc.operations.services.view import ServiceView

ReplicaArgument = Annotated[
    str,
    typer.Argument(metavar="REPLICA", help="Replica id or pod name from `byoc replica list`."),
]

app = typer.Typer(
    name="replica",
    help="Inspect replicas, and discard a lost one.",
    no_args_is_help=True,
    add_completion=False,
    rich_markup_mode=None,
)


@app.callback()
def replica() -> None:
    """Inspect replicas, and discard a lost one."""


@app.command("list")
def list_replicas(
    service: Annotated[
        str | None,
        typer.Argument(
            metavar="SERVICE",
            autocompletion=complete_service,
            help="Only replicas of this service.",
        ),
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """List replicas with phase, size, pod and address."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.cli.services.tables import print_replicas

    services = services_of(stack, namespace)
    wanted = services.all() if service is None else [services.get(service)]
    found = [(each.name, one) for each in wanted for one in each.replicas]
    if as_json:
        print_json([{"service": name, "replica": one} for name, one in found])
    elif found:
        print_replicas(found)
    else:
        say(f"No replicas of {service}." if service else f"No replicas in {namespace}.")


@app.command()
def show(
    rid: ReplicaArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show a replica with its phase, pod and node."""
    from clickhouse_byoc.cli.connection import connect

    cluster = connect(stack)
    service, view = replica_of(cluster, rid, namespace)
    node = node_of(cluster, view, namespace)
    if as_json:
        print_json({"service": service.name, "replica": view, "node": node})
        return
    print_facts(
        {
            "replica": view.rid,
            "service": service.name,
            "warehouse": service.warehouse,
            "phase": f"{view.phase}: {view.reason}" if view.reason else view.phase,
            "serving": "yes" if view.serving else "no",
            "size": view.size,
            "pod": view.pod or UNKNOWN,
            "address": view.address or UNKNOWN,
            "node": node,
        }
    )


@app.command()
def logs(
    rid: ReplicaArgument,
    tail: Annotated[
        int, typer.Option(metavar="COUNT", help="Number of lines from the end of the log.")
    ] = 100,
    follow: Annotated[
        bool, typer.Option("--follow", "-f", help="Keep printing new lines.")
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Print the server log of a replica."""
    from clickhouse_byoc.cli.connection import connect
    from clickhouse_byoc.cli.services.logs_events import log_lines
    from clickhouse_byoc.operations.pod_logs import pods_of

    cluster = connect(stack)
    service, view = replica_of(cluster, rid, namespace)
    pod = pods_of(cluster, service).get(view.rid)
    if pod is None:
        raise CliError(
            f"Replica {view.rid} of {service.name} has no pod.",
            f"Its phase is {view.phase}. `byoc replica events {rid}` shows its events.",
        )
    for line in log_lines(cluster, view.rid, pod, tail, follow):
        print_line(line)


@app.command()
def events(
    rid: ReplicaArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """List the events of a replica."""
    from clickhouse_byoc.cli.connection import connect
    from clickhouse_byoc.cli.event_table import print_events
    from clickhouse_byoc.operations.cluster import EVENT

    cluster = connect(stack)
    service, view = replica_of(cluster, rid, namespace)
    found = [each for each in cluster.list(EVENT, namespace) if is_about(each, service, view.rid)]
    print_events(found, of=f"replica {view.rid}", as_json=as_json)


@app.command()
def discard(
    rid: ReplicaArgument,
    yes: YesOption = False,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Only show what would be lost.")
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Give up a replica that will not return, and create another one.

    First shows which rows only this replica has. They are deleted with its volume.
    """
    from clickhouse_byoc.cli.confirmation import confirm_by_name, require_terminal
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.discard import discard_replica, loss_without

    if not (yes or dry_run):
        require_terminal("byoc replica discard")
    services = services_of(stack, namespace)
    service, view = replica_of(services.cluster, rid, namespace)
    print_loss(loss_without(services, service, view.rid), view.rid)
    if dry_run:
        say("Nothing was changed.")
        return
    if not yes:
        confirm_by_name(f"This deletes replica {view.rid} with its volume.", view.rid)
    discard_replica(services, service.name, view.rid)
    print_line(f"Replica {view.rid} is discarded.")
    say(f"`byoc service show {service.name}` shows the progress of its successor.")


def print_loss(loss: Loss, rid: str) -> None:
    from clickhouse_byoc.cli.output import column, print_table
    from clickhouse_byoc.contract.timestamps import format_timestamp

    if not loss.asked:
        print_line(f"No other replica runs, so it is not known which rows only {rid} has.")
    elif not loss.unfetched:
        print_line(f"The other replicas have all rows that {rid} wrote to replicated tables.")
    else:
        print_line(f"Only replica {rid} has the rows of these inserts:")
        titles = ("table", "partition id", "parts", "first", "last")
        print_table(
            [column(title, right=title == "parts") for title in titles],
            [
                (
                    each.table,
                    each.partition_id,
                    str(each.parts),
                    format_timestamp(each.first_written),
                    format_timestamp(each.last_written),
                )
                for each in loss.unfetched
            ],
        )
    if loss.unreplicated_tables:
        tables = ", ".join(loss.unreplicated_tables)
        print_line(f"Its rows in tables that are not replicated would be lost: {tables}.")


def replica_of(cluster: Cluster, name: str, namespace: str) -> tuple[ServiceView, ReplicaStatus]:
    """The replica and its service. The error for an unknown name lists the existing replicas."""
    from clickhouse_byoc.operations.services.services import Services

    everyone = Services(cluster=cluster, namespace=namespace).all()
    known = [(of, each) for of in everyone for each in of.replicas]
    found = [(of, each) for of, each in known if name in (each.rid, each.pod)]
    if not found:
        raise CliError(
            f"There is no replica {name!r} in namespace {namespace}.",
            f"Existing replicas: {', '.join(sorted(each.rid for _, each in known)) or 'none'}.",
        )
    if len(found) > 1:
        raise CliError(
            f"{len(found)} services have a replica {name}.",
            f"Use the pod name instead: {' or '.join(sorted(each.pod for _, each in found))}.",
        )
    return found[0]


def node_of(cluster: Cluster, view: ReplicaStatus, namespace: str) -> str:
    from clickhouse_byoc.operations.cluster import POD

    pod = cluster.find(POD, view.pod, namespace) if view.pod else None
    return str(pod["spec"].get("nodeName", UNKNOWN)) if pod else UNKNOWN


def is_about(event: Document, service: ServiceView, rid: str) -> bool:
    """Matches the StatefulSet, pod, volumes and configuration by their name."""
    name = str(event["involvedObject"].get("name", ""))
    return f"-{service.warehouse}-{service.name}-{rid}-" in f"-{name}-"
