"""Finds the address of a service, and connects to it."""

from __future__ import annotations

import base64
import ipaddress
import os
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.contract.credentials import OPERATOR_USER, PASSWORD_KEYS, password_in
from clickhouse_byoc.contract.ingress import MARK_HEADER
from clickhouse_byoc.contract.names import REPLICA_LABEL, SERVICE_LABEL
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.sql.forms import login_headers

if TYPE_CHECKING:
    import httpx2

    from clickhouse_byoc.contract.serving_state import ServingState
    from clickhouse_byoc.operations.cluster import Cluster
    from clickhouse_byoc.operations.services.view import ServiceView
    from clickhouse_byoc.operations.sql.tunnel import PodPort

    Reachable = ServiceView | ServingState

HTTP = "http"
HTTP_PORT = 8123

WOKEN_BY_CLIENTS = ("Idle", "Waking")


@dataclass(frozen=True, kw_only=True)
class Target:
    """`base` is a URL. If `through` is set, connections are forwarded to that pod."""

    base: str
    user: str
    password: str
    through: PodPort | None = None
    mark: str = ""
    """By which the query log connects the requests for one translated statement."""

    def headers(self) -> dict[bytes, bytes]:
        return self.login() | ({MARK_HEADER: self.mark.encode()} if self.mark else {})

    def login(self) -> dict[bytes, bytes]:
        return login_headers(os.fsencode(self.user), os.fsencode(self.password))


def find_target(
    cluster: Cluster,
    view: Reachable,
    user: str,
    password: Callable[[], str],
    *,
    direct: bool = False,
    stay: bool,
) -> Target:
    """`stay` selects a single replica, so that new connections reach the same one. The password is
    only asked for if the service can be reached."""
    if not view.ready_replicas and view.phase not in WOKEN_BY_CLIENTS:
        raise not_serving(view)
    name, port = endpoint(view)
    spec = client_service(cluster, name, view.namespace)
    address = str(spec.get("clusterIP", ""))
    through = None
    if not (direct or is_reachable(address)):
        from clickhouse_byoc.operations.sql.tunnel import PodPort

        pod, number = answering_pod(cluster, view, spec, port)
        address = pod["metadata"]["name"]
        through = PodPort(namespace=view.namespace, pod=address, port=number)
    elif stay and is_reachable(address):
        address, port = pod_address(cluster, view, spec, port) or (address, port)
    return Target(
        base=f"http://{address}:{port}/",
        user=user,
        password=password(),
        through=through,
    )


def replica_target(
    cluster: Cluster,
    view: Reachable,
    rid: str,
    user: str,
    password: Callable[[], str],
    *,
    direct: bool = False,
) -> Target:
    """Returns the target for one replica, even if it does not serve."""
    from clickhouse_byoc.operations.cluster import POD

    pods = cluster.list(POD, view.namespace, labels={SERVICE_LABEL: view.name})
    ready = {pod["metadata"]["labels"].get(REPLICA_LABEL): pod for pod in pods if is_ready(pod)}
    if rid not in ready:
        raise OperationError(
            f"{view.name} has no running replica {rid}.", "`byoc replica list` shows the replicas."
        )
    return pod_target(view, ready[rid], user, password(), direct=direct)


def pod_target(
    view: Reachable, pod: Mapping[str, Any], user: str, password: str, *, direct: bool = False
) -> Target:
    from clickhouse_byoc.operations.sql.tunnel import PodPort

    address, through = str(pod["status"].get("podIP", "")), None
    if not (direct or is_reachable(address)):
        address = pod["metadata"]["name"]
        through = PodPort(namespace=view.namespace, pod=address, port=HTTP_PORT)
    base = f"http://{address}:{HTTP_PORT}/"
    return Target(base=base, user=user, password=password, through=through)


def operator_target(cluster: Cluster, view: Reachable) -> Target:
    """Returns one replica, with the product's own user."""
    password = partial(operator_password, cluster, view)
    return find_target(cluster, view, OPERATOR_USER, password, stay=True)


def operator_password(cluster: Cluster, view: Reachable) -> str:
    return kept_password(cluster, view, PASSWORD_KEYS[OPERATOR_USER])


