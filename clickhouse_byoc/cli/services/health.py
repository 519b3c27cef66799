"""`byoc service health`: the latest figures of a service."""

from __future__ import annotations

from itertools import groupby
from typing import TYPE_CHECKING

from clickhouse_byoc.cli.options import JsonOption, NameArgument, NamespaceOption
from clickhouse_byoc.cli.output import column, heading, print_json, print_table
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.operations.units import amount

if TYPE_CHECKING:
    from clickhouse_byoc.operations.services.health import PanelReading

NOT_KNOWN = "-"


def health(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show whether a service is healthy, why it is slow, what it costs and what changed."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.metrics import connect_prometheus
    from clickhouse_byoc.operations.services.health import service_health
    from clickhouse_byoc.operations.storage_type import storage_type_in

    services = services_of(stack, namespace)
    view = services.get(name)
    prometheus, storage = connect_prometheus(services.cluster), storage_type_in(services.cluster)
    readings = service_health(prometheus, view.warehouse, view.name, storage)
    if as_json:
        print_json(readings)
        return
    for topic, each in groupby(readings, key=lambda reading: reading.topic):
        heading(topic)
        print_table([column("figure"), column("now"), column("")], [row(one) for one in each])


def row(reading: PanelReading) -> tuple[str, str, str]:
    names = dict.fromkeys(figure.name for figure in reading.figures)
    parts = [part(name, reading) for name in names]
    return (
        reading.title,
        ", ".join(parts) or NOT_KNOWN,
        "needs attention" if reading.needs_attention else "",
    )


def part(name: str, reading: PanelReading) -> str:
    """Formats one value, or the range of the values across replicas."""
    values = sorted(figure.value for figure in reading.figures if figure.name == name)
    least, most = (amount(value, reading.unit) for value in (values[0], values[-1]))
    return f"{name} {least}" if least == most else f"{name} {least} to {most}"
