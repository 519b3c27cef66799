"""`byoc user`: the database users of a warehouse."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.completion import complete_service
from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.cli.options import JsonOption, NamespaceOption
from clickhouse_byoc.cli.output import column, json_value, print_json, print_line, print_table, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.declared.lines import REAPPLY
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.users import UserAccess

if TYPE_CHECKING:
    from clickhouse_byoc.operations.services.users import Users
    from clickhouse_byoc.warehouses.server.user_listing import DatabaseUser

ServiceArgument = Annotated[
    str,
    typer.Argument(
        metavar="SERVICE",
        autocompletion=complete_service,
        help="Any service of the warehouse: they share users.",
    ),
]
UserArgument = Annotated[str, typer.Argument(metavar="USER", help="Name of the user.")]

app = typer.Typer(
    name="user",
    help="Manage database users: list, create, password, rotate-password, drop.",
    no_args_is_help=True,
    add_completion=False,
    rich_markup_mode=None,
)


@app.command("list")
def list_users(
    service: ServiceArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """List the database users, including those made with SQL."""
    found = users_of(service, stack, namespace).all()
    if as_json:
        print_json(found)
        return
    rows = [
        (each.name, each.access, describe_databases(each), ", ".join(each.roles)) for each in found
    ]
    print_table([column(title) for title in ("user", "access", "databases", "roles")], rows)


@app.command()
def create(
    service: ServiceArgument,
    name: UserArgument,
    access: Annotated[
        UserAccess,
        typer.Option(
            metavar="|".join(UserAccess),
            help="read-write changes rows, and schema also defines tables.",
        ),
    ] = UserAccess.READ_ONLY,
    databases: Annotated[
        list[str] | None,
        typer.Option(
            "--database", metavar="NAME", help="Only this database. Can be repeated. Default: all."
        ),
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Create a user, and print its password once."""
    user, password = users_of(service, stack, namespace).create(name, access, databases or ())
    say(f"Created {user.name}, with {user.access} access to {describe_databases(user)}.")
    if databases and access in (UserAccess.SCHEMA, UserAccess.ADMIN):
        say("Who defines tables can reach beyond these databases: docs/users.md#defining-tables")
    print_password(user, password, as_json=as_json)


@app.command("password")
def show_password(
    service: ServiceArgument,
    name: UserArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Print the password of a user that the code declares."""
    print_line(users_of(service, stack, namespace).stored_password(name))


@app.command()
def rotate_password(
    service: ServiceArgument,
    name: UserArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Give a user a new password, and print it once. The old one ends at once."""
    user, password = users_of(service, stack, namespace).rotate_password(name)
    print_password(user, password, as_json=as_json)


@app.command()
def drop(
    service: ServiceArgument,
    name: UserArgument,
    yes: YesOption = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Drop a user. Its tables stay."""
    from clickhouse_byoc.cli.confirmation import confirm, require_terminal

    if not yes:
        require_terminal("byoc user drop")
        confirm(f"Drop the user {name}? Its clients can no longer log in.")
    users = users_of(service, stack, namespace)
    declared = dict(users.find_secret(name)[0].users)
    dropped = users.drop(name).name
    print_line(f"{dropped} was dropped.")
    if dropped in declared:
        say(f"The code declares this user. `{REAPPLY}` or an edit of its access creates it again.")


def users_of(service: str, stack: str | None, namespace: str) -> Users:
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.users import Users

    services = services_of(stack, namespace)
    return Users(cluster=services.cluster, view=services.get(service))


def describe_databases(user: DatabaseUser) -> str:
    return ", ".join(user.databases) or ("" if user.access == "custom" else "all databases")


def print_password(user: DatabaseUser, password: str, *, as_json: bool) -> None:
    """Without --json, stdout has only the password, so that a script can store it."""
    say(f"The password of {user.name} is shown only once:")
    if as_json:
        print_json(json_value(user) | {"password": password})
    else:
        print_line(password)
