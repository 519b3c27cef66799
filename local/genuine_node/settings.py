"""The configuration files of a node's programs."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import yaml

from clickhouse_byoc.local.genuine_node.plan import (
    API_SERVER,
    CONTAINERD_SOCKET,
    HEALTH_PORT,
    HOME,
    HTTPS_PORT,
    KUBELET_PORT,
    NAME_SERVICE,
    POD_CIDR,
    NodePlan,
)

PAUSE_IMAGE = "byoc.local/pause:1"
RUNTIME = 'plugins."io.containerd.grpc.v1.cri"'


def containerd_config(plan: NodePlan) -> str:
    return f"""version = 2
root = "{HOME}/containerd"
state = "/run/containerd"
[grpc]
  address = "{CONTAINERD_SOCKET}"
[plugins."io.containerd.internal.v1.opt"]
  path = "{HOME}/containerd/opt"
[{RUNTIME}]
  sandbox_image = "{PAUSE_IMAGE}"
  restrict_oom_score_adj = true
  tolerate_missing_hugetlb_controller = true
[{RUNTIME}.containerd]
  snapshotter = "overlayfs"
  default_runtime_name = "runc"
[{RUNTIME}.containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
  base_runtime_spec = "{HOME}/container.json"
[{RUNTIME}.containerd.runtimes.runc.options]
  BinaryName = "{plan.packages}/usr/sbin/runc"
[{RUNTIME}.cni]
  bin_dir = "{plan.packages}/usr/lib/cni"
  conf_dir = "{HOME}/cni"
"""


def container_spec(default: str, folders: Sequence[Path]) -> str:
    """Returns the base spec of every container: the runtime's default plus folders of the
    machine."""
    spec = json.loads(default)
    for folder in folders:
        spec["mounts"].append(
            {
                "destination": str(mount_point(folder)),
                "type": "bind",
                "source": str(folder),
                "options": ["rbind", "ro"],
            }
        )
    return json.dumps(spec)


def mount_point(folder: Path) -> Path:
    """The machine's system folders are not those of the image, and get a place beside them."""
    system = folder.parts[1] in ("usr", "etc", "lib", "lib64", "bin", "sbin")
    return Path("/machine", *folder.parts[1:]) if system else folder


def pod_network(plan: NodePlan) -> str:
    return json.dumps(
        {
            "cniVersion": "0.4.0",
            "name": "pods",
            "plugins": [
                {
                    "type": "ptp",
                    "ipMasq": False,
                    "ipam": {
                        "type": "host-local",
                        "dataDir": f"{HOME}/addresses",
                        "ranges": [[{"subnet": plan.pod_cidr}]],
                        "routes": [{"dst": "0.0.0.0/0"}],
                    },
                }
            ],
        }
    )


def kubelet_config(plan: NodePlan) -> dict[str, Any]:
    return {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "address": plan.address,
        "port": KUBELET_PORT,
        "healthzBindAddress": plan.address,
        "healthzPort": HEALTH_PORT,
        "tlsCertFile": str(plan.pki / "kubelet.crt"),
        "tlsPrivateKeyFile": str(plan.pki / "kubelet.key"),
        "authentication": {
            "anonymous": {"enabled": False},
            "webhook": {"enabled": True},
            "x509": {"clientCAFile": str(plan.pki / "ca.crt")},
        },
        "authorization": {"mode": "Webhook"},
        "containerRuntimeEndpoint": f"unix://{CONTAINERD_SOCKET}",
        "cgroupDriver": "cgroupfs",
        "failCgroupV1": False,
        "failSwapOn": False,
        "protectKernelDefaults": True,  # else it changes settings of the whole machine
        "makeIPTablesUtilChains": False,
        "seccompDefault": True,
        "clusterDNS": [NAME_SERVICE],
        "clusterDomain": "cluster.local",
        "resolvConf": f"{HOME}/resolv.conf",
        "registerWithTaints": [taint(word) for word in plan.taints],
        "evictionHard": {
            "memory.available": "100Mi",
            "nodefs.available": "1%",
            "nodefs.inodesFree": "1%",
            "imagefs.available": "1%",
        },
        "imageGCHighThresholdPercent": 100,  # there is no registry to fetch an image from again
        "syncFrequency": "10s",
        "shutdownGracePeriod": "0s",
    }


def taint(word: str) -> dict[str, str]:
    """`key=value:Effect` as in kubectl."""
    pair, _, effect = word.rpartition(":")
    key, _, value = pair.partition("=")
    return {"key": key, "value": value, "effect": effect}


def proxy_config(plan: NodePlan) -> dict[str, Any]:
    return {
        "apiVersion": "kubeproxy.config.k8s.io/v1alpha1",
        "kind": "KubeProxyConfiguration",
        "mode": "nftables",
        "clientConnection": {"kubeconfig": f"{HOME}/kube-proxy.kubeconfig"},
        "clusterCIDR": POD_CIDR,
        "hostnameOverride": plan.name,
        "nodeIPOverride": [plan.address],
        "conntrack": {"maxPerCore": 0, "min": 0},  # the table of connections is the machine's
    }


def inside(kubeconfig: str) -> str:
    """The same credentials, for use on a node."""
    document = yaml.safe_load(kubeconfig)
    document["clusters"][0]["cluster"]["server"] = f"https://{API_SERVER}:{HTTPS_PORT}"
    return yaml.safe_dump(document)
