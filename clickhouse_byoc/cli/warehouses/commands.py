"""`byoc warehouse`: list, show and events; the other subcommands have their own modules."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.options import JsonOption, NamespaceOption, WarehouseArgument
from clickhouse_byoc.cli.output import age, heading, print_facts, print_json, print_line, say
from clickhouse_byoc.cli.server_config import config_command
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.cli.warehouses import bucket_role, create_delete
from clickhouse_byoc.cli.warehouses import credentials as warehouse_credentials
from clickhouse_byoc.cli.warehouses import declared as warehouse_declared
from clickhouse_byoc.cli.warehouses import importing as warehouse_importing
from clickhouse_byoc.cli.warehouses import keys as warehouse_keys
from clickhouse_byoc.cli.warehouses import loss as warehouse_loss
from clickhouse_byoc.cli.warehouses import members as warehouse_members
from clickhouse_byoc.cli.warehouses import password as warehouse_password
from clickhouse_byoc.cli.warehouses import recovery as warehouse_recovery
from clickhouse_byoc.cli.warehouses import seeding as warehouse_seeding
from clickhouse_byoc.cli.warehouses import storage as warehouse_storage
from clickhouse_byoc.cli.warehouses import system_tables as warehouse_system_tables
from clickhouse_byoc.cli.warehouses import tuning as warehouse_tuning
from clickhouse_byoc.cli.warehouses import upgrading as warehouse_upgrading
from clickhouse_byoc.cli.warehouses.consolidation import consolidate
from clickhouse_byoc.contract.documents import UNKNOWN
from clickhouse_byoc.contract.names import NAMESPACE

if TYPE_CHECKING:
    from clickhouse_byoc.contract.documents import Document
    from clickhouse_byoc.operations.services.view import ServiceView
    from clickhouse_byoc.operations.warehouses.view import WarehouseView

app = typer.Typer(
    name="warehouse",
    help="Manage warehouses: create, upgrade, rename, delete, rotate keys and passwords.",
    no_args_is_help=True,
    add_completion=False,
    rich_markup_mode=None,
)


@app.command("list")
def list_warehouses(
    stack: StackOption = None, namespace: NamespaceOption = NAMESPACE, as_json: JsonOption = False
) -> None:
    """List the warehouses of the deployment."""
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.cli.services.tables import print_warehouses

    warehouses = warehouses_of(stack, namespace).all()
    if as_json:
        print_json(warehouses)
    elif warehouses:
        print_warehouses(warehouses)
    else:
        say(f"No warehouses in {namespace}. Create one with `byoc warehouse create NAME`.")


@app.command()
def show(
    name: WarehouseArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show a warehouse with its services."""
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.operations.services.services import Services

    warehouses = warehouses_of(stack, namespace)
    view = warehouses.get(name)
    everyone = Services(cluster=warehouses.cluster, namespace=namespace).all()
    services = [each for each in everyone if each.warehouse == name]
    if as_json:
        print_json({"warehouse": view, "services": services})
    else:
        print_warehouse(view, services)


@app.command()
def rename(
    name: WarehouseArgument,
    display_name: Annotated[str, typer.Argument(metavar="NAME", help="The display name.")],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Set a warehouse's display name. Its name in commands does not change."""
    from clickhouse_byoc.cli.connection import warehouses_of

    view = warehouses_of(stack, namespace).rename(name, display_name)
    if as_json:
        print_json(view)
    else:
        print_line(f"Warehouse {name} is now called {display_name}. Commands still take {name}.")


def print_warehouse(view: WarehouseView, services: list[ServiceView]) -> None:
    from clickhouse_byoc.cli.services.tables import print_conditions, print_services

    print_facts(
        {
            "warehouse": view.name,
            "display name": view.display_name,
            "phase": view.phase,
            "version": view.version,
            "storage": f"{view.profile} on {view.disk}",
            "encrypted": view.encryption,
            **({"one copy for all": "yes"} if view.shared_bytes else {}),
            "production grade": answer(view.production),
            "keeper": f"{view.keeper} members ready",
            "seeding": "on" if view.seeding else "off",
            "copies of the data": f"{view.copies:.2f}" if view.copies else "not measured",
            "packed parts": "on" if view.packed_parts else "off",
            "on deletion": f"{view.data_retention} the data",
            "passwords": f"Secret {view.namespace}/{view.credentials_secret}",
            "age": age(view.created_at),
        }
    )
    heading("Keeper")
    warehouse_members.print_members(view.members)
    if (recovery := view.recovery) is not None:
        heading("Recovery of Keeper")
        print_line(f"{recovery.phase}, started {age(recovery.started_at)} ago")
        for line in filter(None, (recovery.message, *recovery.notes)):
            print_line(f"- {line}")
    heading("Services")
    if services:
        print_services(services)
    else:
        print_line("none")
    heading("Conditions")
    print_conditions(view.conditions)


def answer(known: bool | None) -> str:
    return UNKNOWN if known is None else ("yes" if known else "no")


@app.command()
def events(
    name: WarehouseArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """List the events of a warehouse and its Keeper."""
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.cli.event_table import print_events
    from clickhouse_byoc.operations.cluster import EVENT

    warehouses = warehouses_of(stack, namespace)
    warehouses.get(name)
    found = [each for each in warehouses.cluster.list(EVENT, namespace) if is_about(each, name)]
    print_events(found, of=name, as_json=as_json)


def is_about(event: Document, warehouse: str) -> bool:
    about = event["involvedObject"]
    name = str(about.get("name", ""))
    if about.get("kind") == "Warehouse":
        return name == warehouse
    return name == f"{warehouse}-keeper" or name.startswith(f"{warehouse}-keeper-")


app.command()(create_delete.create)
app.command("import")(warehouse_importing.import_database)
app.command()(warehouse_declared.export)
app.command()(warehouse_declared.reapply)
app.command()(warehouse_upgrading.upgrade)
app.command("scale-keeper")(warehouse_members.scale_keeper)
app.command("recover-keeper")(warehouse_recovery.recover_keeper)
app.command("reset-credentials")(warehouse_credentials.reset_credentials)
app.command("rotate-key")(warehouse_keys.rotate_key)
app.command("rotate-password")(warehouse_password.rotate_password)
app.command()(warehouse_storage.storage)
app.command()(warehouse_storage.garbage)
app.command()(consolidate)
app.command("undo-sweep")(warehouse_storage.undo_sweep)
app.command("restore-parts")(warehouse_loss.restore_parts)
app.command("acknowledge-loss")(warehouse_loss.acknowledge_loss)
app.command()(create_delete.delete)
app.command()(config_command("warehouse"))
app.command()(warehouse_seeding.seeding)
app.command("pack-parts")(warehouse_tuning.pack_parts)
app.command()(warehouse_tuning.volume)
app.command("bucket-role")(bucket_role.bucket_role)
app.command("system-tables")(warehouse_system_tables.system_tables)
