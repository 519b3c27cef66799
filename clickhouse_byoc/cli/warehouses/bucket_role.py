"""`byoc warehouse bucket-role`: the role with which a warehouse uses your buckets."""

from __future__ import annotations

from typing import Annotated

import typer

from clickhouse_byoc.cli.options import JsonOption, NamespaceOption, WarehouseArgument
from clickhouse_byoc.cli.output import print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE


def bucket_role(
    name: WarehouseArgument,
    buckets: Annotated[
        list[str], typer.Argument(metavar="BUCKET[/FOLDER]...", help="What the role may read.")
    ],
    write: Annotated[
        bool, typer.Option("--write", help="Also allow writing and overwriting files.")
    ] = False,
    kms_key: Annotated[
        list[str] | None,
        typer.Option(metavar="ARN", help="KMS key that encrypts the files. Can be repeated."),
    ] = None,
    account: Annotated[
        str | None,
        typer.Option(metavar="ID", help="Account of the role; the deployment's by default."),
    ] = None,
    role_name: Annotated[
        str | None,
        typer.Option(metavar="NAME", help="End of the role's name, for a second role."),
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Print the commands that create an IAM role for your S3 buckets. Changes nothing."""
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.contract.objects import requested_warehouse
    from clickhouse_byoc.contract.separation import is_from_pool
    from clickhouse_byoc.operations.warehouses.bucket_role import describe_bucket_role
    from clickhouse_byoc.operations.warehouses.role_request import Folder, RoleRequest

    request = RoleRequest(
        folders=tuple(map(Folder.parse, dict.fromkeys(buckets))),
        write=write,
        keys=tuple(kms_key or ()),
        account=account,
        name=role_name,
    )
    warehouses = warehouses_of(stack, namespace)
    role = describe_bucket_role(warehouses, name, request)
    if as_json:
        print_json(role)
        return
    print_line("\n".join(role.commands))
    say(f"Run these commands in the account of {role.arn}. Then try the role in {name}:")
    say(f"  {role.query}")
    if not is_from_pool(requested_warehouse(warehouses.document(name)).service_account):
        say(
            f"Warehouse {name} has the shared identity. SQL on any warehouse can assume the role if"
            " it has this external ID."
        )
