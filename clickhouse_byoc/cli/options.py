"""Arguments and options shared by the warehouse, service and replica commands."""

from __future__ import annotations

from typing import Annotated

import typer

from clickhouse_byoc.cli.amounts import memory_gib, replica_count
from clickhouse_byoc.cli.completion import complete_service, complete_warehouse
from clickhouse_byoc.contract.limits import MAX_MEMORY_GIB, MIN_MEMORY_GIB, UNIT_GIB

NameArgument = Annotated[
    str,
    typer.Argument(metavar="SERVICE", autocompletion=complete_service, help="Name of the service."),
]
WarehouseArgument = Annotated[
    str,
    typer.Argument(
        metavar="WAREHOUSE", autocompletion=complete_warehouse, help="Name of the warehouse."
    ),
]
NamespaceOption = Annotated[
    str, typer.Option("--namespace", "-n", metavar="NAME", help="Namespace of the warehouses.")
]
JsonOption = Annotated[bool, typer.Option("--json", help="Print JSON.")]
WaitOption = Annotated[
    bool, typer.Option("--wait/--no-wait", help="Wait until the change is complete.")
]
TimeoutOption = Annotated[
    int, typer.Option("--timeout", metavar="MINUTES", help="Maximum time to wait.", min=1)
]
CopyTimeoutOption = Annotated[
    int | None,
    typer.Option(
        "--timeout",
        metavar="MINUTES",
        help="Maximum time to wait. Default: as long as data is being copied, and 30 minutes more.",
        min=1,
        show_default=False,
    ),
]
DryRunOption = Annotated[
    bool,
    typer.Option("--dry-run", help="Only print the hourly cost and the estimated duration."),
]
ReplicasOption = Annotated[
    int | None,
    typer.Option(
        metavar="COUNT", parser=replica_count, help="Number of replicas.", show_default=False
    ),
]
MemoryOption = Annotated[
    int | None,
    typer.Option(
        metavar="GIB",
        parser=memory_gib,
        help=f"Memory per replica: a multiple of {UNIT_GIB} from {MIN_MEMORY_GIB} to"
        f" {MAX_MEMORY_GIB}.",
        show_default=False,
    ),
]
MinMemoryOption = Annotated[
    int | None,
    typer.Option(
        metavar="GIB", parser=memory_gib, help="Minimum memory per replica.", show_default=False
    ),
]
MaxMemoryOption = Annotated[
    int | None,
    typer.Option(
        metavar="GIB", parser=memory_gib, help="Maximum memory per replica.", show_default=False
    ),
]
TIMEOUT_MINUTES = 30

LastBackupOption = Annotated[
    bool,
    typer.Option(
        "--last-backup/--no-last-backup",
        help="Back up a primary whose data is to be kept before it is deleted.",
    ),
]
