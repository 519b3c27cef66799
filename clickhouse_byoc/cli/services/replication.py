"""`byoc service zone-safe-inserts` and `own-merges`: how replicas get their parts."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import typer

from clickhouse_byoc.cli.options import (
    CopyTimeoutOption,
    JsonOption,
    NameArgument,
    NamespaceOption,
    WaitOption,
)
from clickhouse_byoc.cli.services.lifecycle import finish
from clickhouse_byoc.cli.services.mysql import Switch
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE


class ZoneSafety(StrEnum):
    ON = "on"
    OFF = "off"
    DEFAULT = "default"


def zone_safe_inserts(
    name: NameArgument,
    switch: Annotated[ZoneSafety, typer.Argument(metavar="on|off|default", show_default=False)],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    as_json: JsonOption = False,
) -> None:
    """By default an insert waits for a second replica. `on` also requires a zone for each."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_settled

    services = services_of(stack, namespace)
    on = None if switch is ZoneSafety.DEFAULT else switch is ZoneSafety.ON
    services.switch_zone_safe_inserts(name, on=on)
    finish(services, name, is_settled if wait else None, timeout, as_json=as_json)


def own_merges(
    name: NameArgument,
    switch: Annotated[Switch, typer.Argument(metavar="on|off", show_default=False)],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    as_json: JsonOption = False,
) -> None:
    """Let a read-only service merge parts instead of fetching them. This replaces its replicas."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_settled

    services = services_of(stack, namespace)
    services.switch_own_merges(name, on=switch is Switch.ON)
    finish(services, name, is_settled if wait else None, timeout, as_json=as_json)
