"""`byoc service settings`: ClickHouse settings for the queries of a service."""

from __future__ import annotations

from typing import Annotated

import typer

from clickhouse_byoc.cli.errors import UsageError
from clickhouse_byoc.cli.options import JsonOption, NameArgument, NamespaceOption
from clickhouse_byoc.cli.output import print_facts, print_json, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE


def settings(
    name: NameArgument,
    changes: Annotated[
        list[str] | None, typer.Argument(metavar="[SETTING=VALUE]...", show_default=False)
    ] = None,
    reset: Annotated[
        list[str] | None, typer.Option(metavar="SETTING", help="Use its default again.")
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show or change the settings of queries. Changes apply in two minutes, without a restart."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.contract.objects import service_from
    from clickhouse_byoc.contract.query_settings import checked_settings, known_setting

    asked = {}
    for change in changes or ():
        setting, sign, value = (each.strip() for each in change.partition("="))
        if not sign:
            raise UsageError(f"{change!r} has no value.", "Write SETTING=VALUE, without spaces.")
        asked[setting] = value
    values = checked_settings(asked)
    patch = {**{known_setting(each).name: None for each in reset or ()}, **values}
    services = services_of(stack, namespace)
    if patch:
        services.change(name, {"spec": {"settings": patch}})
        say("The replicas apply the change within two minutes, to new sessions.")
    for setting, chosen in values.items():
        if (known := known_setting(setting)).warning and chosen != known.default:
            say(f"{setting}: {known.warning}")
    own = dict(service_from(services.document(name)).settings)
    if as_json:
        print_json(own)
    elif own:
        print_facts({k: str(int(v) if isinstance(v, bool) else v) for k, v in own.items()})
    else:
        say(f"{name} has the default settings.")
