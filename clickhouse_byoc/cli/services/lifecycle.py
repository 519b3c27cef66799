"""`byoc service create | scale | stop | start | restart | rename | delete`."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    CopyTimeoutOption,
    DryRunOption,
    JsonOption,
    LastBackupOption,
    MaxMemoryOption,
    MemoryOption,
    MinMemoryOption,
    NameArgument,
    NamespaceOption,
    ReplicasOption,
    TimeoutOption,
    WaitOption,
)
from clickhouse_byoc.cli.output import print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.routing import Routing

if TYPE_CHECKING:
    from clickhouse_byoc.operations.services.estimates import Duration
    from clickhouse_byoc.operations.services.services import Reached, Services
PolicyOption = Annotated[
    str | None,
    typer.Option(
        metavar="balanced|classic|target_tracking",
        help="Autoscaling policy. New services get balanced.",
        show_default=False,
    ),
]


def create(
    name: NameArgument,
    warehouse: Annotated[str, typer.Option(metavar="NAME", help="Warehouse whose data it serves.")],
    role: Annotated[
        str | None,
        typer.Option(
            metavar="primary|secondary",
            help="Default: primary for the first service of a warehouse.",
            show_default=False,
        ),
    ] = None,
    read_only: Annotated[
        bool, typer.Option("--read-only", help="Reject writes. Cannot be changed later.")
    ] = False,
    replicas: ReplicasOption = None,
    memory: MemoryOption = None,
    min_memory: MinMemoryOption = None,
    max_memory: MaxMemoryOption = None,
    policy: PolicyOption = None,
    idle_after: Annotated[
        int | None,
        typer.Option(
            metavar="MINUTES", help="Sleep after this time without queries.", show_default=False
        ),
    ] = None,
    allow: Annotated[
        list[str] | None,
        typer.Option(
            metavar="CIDR", help="Network that may connect, in CIDR notation; repeatable."
        ),
    ] = None,
    tls_secret: Annotated[
        str | None,
        typer.Option(
            metavar="NAME",
            help="Secret with tls.crt and tls.key, to terminate TLS in the replicas.",
            show_default=False,
        ),
    ] = None,
    tls_host: Annotated[
        list[str] | None,
        typer.Option(metavar="NAME", help="Host name that TLS clients connect to; repeatable."),
    ] = None,
    mysql: Annotated[bool, typer.Option("--mysql", help="Accept MySQL clients.")] = False,
    routing: Annotated[
        Routing | None,
        typer.Option(help="Which replica gets a client. Default: client, or spread if read-only."),
    ] = None,
    zone_safe_inserts: Annotated[
        bool | None,
        typer.Option(
            "--zone-safe-inserts/--no-zone-safe-inserts",
            help="Require a zone for each replica, or answer inserts without a second replica.",
            show_default=False,
        ),
    ] = None,
    own_merges: Annotated[
        bool, typer.Option("--own-merges", help="With --read-only: merge instead of fetching.")
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    dry_run: DryRunOption = False,
    as_json: JsonOption = False,
) -> None:
    """Create a service on the data of a warehouse."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.changes import Memory, NewService, tls_of
    from clickhouse_byoc.operations.services.estimates import duration_of_creation
    from clickhouse_byoc.operations.services.room import warning_about_room
    from clickhouse_byoc.operations.services.state import is_running

    new = NewService(
        name=name,
        warehouse=warehouse,
        role=role,
        read_only=read_only,
        replicas=replicas,
        memory=Memory(now=memory, smallest=min_memory, largest=max_memory),
        idle_minutes=idle_after,
        allow=allow or (),
        tls=tls_of(tls_secret, tls_host or ()),
        mysql=mysql,
        routing=routing,
        policy=policy,
        zone_safe_inserts=zone_safe_inserts,
        own_merges=own_merges,
    )
    services = services_of(stack, namespace)
    if warning := warning_about_room(services.cluster, new.memory):
        say(warning)
    if dry_run:
        from clickhouse_byoc.cli.services.price import print_price
        from clickhouse_byoc.costs.prices import read_prices
        from clickhouse_byoc.operations.services.costs import price_of_creation

        print_price(price_of_creation(services, new, read_prices()), as_json=as_json)
        return
    say_duration(duration_of_creation(services, new))
    services.create(new)
    finish(services, name, is_running if wait else None, timeout, as_json=as_json)


