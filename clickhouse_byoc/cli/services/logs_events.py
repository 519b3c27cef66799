"""`byoc service logs | events`."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta
from itertools import chain
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.amounts import length
from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import JsonOption, NameArgument, NamespaceOption
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE

if TYPE_CHECKING:
    from clickhouse_byoc.contract.documents import Document
    from clickhouse_byoc.operations.cluster import Cluster
    from clickhouse_byoc.operations.pod_logs import LogQuery
    from clickhouse_byoc.operations.services.logs import ServiceLogs
    from clickhouse_byoc.operations.services.view import ServiceView

LAST_LINES, MAX_LINES = 100, 10_000
DEFAULT_PERIOD = timedelta(hours=1)


def logs(
    name: NameArgument,
    replica: Annotated[
        str | None, typer.Option(metavar="ID", help="Only this replica.", show_default=False)
    ] = None,
    tail: Annotated[
        int | None,
        typer.Option(
            metavar="COUNT",
            min=0,
            help="Number of lines from the end of each log, 100 by default. With --since or --grep:"
            " the total number of lines, 10000 by default.",
            show_default=False,
        ),
    ] = None,
    follow: Annotated[
        bool, typer.Option("--follow", "-f", help="Keep printing new lines.")
    ] = False,
    since: Annotated[
        timedelta | None,
        typer.Option(
            metavar="TIME",
            parser=length,
            help="Period to cover, such as 30m, 2h or 2d, sorted by time. Logs of deleted replicas"
            " require a log store.",
            show_default=False,
        ),
    ] = None,
    grep: Annotated[
        str | None,
        typer.Option(
            metavar="TEXT",
            help="Only lines that contain this text, ignoring case. Searches the last hour"
            " unless --since is set.",
            show_default=False,
        ),
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Print the server logs of all replicas, each line prefixed with the replica id."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.pod_logs import LogQuery, merge_streams, pods_of
    from clickhouse_byoc.operations.services.logs import ServiceLogs

    services = services_of(stack, namespace)
    cluster, view = services.cluster, services.get(name)
    found = ServiceLogs(cluster=cluster, view=view)
    searches = since is not None or grep is not None
    pods = pods_of(cluster, view)
    if replica is not None:
        pods = {rid: pod for rid, pod in pods.items() if rid == replica}
    if not pods and not (searches and found.store()):
        raise CliError(
            f"{name} has no pod" + (f" for replica {replica!r}." if replica else "."),
            f"Its phase is {view.phase}. `byoc replica list {name}` shows its replicas.",
        )
    if searches:
        most = MAX_LINES if tail is None else tail
        query = LogQuery(since=since or DEFAULT_PERIOD, text=grep or "", replica=replica, most=most)
        print_found(found, query, follow=follow)
        return
    count = LAST_LINES if tail is None else tail
    streams = [log_lines(cluster, rid, pod, count, follow) for rid, pod in pods.items()]
    for line in (
        merge_streams(streams) if follow else (line for stream in streams for line in stream)
    ):
        print_line(line)


def log_lines(cluster: Cluster, rid: str, pod: Document, tail: int, follow: bool) -> Iterator[str]:
    from clickhouse_byoc.operations.pod_logs import container_of

    meta = pod["metadata"]
    lines = cluster.logs(
        meta["name"], meta["namespace"], container=container_of(pod), tail=tail, follow=follow
    )
    for line in lines:
        yield f"{rid}  {line}"


def print_found(logs: ServiceLogs, query: LogQuery, *, follow: bool) -> None:
    """Prints each line with its time, because the lines of several replicas are interleaved."""
    found = logs.search(query, say)
    if not found and not follow:
        say(f"No lines in the logs of {logs.view.name} match.")
    for line in chain(found, logs.follow(query, found) if follow else ()):
        print_line(f"{line.time}  {line.replica}  {line.text}")


def events(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """List the events of a service and its replicas."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.cli.event_table import print_events
    from clickhouse_byoc.operations.cluster import EVENT

    services = services_of(stack, namespace)
    view = services.get(name)
    found = [each for each in services.cluster.list(EVENT, namespace) if is_about(each, view)]
    print_events(found, of=name, as_json=as_json)


def is_about(event: Document, view: ServiceView) -> bool:
    """Matches the service itself and its pods, StatefulSets and claims, by name prefix."""
    name = str(event["involvedObject"].get("name", ""))
    if name == view.name:
        return bool(event["involvedObject"].get("kind") == "Service")
    full_name = f"{view.warehouse}-{view.name}"
    return name == full_name or name.startswith(f"{full_name}-")
