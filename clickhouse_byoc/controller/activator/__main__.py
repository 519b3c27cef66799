"""`python -m control.controller.activator`: hold clients of sleeping services and wake the
services."""

import argparse
import asyncio
import contextlib
import ipaddress
import os
import resource
import signal

import structlog
from lightkube import AsyncClient, KubeConfig
from prometheus_client import CollectorRegistry

from clickhouse_byoc.common.health_server import serve
from clickhouse_byoc.common.logs import configure_logs
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.controller.activator.connection import ConnectionHandler
from clickhouse_byoc.controller.activator.directory import Directory
from clickhouse_byoc.controller.activator.kubernetes import Kubernetes
from clickhouse_byoc.controller.activator.limits import Limits
from clickhouse_byoc.controller.activator.listeners import Listeners
from clickhouse_byoc.controller.activator.metrics import Metrics
from clickhouse_byoc.controller.activator.target import Network
from clickhouse_byoc.controller.activator.waker import Waker

log = structlog.get_logger("activator")


def main() -> None:
    asked = parse_arguments()
    configure_logs(level=asked.log_level)
    raise_file_limit()
    asyncio.run(run(asked))


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m control.controller.activator")
    parser.add_argument("--namespace", default=NAMESPACE)
    parser.add_argument("--ingress-namespace", default=os.environ.get("INGRESS_NAMESPACE", ""))
    parser.add_argument("--address", default=os.environ.get("POD_IP", "127.0.0.1"))
    parser.add_argument("--health-port", type=int, default=8080)
    parser.add_argument("--metrics-port", type=int, default=9100)
    parser.add_argument(
        "--balancer",
        action="append",
        default=[],
        type=ipaddress.ip_network,
        metavar="CIDR",
        help="network whose connections start with a PROXY protocol header; repeatable",
    )
    parser.add_argument("--log-level", default="INFO")
    return parser.parse_args()


async def run(args: argparse.Namespace) -> None:
    registry = CollectorRegistry()
    client = AsyncClient(config=KubeConfig.from_env(), field_manager="clickhouse-byoc-activator")
    kubernetes = Kubernetes(client, args.namespace, args.ingress_namespace)
    directory = Directory()
    handler = connection_handler(kubernetes, directory, registry, tuple(args.balancer))
    listeners = Listeners(args.address, handler)
    directory.ports_changed = listeners.follow
    ports = (args.health_port, args.metrics_port)
    serve(args.address, ports, registry, lambda: readiness_problem(directory))
    following = asyncio.create_task(kubernetes.follow(directory))
    await wait_for_stop(following)
    await close_connections(listeners, handler)
    following.cancel()
    with contextlib.suppress(asyncio.CancelledError):
        await following
    await client.close()


def connection_handler(
    kubernetes: Kubernetes,
    directory: Directory,
    registry: CollectorRegistry,
    balancers: tuple[Network, ...],
) -> ConnectionHandler:
    metrics = Metrics(registry)
    waker = Waker(kubernetes.wake, directory, metrics)
    return ConnectionHandler(directory, waker, metrics, limits=Limits(), balancers=balancers)


def readiness_problem(directory: Directory) -> str | None:
    if not directory.synced:
        return "the list of services has not been loaded yet"
    return (
        None if directory.ingress is not None else "the ingress addresses have not been loaded yet"
    )


async def wait_for_stop(following: asyncio.Task[None]) -> None:
    """If a background task ends, the program exits, so that the failure is visible and it is
    restarted."""
    stop = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stop.set)
    stopping = asyncio.create_task(stop.wait())
    await asyncio.wait({stopping, following}, return_when=asyncio.FIRST_COMPLETED)
    if following.done():
        following.result()


async def close_connections(listeners: Listeners, handler: ConnectionHandler) -> None:
    """Close held connections at once, so that clients reconnect. Forwarded connections may
    finish."""
    listeners.close()
    for task in list(listeners.tasks):
        task.cancel()
    await asyncio.gather(*listeners.tasks, return_exceptions=True)
    log.info("stopping", passing=len(handler.splices))
    deadline = asyncio.get_running_loop().time() + handler.limits.shutdown_grace.total_seconds()
    while handler.splices and asyncio.get_running_loop().time() < deadline:
        await asyncio.sleep(0.1)
    for splice in list(handler.splices):
        splice.close()


def raise_file_limit() -> None:
    """Each forwarded connection uses six file descriptors."""
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))


if __name__ == "__main__":
    main()
