"""`byoc service mysql`: turn the MySQL interface on or off."""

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
from clickhouse_byoc.cli.output import say
from clickhouse_byoc.cli.services.lifecycle import finish
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.mysql import mysql_user
from clickhouse_byoc.contract.names import NAMESPACE


class Switch(StrEnum):
    ON = "on"
    OFF = "off"


def mysql(
    name: NameArgument,
    switch: Annotated[Switch, typer.Argument(metavar="on|off", show_default=False)],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    as_json: JsonOption = False,
) -> None:
    """Accept MySQL clients on port 3306, with TLS."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_settled

    services = services_of(stack, namespace)
    services.switch_mysql(name, on=switch is Switch.ON)
    finish(services, name, is_settled if wait else None, timeout, as_json=as_json)
    if switch is Switch.ON:
        say(f"MySQL clients log in as {mysql_user(name)}, with the password of default.")
