"""`byoc warehouse pack-parts | volume`: how replicas store data."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.cli.errors import UsageError
from clickhouse_byoc.cli.options import NamespaceOption, WarehouseArgument
from clickhouse_byoc.cli.output import column, print_line, print_table, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.packed_parts import FIRST_VERSION
from clickhouse_byoc.contract.volume import Throughput, Volume

if TYPE_CHECKING:
    from clickhouse_byoc.operations.warehouses.warehouses import Warehouses


def pack_parts(
    name: WarehouseArgument,
    yes: YesOption = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Store each small part as one object, which saves most requests. It cannot be undone."""
    from clickhouse_byoc.cli.confirmation import confirm_by_name, require_terminal
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.contract.objects import warehouse_from
    from clickhouse_byoc.operations.warehouses.tuning import check_packable, turn_on_packed_parts

    warehouses = warehouses_of(stack, namespace)
    warehouse = warehouse_from(warehouses.document(name))
    if warehouse.packed_parts:
        print_line(f"Packed parts of {name} are already on.")
        return
    check_packable(warehouse)
    if not yes:
        require_terminal("byoc warehouse pack-parts")
        confirm_by_name(
            f"This replaces all replicas of {name}, without downtime. Afterwards it can never run a"
            f" version before {FIRST_VERSION}.",
            name,
        )
    turn_on_packed_parts(warehouses, name)
    print_line(f"Packed parts of {name}: on.")
    say(f"Its replicas, if it has any, are being replaced: `byoc warehouse show {name}`.")


def volume(
    name: WarehouseArgument,
    size: Annotated[
        str | None,
        typer.Option(
            metavar="GIB|auto", help="A fixed size, or enough for a cache of 4 times the memory."
        ),
    ] = None,
    min_size: Annotated[
        str | None, typer.Option(metavar="GIB", help="Like --size auto, but at least this size.")
    ] = None,
    throughput: Annotated[
        str | None,
        typer.Option(
            metavar="auto|standard|250|500|1000", help="In MiB/s. auto follows the replica's CPUs."
        ),
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Show or change the volumes of replicas. The cache takes 60 % of each."""
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.contract.objects import requested_warehouse
    from clickhouse_byoc.operations.warehouses.tuning import change_volume

    if size and min_size:
        raise UsageError("--size and --min-size exclude each other.", "Use one of them.")
    is_auto = (size or "").lower() == "auto"
    size_gib = Volume.size_gib if is_auto else gib_in("--size", size)
    size_gib = gib_in("--min-size", min_size) if min_size else size_gib
    grows = None if size_gib is None else is_auto or bool(min_size)
    speed = throughput_in(throughput) if throughput else None
    warehouses = warehouses_of(stack, namespace)
    before = requested_warehouse(warehouses.document(name)).volume
    changed = before
    if size_gib is not None or speed is not None:
        changed = change_volume(warehouses, name, size_gib=size_gib, grows=grows, throughput=speed)
    print_volumes(warehouses, name)
    if changed != before:
        say("New replicas replace those whose volume changes: `byoc service list`.")


def gib_in(option: str, text: str | None) -> int | None:
    if text is None:
        return None
    number = text.strip().lower().removesuffix("gib").removesuffix("gi").strip()
    if not number.isdecimal():
        raise UsageError(f"{option}: {text!r} is not a size.", "Use whole GiB, such as 200.")
    return int(number)


def throughput_in(text: str) -> Throughput:
    word = text.strip().lower().removesuffix("/s").removesuffix("mib").strip()
    try:
        return Throughput(f"{word}MiB" if word.isdecimal() else word)
    except ValueError:
        problem = f"--throughput: {text!r} cannot be chosen."
        raise UsageError(problem, "Use auto, standard, 250, 500 or 1000.") from None


def print_volumes(warehouses: Warehouses, name: str) -> None:
    from clickhouse_byoc.contract.objects import requested_warehouse, service_from
    from clickhouse_byoc.contract.warehouse_spec import Disk
    from clickhouse_byoc.operations.services.services import Services
    from clickhouse_byoc.operations.warehouses.upgrade import read_offer

    warehouse = requested_warehouse(warehouses.document(name))
    wanted, offered = warehouse.volume, read_offer(warehouses.cluster).fast_storage_classes
    size = f"auto, at least {wanted.size_gib} GiB" if wanted.grows else f"{wanted.size_gib} GiB"
    print_line(f"Volumes of {name}: size {size}; throughput {wanted.throughput}.")
    documents = Services(cluster=warehouses.cluster, namespace=warehouses.namespace).documents()
    rows = []
    for service in (each for each in map(service_from, documents) if each.warehouse == name):
        memory_gib = service.size.memory_gib
        mib_s = wanted.fast_mib_s_for(memory_gib, offered)
        has_cache = warehouse.disk is Disk.OBJECT_STORAGE
        cache = f"{wanted.cache_gib_for(memory_gib)} GiB" if has_cache else "none"
        speed = f"{mib_s} MiB/s" if mib_s else wanted.storage_class or "standard"
        rows.append(
            [service.name, f"{memory_gib} GiB", f"{wanted.gib_for(memory_gib)} GiB", cache, speed]
        )
    if rows:
        titles = ("memory", "volume", "cache", "throughput")
        print_table([column("service"), *(column(each, right=True) for each in titles)], rows)
