"""`byoc warehouse rotate-password`: change the password of the user `default` without downtime."""

from __future__ import annotations

import secrets
import sys
import time
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import NamespaceOption, TimeoutOption, WarehouseArgument
from clickhouse_byoc.cli.output import pluralize, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.limits import MAX_OLD_PASSWORD_MINUTES
from clickhouse_byoc.contract.names import NAMESPACE, SERVING_LABEL, WAREHOUSE_LABEL

if TYPE_CHECKING:
    from clickhouse_byoc.contract.documents import Document
    from clickhouse_byoc.operations.cluster import Cluster

POLL_INTERVAL_S = 0.5
ACCEPT_TIMEOUT_MINUTES = 5


def rotate_password(
    name: WarehouseArgument,
    stdin: Annotated[
        bool, typer.Option("--stdin", help="Read the new password from stdin.")
    ] = False,
    old_valid_for: Annotated[
        int,
        typer.Option(
            metavar="MINUTES",
            help="How long the old password stays valid; 0 revokes it at once.",
            min=0,
            max=MAX_OLD_PASSWORD_MINUTES,
        ),
    ] = 60,
    show: Annotated[bool, typer.Option("--show", help="Print the new password.")] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    timeout: TimeoutOption = ACCEPT_TIMEOUT_MINUTES,
) -> None:
    """Change the password of the user `default` and wait until all replicas accept it."""
    from clickhouse_byoc.cli.connection import warehouses_of

    password = sys.stdin.readline().rstrip("\r\n") if stdin else secrets.token_urlsafe(24)
    warehouses = warehouses_of(stack, namespace)
    secret = warehouses.change_password(name, password, timedelta(minutes=old_valid_for))
    limit = timedelta(minutes=timeout)
    count = wait_until_accepted(warehouses.cluster, name, namespace, password, limit)
    if show:
        print_line(password)
    accepted = f"{pluralize(count, 'replica')} accept it"
    say(f"The new password is in Secret {namespace}/{secret}; {accepted}.")
    say(validity(old_valid_for))


def validity(minutes: int) -> str:
    if not minutes:
        return "The old password is no longer valid."
    until = datetime.now().astimezone() + timedelta(minutes=minutes)
    return (
        f"The old password is valid until {until:%Y-%m-%d %H:%M}."
        " Servers older than 26.4 accept only the new one."
    )


def wait_until_accepted(
    cluster: Cluster, warehouse: str, namespace: str, password: str, timeout: timedelta
) -> int:
    """Checks every replica that serves clients. Sleeping ones read the password when they wake."""
    from clickhouse_byoc.operations.cluster import POD

    labels = {WAREHOUSE_LABEL: warehouse, SERVING_LABEL: "true"}
    started_s = time.monotonic()
    while True:
        pods = cluster.list(POD, namespace, labels=labels)
        refusing = [pod["metadata"]["name"] for pod in pods if not accepts(cluster, pod, password)]
        if not refusing:
            return len(pods)
        if time.monotonic() - started_s > timeout.total_seconds():
            raise CliError(
                f"The password was changed, but {', '.join(refusing)} did not accept it in time.",
                f"`byoc warehouse events {warehouse}` shows why.",
            )
        time.sleep(POLL_INTERVAL_S)


def accepts(cluster: Cluster, pod: Document, password: str) -> bool:
    import httpx2

    from clickhouse_byoc.operations.sql.target import HTTP_PORT, Target, client_for, is_reachable
    from clickhouse_byoc.operations.sql.tunnel import PodPort

    meta, address = pod["metadata"], str((pod.get("status") or {}).get("podIP", ""))
    direct = is_reachable(address)
    way = PodPort(namespace=meta["namespace"], pod=meta["name"], port=HTTP_PORT)
    target = Target(
        base=f"http://{address if direct else meta['name']}:{HTTP_PORT}/",
        user="default",
        password=password,
        through=None if direct else way,
    )
    try:
        with client_for(cluster, target) as client:
            answer = client.get(
                target.base, params={"query": "SELECT 1"}, headers=target.headers(), timeout=10
            )
    except httpx2.HTTPError, CliError:  # the caller keeps waiting
        return False
    return answer.is_success
