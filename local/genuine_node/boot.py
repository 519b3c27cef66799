"""Process 1 of a node: sets up its network and files, starts its programs, and ends with them."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

import yaml

from clickhouse_byoc.local.genuine_node import settings
from clickhouse_byoc.local.genuine_node.control_plane import BRIDGE
from clickhouse_byoc.local.genuine_node.mounts import arrange
from clickhouse_byoc.local.genuine_node.plan import (
    API_SERVER,
    CONTAINERD_SOCKET,
    HOME,
    NODE_PREFIX,
    POD_CIDR,
    NodePlan,
    read_plan,
)

QUEUE = "100"
START_TIMEOUT_S = 60
POLL_S = 0.05
RESTART_AFTER_S = 1


class Node:
    def __init__(self, plan: NodePlan) -> None:
        self.plan = plan
        libraries = next((plan.packages / "usr" / "lib").glob("*-linux-gnu"))
        folders = [str(plan.packages / "usr" / name) for name in ("sbin", "bin")]
        self.env = {
            **os.environ,
            "PATH": ":".join([*folders, os.environ["PATH"]]),
            "LD_LIBRARY_PATH": str(libraries),
            "XTABLES_LIBDIR": str(libraries / "xtables"),
            "GOGC": "50",
        }
        self.running: dict[int, str] = {}

    def programs(self) -> Mapping[str, Sequence[str]]:
        plan = self.plan
        return {
            "containerd": ["containerd", "--config", f"{HOME}/containerd.toml"],
            "kubelet": [
                *(str(plan.kubernetes / "kubelet"), f"--config={HOME}/kubelet.yaml"),
                f"--kubeconfig={HOME}/kubelet.kubeconfig",
                f"--root-dir={HOME}/kubelet",
                f"--cert-dir={HOME}/kubelet/pki",
                f"--hostname-override={plan.name}",
                f"--node-ip={plan.address}",
                f"--node-labels={','.join(f'{key}={value}' for key, value in plan.labels.items())}",
            ],
            "kube-proxy": [str(plan.kubernetes / "kube-proxy"), f"--config={HOME}/kube-proxy.yaml"],
            "network-policies": [
                *(str(plan.network_policies), f"--node={plan.name}", f"--queue={QUEUE}"),
                f"--kubeconfig={HOME}/network-policies.kubeconfig",
            ],
        }

    def start(self, name: str) -> None:
        with (HOME / "logs" / f"{self.plan.name}-{name}.log").open("ab") as log:
            process = subprocess.Popen(self.programs()[name], env=self.env, stdout=log, stderr=log)
        self.running[process.pid] = name

    def run(self, *words: str) -> str:
        done = subprocess.run(words, env=self.env, check=True, stdout=subprocess.PIPE, text=True)
        return done.stdout

    def load_images(self) -> None:
        for archive in self.plan.archives:
            self.run(
                *("ctr", "--address", CONTAINERD_SOCKET, "--namespace", "k8s.io"),
                *("images", "import", "--digests=false", str(archive)),
            )


def main() -> None:
    plan = read_plan(Path(sys.argv[1]))
    connect(plan)
    arrange(plan)
    node = Node(plan)
    write_settings(node)
    node.start("containerd")
    wait_until("containerd", Path(CONTAINERD_SOCKET).exists)
    node.load_images()
    queue_new_connections(node)
    for name in ("network-policies", "kube-proxy", "kubelet"):
        node.start(name)
    supervise(node)


def connect(plan: NodePlan) -> None:
    """Connects this network to the router's with a veth pair."""
    router = ["nsenter", f"--net={plan.network}", "ip"]
    cable = ["type", "veth", "peer", "name", plan.name, "netns", str(plan.network)]
    for argv in (
        ["ip", "link", "set", "lo", "up"],
        ["ip", "link", "add", "eth0", *cable],
        [*router, "link", "set", plan.name, "master", BRIDGE, "up"],
        [*router, "route", "replace", plan.pod_cidr, "via", plan.address],
        ["ip", "address", "add", f"{plan.address}/{NODE_PREFIX}", "dev", "eth0"],
        ["ip", "link", "set", "eth0", "up"],
        ["ip", "route", "add", "default", "via", API_SERVER],
    ):
        subprocess.run(argv, check=True)
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")


def write_settings(node: Node) -> None:
    plan = node.plan
    (HOME / "cni").mkdir(exist_ok=True)
    default_spec = node.run("ctr", "oci", "spec")
    texts = {
        "containerd.toml": settings.containerd_config(plan),
        "container.json": settings.container_spec(default_spec, plan.shared),
        "cni/pods.conflist": settings.pod_network(plan),
        "kubelet.yaml": yaml.safe_dump(settings.kubelet_config(plan)),
        "kube-proxy.yaml": yaml.safe_dump(settings.proxy_config(plan)),
        "resolv.conf": "",
    }
    for program, identity in (
        ("kubelet", plan.name),
        ("kube-proxy", "kube-proxy"),
        ("network-policies", "kubelet"),
    ):
        kubeconfig = (plan.pki / f"{identity}.kubeconfig").read_text()
        texts[f"{program}.kubeconfig"] = settings.inside(kubeconfig)
    for name, text in texts.items():
        (HOME / name).write_text(text)


def queue_new_connections(node: Node) -> None:
    """The policy engine's own rules need a part of nftables that not every kernel has."""
    for rule in (
        ["-m", "conntrack", "--ctstate", "ESTABLISHED,RELATED", "-j", "ACCEPT"],
        ["-m", "owner", "--uid-owner", "0", "-j", "ACCEPT"],  # probes of the kubelet
        ["-s", POD_CIDR, "-j", "NFQUEUE", "--queue-num", QUEUE],
        ["-d", POD_CIDR, "-j", "NFQUEUE", "--queue-num", QUEUE],
    ):
        node.run("iptables-nft", "-t", "mangle", "-A", "POSTROUTING", *rule)


def supervise(node: Node) -> None:
    """Start again what ends, as a service manager does; without containerd the node is lost."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    while True:
        pid, status = os.wait()
        name = node.running.pop(pid, None)
        if name is None:  # a container's, whose parent has ended
            continue
        say(f"{name} ended with status {os.waitstatus_to_exitcode(status)}")
        if name == "containerd":
            sys.exit(1)
        time.sleep(RESTART_AFTER_S)
        node.start(name)


def wait_until(what: str, holds: Callable[[], bool]) -> None:
    deadline_s = time.monotonic() + START_TIMEOUT_S
    while not holds():
        if time.monotonic() > deadline_s:
            sys.exit(f"{what} is not ready after {START_TIMEOUT_S} s")
        time.sleep(POLL_S)


def say(line: str) -> None:
    sys.stdout.write(f"{line}\n")
    sys.stdout.flush()


if __name__ == "__main__":
    main()