def not_serving(view: Reachable) -> OperationError:
    if view.desired == "Stopped":
        remedy = f"Start it: `byoc service start {view.name}`."
    else:
        remedy = f"`byoc service show {view.name}` shows what it is waiting for."
    return OperationError(f"{view.name} has no ready replica. Its phase is {view.phase}.", remedy)


def endpoint(view: Reachable) -> tuple[str, int]:
    """The name and HTTP port of the Kubernetes Service."""
    for each in view.endpoints:
        if each.name == HTTP:
            return each.host.partition(".")[0], each.port
    return f"{view.warehouse}-{view.name}", HTTP_PORT


def client_service(cluster: Cluster, name: str, namespace: str) -> dict[str, Any]:
    from clickhouse_byoc.operations.cluster import CLIENT_SERVICE

    return dict(cluster.get(CLIENT_SERVICE, name, namespace)["spec"])


def answering_pod(
    cluster: Cluster, view: Reachable, spec: Mapping[str, Any], port: int
) -> tuple[dict[str, Any], int]:
    """A pod behind the Kubernetes Service and its port: a replica, or the activator, which wakes
    the service."""
    from clickhouse_byoc.operations.cluster import POD

    [target] = [entry["targetPort"] for entry in spec["ports"] if entry["port"] == port]
    selector = spec.get("selector")
    for pod in cluster.list(POD, view.namespace, labels=selector) if selector else ():
        number = port_number(pod, target)
        if number is not None and is_ready(pod):
            return pod, number
    raise not_serving(view)


def pod_address(
    cluster: Cluster, view: Reachable, spec: Mapping[str, Any], port: int
) -> tuple[str, int] | None:
    """Returns None if pods cannot be read; the call then depends on a single connection."""
    try:
        pod, number = answering_pod(cluster, view, spec, port)
    except OperationError:  # the Kubernetes Service leads to a replica too
        return None
    address = str(pod["status"].get("podIP", ""))
    return (address, number) if is_reachable(address) else None


def port_number(pod: Mapping[str, Any], target: int | str) -> int | None:
    if isinstance(target, int):
        return target
    ports = [port for each in pod["spec"]["containers"] for port in each.get("ports") or ()]
    return next((port["containerPort"] for port in ports if port.get("name") == target), None)


def is_ready(pod: Mapping[str, Any]) -> bool:
    conditions = (pod.get("status") or {}).get("conditions") or ()
    return any(each["type"] == "Ready" and each["status"] == "True" for each in conditions)


def is_reachable(address: str) -> bool:
    """Accepts only this machine. A private address may belong to another host, which must not
    receive the password. That also holds in a pod, which can be in any cluster.
    """
    try:
        return ipaddress.ip_address(address).is_loopback
    except ValueError:
        return False


def kept_password(cluster: Cluster, view: Reachable, key: str) -> str:
    from clickhouse_byoc.operations.cluster import SECRET, WAREHOUSE

    name = credentials_secret(cluster.get(WAREHOUSE, view.warehouse, view.namespace))
    secret = cluster.get(SECRET, name, view.namespace)
    held = (secret.get("data") or {}).get(key)
    if held is None:
        raise OperationError(
            f"Secret {name} has no key {key}.",
            "The controller adds it when it creates the warehouse: `byoc warehouse show"
            f" {view.warehouse}`.",
        )
    found = password_in({key: base64.b64decode(held).decode()}, key)
    if not found:
        raise OperationError(
            f"Secret {name} only has a hash of the password.",
            "Use the matching password, or set a new one.",
        )
    return found


def credentials_secret(warehouse: Mapping[str, Any]) -> str:
    if reported := (warehouse.get("status") or {}).get("credentialsSecret"):
        return str(reported)
    from clickhouse_byoc.contract.objects import requested_warehouse  # slow to import

    return requested_warehouse(warehouse).secret_name


def client_for(cluster: Cluster, target: Target) -> httpx2.Client:
    import httpx2

    from clickhouse_byoc.operations.sql.tunnel import client_through, without_authorities

    if target.through is not None:
        return client_through(cluster.http, target.through)
    return httpx2.Client(
        timeout=httpx2.Timeout(10, read=None), trust_env=False, verify=without_authorities()
    )
