"""The control plane in a network of its own, which the nodes join: a router, the API server, and
relays to and from the machine's loopback addresses."""

from __future__ import annotations

import argparse
import asyncio
import logging
import signal
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from clickhouse_byoc.local.genuine_node.namespaces import Network
from clickhouse_byoc.local.genuine_node.plan import API_SERVER, AWS, NODE_PREFIX
from clickhouse_byoc.local.genuine_node.relay import End, Relay
from clickhouse_byoc.local.genuine_node.upkeep import maintain_cluster
from clickhouse_byoc.local.kubelet.runtime.images import ImageMap

BRIDGE = "nodes"


def main(words: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="clickhouse_byoc.local.genuine_node.control_plane")
    relay_help = "LISTEN=TARGET, each an address with its port"
    parser.add_argument("--inwards", action="append", default=[], help=relay_help)
    parser.add_argument("--outwards", action="append", default=[], help=relay_help)
    parser.add_argument("--within", action="append", default=[], help=relay_help)
    parser.add_argument("--kubeconfig", type=Path, required=True, help="of an administrator")
    parser.add_argument("--volumes", type=Path, required=True, help="folder of all volumes")
    parser.add_argument("--images", type=Path, required=True, help="the image map")
    split = words.index("--")
    arguments = parser.parse_args(words[:split])
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    return asyncio.run(run(arguments, words[split + 1 :]))


async def run(arguments: argparse.Namespace, program: Sequence[str]) -> int:
    machine = Network.current()
    cluster = Network.enter_new()
    create_network()
    relays = [relay(words, machine, cluster) for words in arguments.inwards]
    relays += [relay(words, cluster, machine) for words in arguments.outwards]
    relays += [relay(words, cluster, cluster) for words in arguments.within]
    servers = [await each.listen() for each in relays]
    process = await asyncio.create_subprocess_exec(*with_parent_death_signal(program))
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, process.terminate)
    images = ImageMap(arguments.images, machine.start)  # only the machine reaches the internet
    upkeep = asyncio.create_task(maintain_cluster(arguments.kubeconfig, arguments.volumes, images))
    status = await process.wait()
    upkeep.cancel()
    for server in servers:
        server.close()
    return status


def relay(words: str, listens: Network, answers: Network) -> Relay:
    at, to = (word.rsplit(":", 1) for word in words.split("=", 1))
    return Relay(
        at=End(network=listens, address=at[0], port=int(at[1])),
        to=End(network=answers, address=to[0], port=int(to[1])),
    )


def create_network() -> None:
    ip("link", "set", "lo", "up")
    ip("link", "add", BRIDGE, "type", "bridge")
    for address in (API_SERVER, AWS):
        ip("address", "add", f"{address}/{NODE_PREFIX}", "dev", BRIDGE)
    ip("link", "set", BRIDGE, "up")
    # Nodes send through the router what they could send directly; it need not send redirects.
    for setting, value in (
        ("ip_forward", "1"),
        ("conf/all/send_redirects", "0"),
        (f"conf/{BRIDGE}/send_redirects", "0"),
    ):
        Path("/proc/sys/net/ipv4", setting).write_text(value)


def with_parent_death_signal(argv: Sequence[str]) -> list[str]:
    return ["setpriv", "--pdeathsig", "KILL", "--", *argv]


def ip(*words: str) -> None:
    subprocess.run(["ip", *words], check=True)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
