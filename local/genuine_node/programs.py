"""The programs of genuine nodes: Debian's container runtime, the engine for network policies, and
the images of the nodes' own pods."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

from clickhouse_byoc.local.cache import building, cache_dir
from clickhouse_byoc.local.catalog import COREDNS, NETWORK_POLICIES, PAUSE
from clickhouse_byoc.local.debian import fetch
from clickhouse_byoc.local.genuine_node.images import node_archives
from clickhouse_byoc.local.obtain import obtain

TOOLS = (NETWORK_POLICIES, COREDNS, PAUSE)
PACKAGES = (
    *("containerd", "runc", "libseccomp2", "containernetworking-plugins"),
    *("nftables", "libnftables1", "libnftnl11", "libmnl0", "libjansson4", "libgmp10"),
    *("libedit2", "libbsd0", "libmd0"),
    *("iptables", "libxtables12", "libip4tc2", "libip6tc2"),
    *("libnetfilter-conntrack3", "libnfnetlink0"),
)


@dataclass(frozen=True, kw_only=True)
class NodePrograms:
    packages: Path
    network_policies: Path
    archives: tuple[Path, ...]
    """Images of what runs in pods on every node."""


def provision(env: Mapping[str, str], say: Callable[[str], None]) -> NodePrograms:
    cache = cache_dir(env)
    packages = fetch(PACKAGES, cache, env=env, say=say)
    policies, coredns, pause = (obtain(tool, env, say).path for tool in TOOLS)
    made_of = hashlib.sha256(f"{coredns} {pause}".encode()).hexdigest()[:12]
    target = cache / "node-images" / made_of
    with building(target) as draft:
        if draft is not None:
            node_archives(pause, coredns, draft)
    return NodePrograms(
        packages=packages, network_policies=policies, archives=tuple(sorted(target.glob("*.tar")))
    )