def scale(
    name: NameArgument,
    replicas: ReplicasOption = None,
    memory: MemoryOption = None,
    min_memory: MinMemoryOption = None,
    max_memory: MaxMemoryOption = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    dry_run: DryRunOption = False,
    as_json: JsonOption = False,
) -> None:
    """Change the number or size of replicas without downtime."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.changes import Memory
    from clickhouse_byoc.operations.services.estimates import duration_of_scaling
    from clickhouse_byoc.operations.services.room import warning_about_room
    from clickhouse_byoc.operations.services.state import is_running

    services = services_of(stack, namespace)
    asked = Memory(now=memory, smallest=min_memory, largest=max_memory)
    if warning := warning_about_room(services.cluster, asked):
        say(warning)
    if dry_run:
        from clickhouse_byoc.cli.services.price import print_price
        from clickhouse_byoc.costs.prices import read_prices
        from clickhouse_byoc.operations.services.costs import price_of_scaling

        price = price_of_scaling(services, name, replicas, asked, read_prices())
        print_price(price, as_json=as_json)
        return
    say_duration(duration_of_scaling(services, name, replicas, asked))
    services.scale(name, replicas, asked)
    finish(services, name, is_running if wait else None, timeout, as_json=as_json)


def stop(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Stop all replicas. The data is kept."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_stopped

    services = services_of(stack, namespace)
    services.stop(name)
    finish(services, name, is_stopped if wait else None, timeout, as_json=as_json)


def start(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    as_json: JsonOption = False,
) -> None:
    """Start a stopped service, or wake a sleeping one."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_idle, is_running

    services = services_of(stack, namespace)
    services.start(name)
    if is_idle(services.get(name)):
        services.wake(name)
    finish(services, name, is_running if wait else None, timeout, as_json=as_json)


def restart(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    as_json: JsonOption = False,
) -> None:
    """Replace every replica without downtime."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.estimates import duration_of_restart
    from clickhouse_byoc.operations.services.state import is_running

    services = services_of(stack, namespace)
    say_duration(duration_of_restart(services, name))
    services.restart(name)
    finish(services, name, is_running if wait else None, timeout, as_json=as_json)


def rename(
    name: NameArgument,
    display_name: Annotated[str, typer.Argument(metavar="NAME", help="The display name.")],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Set a service's display name. Its endpoint and its name in commands do not change."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.cli.services.list_show import print_service

    services = services_of(stack, namespace)
    services.rename(name, display_name)
    view = services.get(name)
    if as_json:
        print_json(view)
    else:
        print_service(view)


def delete(
    name: NameArgument,
    yes: YesOption = False,
    last_backup: LastBackupOption = True,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Delete a service. Deleting the primary may delete the data, depending on the warehouse."""
    from clickhouse_byoc.cli.confirmation import confirm_by_name, require_terminal
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_deleted, is_deleted_after_backup

    if not yes:
        require_terminal("byoc service delete")
    services = services_of(stack, namespace)
    view = services.get(name)
    if not yes:
        services.refuse_with_secondaries(name)
        what = f"This deletes the {view.role} service {name} of warehouse {view.warehouse}"
        fate = services.data_after_deletion(view, last_backup=last_backup)
        confirm_by_name(f"{what}: {fate}", name)
    services.delete(name, last_backup=last_backup)
    is_gone = is_deleted_after_backup if last_backup else is_deleted
    finish(services, name, is_gone if wait else None, timeout, as_json=as_json)


def say_duration(duration: Duration | None) -> None:
    for line in filter(None, (duration.message, duration.advice) if duration else ()):
        say(line)


def finish(
    services: Services,
    name: str,
    reached: Reached | None,
    timeout_minutes: int | None,
    *,
    as_json: bool,
) -> None:
    """Waits if `reached` is given, then prints the service."""
    from clickhouse_byoc.cli.services.tables import print_services
    from clickhouse_byoc.cli.waiting import progress_lines

    if reached is None:
        view = services.find(name)
    else:
        limit = timedelta(minutes=timeout_minutes) if timeout_minutes else None
        with progress_lines() as progress:
            view = services.wait(name, reached, limit, progress)
    if as_json:
        print_json(view)
    elif view is None:
        print_line(f"{name} was deleted.")
    else:
        print_services([view])
        if reached is None:
            say(f"The change continues in the cluster. Check it with `byoc service show {name}`.")
