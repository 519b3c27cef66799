"""`byoc service list | show`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from clickhouse_byoc.cli.options import JsonOption, NameArgument, NamespaceOption
from clickhouse_byoc.cli.output import (
    age,
    heading,
    pluralize,
    print_facts,
    print_json,
    print_line,
    say,
)
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.documents import UNKNOWN
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.routing import ROUTING_MEANINGS

if TYPE_CHECKING:
    from clickhouse_byoc.operations.services.view import ServiceView

ADDRESS_ADVICE = """\
applications: ingress-https or ingress-migrations, which translate DDL
bulk data: ingress-native-tls, where statements run as typed"""


def list_services(
    stack: StackOption = None, namespace: NamespaceOption = NAMESPACE, as_json: JsonOption = False
) -> None:
    """List the services of all warehouses."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.cli.services.tables import print_services

    services = services_of(stack, namespace).all()
    if as_json:
        print_json(services)
    elif services:
        print_services(services)
    else:
        say(
            f"No services in {namespace}. Create one with `byoc service create NAME --warehouse W`."
        )


def show(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show a service with its replicas and conditions."""
    from clickhouse_byoc.cli.connection import services_of

    view = services_of(stack, namespace).get(name)
    if as_json:
        print_json(view)
    else:
        print_service(view)


def print_service(view: ServiceView) -> None:
    from clickhouse_byoc.cli.services.tables import print_conditions, print_replicas
    from clickhouse_byoc.contract.timestamps import format_timestamp
    from clickhouse_byoc.operations.services.copy_progress import describe_copy

    smallest, largest = view.memory_gib
    has_ingress = any(each.name == "ingress-migrations" for each in view.endpoints)
    facts = {
        "service": view.name,
        "display name": view.display_name,
        "warehouse": view.warehouse,
        "role": f"{view.role}, {view.access}",
        "desired": f"{view.desired}, {pluralize(view.wanted_replicas, 'replica')} of {view.size}",
        "phase": view.phase,
        "ready": view.ready,
        "scaling": f"{smallest} to {largest} GiB",
        "version": view.version,
        **({"own merges": "on"} if view.own_merges else {}),
        "routing": f"{view.routing}: {ROUTING_MEANINGS[view.routing]}",
        **({"allow-list": ", ".join(view.allowed_cidrs)} if view.allowed_cidrs else {}),
        "endpoints": "\n".join(map(str, view.endpoints)) or UNKNOWN,
        **({"which to use": ADDRESS_ADVICE} if has_ingress else {}),
        "age": age(view.created_at),
    }
    if view.operation:
        operation = view.operation
        facts["last change"] = f"{operation.state}: {operation.message or operation.reason}"
        if operation.state == "Failed" and operation.retry_at:
            facts["next attempt"] = format_timestamp(operation.retry_at)
    if pending := view.condition("UpToDate"):
        facts["pending"] = pending.message
    if view.copies:
        facts["copied"] = "\n".join(
            f"{each.rid}: {describe_copy(each.copy)}" for each in view.replicas if each.copy
        )
    print_facts(facts)
    heading("Replicas")
    if view.replicas:
        print_replicas([(view.name, each) for each in view.replicas])
    else:
        print_line("none")
    heading("Conditions")
    print_conditions(view.conditions)
