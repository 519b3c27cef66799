"""Runs a Kubernetes control plane: etcd, the API server, the controller manager and the scheduler.
If one of them ends, or this process does, all of them end.

Only the API server listens on an address. It reaches etcd through a socket file in --data-dir.
This file imports only the standard library, so that it runs by its path from any folder.
"""

from __future__ import annotations

import argparse
import ctypes
import os
import signal
import ssl
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Sequence
from pathlib import Path

ETCD_SOCKET, PEER_SOCKET = "etcd.sock:0", "peer.sock:0"
"""Relative to the data folder, because the path of a socket has at most 107 characters. etcd
insists on a port."""
POLL_S = 0.05
STOP_TIMEOUT_S = 1
PR_SET_PDEATHSIG = 1
ENVIRONMENT = {
    # With a thread for each core, Go's scheduler uses two fifths of an idle API server's CPU.
    "GOMAXPROCS": str(max(1, (os.cpu_count() or 1) // 2)),
    # etcd 3.4.16 cannot stream lists. Clients would try it first, and log an error each time.
    "KUBE_FEATURE_WatchListClient": "false",
}


def main(words: Sequence[str]) -> int:
    options = parse(words)
    options.data_dir.mkdir(parents=True, exist_ok=True, mode=0o700)
    os.chdir(options.data_dir)
    for socket in (ETCD_SOCKET, PEER_SOCKET):
        Path(socket).unlink(missing_ok=True)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: sys.exit(0))
    running: list[subprocess.Popen[bytes]] = []
    try:
        running.append(start(etcd_argv(options)))
        wait_until(Path(ETCD_SOCKET).exists, running)
        running.append(start(api_server_argv(options)))
        # The other components give up on an API server that has not created its roles yet.
        wait_until(lambda: is_ready(options), running)
        if not options.api_only:
            running.append(start(controller_manager_argv(options)))
            running.append(start(client_argv(options, "scheduler")))
        os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOWAIT)
        require_running(running)
    finally:
        stop(running)
    return 1


def parse(words: Sequence[str]) -> argparse.Namespace:
    def path(text: str) -> Path:
        return Path(text).absolute()

    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("--programs", type=path, required=True, help="folder of Kubernetes' programs")
    add("--etcd", type=path, required=True, help="etcd's program")
    add("--data-dir", type=path, required=True, help="folder of etcd's data")
    add("--pki-dir", type=path, required=True, help="folder of certificates and kubeconfigs")
    add("--bind-address", default="127.0.0.1", help="address of the API server")
    add("--secure-port", type=int, default=6443, help="port of the API server")
    add("--service-cidr", default="10.96.0.0/16", help="addresses of Services")
    add("--authentication-webhook-config", type=path, help="kubeconfig of a TokenReview webhook")
    add("--authorization-webhook-config", type=path, help="kubeconfig of an authorization webhook")
    add("--genuine-nodes", action="store_true", help="pods have addresses outside of loopback")
    add("--api-only", action="store_true", help="without the controller manager and the scheduler")
    return parser.parse_args(words)


def etcd_argv(options: argparse.Namespace) -> list[str]:
    """The advertised addresses are required, and never dialled."""
    return [
        str(options.etcd),
        f"--data-dir={options.data_dir / 'etcd'}",
        f"--listen-client-urls=unix://{ETCD_SOCKET}",
        f"--listen-peer-urls=unix://{PEER_SOCKET}",
        "--advertise-client-urls=http://127.0.0.1:2379",
        "--initial-advertise-peer-urls=http://127.0.0.1:2380",
        "--initial-cluster=default=http://127.0.0.1:2380",
        "--enable-grpc-gateway=false",
        "--logger=zap",
        "--log-level=error",
    ]


def api_server_argv(options: argparse.Namespace) -> list[str]:
    pki = options.pki_dir
    argv = [
        str(options.programs / "kube-apiserver"),
        f"--etcd-servers=unix://{ETCD_SOCKET}",
        f"--bind-address={options.bind_address}",
        f"--advertise-address={options.bind_address}",
        f"--secure-port={options.secure_port}",
        f"--tls-cert-file={pki / 'apiserver.crt'}",
        f"--tls-private-key-file={pki / 'apiserver.key'}",
        f"--client-ca-file={pki / 'ca.crt'}",
        f"--kubelet-client-certificate={pki / 'kubelet-client.crt'}",
        f"--kubelet-client-key={pki / 'kubelet-client.key'}",
        "--kubelet-preferred-address-types=InternalIP",
        f"--service-account-key-file={pki / 'service-accounts.pub'}",
        f"--service-account-signing-key-file={pki / 'service-accounts.key'}",
        "--service-account-issuer=https://kubernetes.default.svc",
        f"--service-cluster-ip-range={options.service_cidr}",
        "--allow-privileged",  # as on EKS: policies decide who may run such a pod
        "--enable-admission-plugins=NodeRestriction",
        "--profiling=false",
        "--shutdown-delay-duration=0s",
        "--shutdown-send-retry-after=true",
    ]
    modes = "Node,RBAC" if options.genuine_nodes else "RBAC"
    if not options.genuine_nodes:  # everything has loopback addresses, which endpoints may not have
        argv += ["--endpoint-reconciler-type=none"]
    if webhook := options.authorization_webhook_config:
        modes += ",Webhook"
        argv += [
            f"--authorization-webhook-config-file={webhook}",
            "--authorization-webhook-cache-authorized-ttl=10s",
            "--authorization-webhook-cache-unauthorized-ttl=10s",
            "--authorization-webhook-version=v1",
        ]
    argv += [f"--authorization-mode={modes}"]
    if webhook := options.authentication_webhook_config:
        argv += [
            f"--authentication-token-webhook-config-file={webhook}",
            "--authentication-token-webhook-cache-ttl=10s",
            "--authentication-token-webhook-version=v1",
        ]
    return argv


def controller_manager_argv(options: argparse.Namespace) -> list[str]:
    off = ["node-ipam", "node-route", "service-lb", "cloud-node-lifecycle"]
    if not options.genuine_nodes:  # the process kubelet finds the pods of a Service by itself
        off += ["endpointslice", "endpointslice-mirroring"]
    pki = options.pki_dir
    return [
        *client_argv(options, "controller-manager"),
        f"--service-account-private-key-file={pki / 'service-accounts.key'}",
        f"--root-ca-file={pki / 'ca.crt'}",
        "--use-service-account-credentials=true",
        f"--service-cluster-ip-range={options.service_cidr}",
        f"--flex-volume-plugin-dir={pki / 'no-plugins'}",
        "--node-monitor-period=2s",
        "--node-monitor-grace-period=20s",
        # Otherwise a deleted namespace stays for half the grace period of its pods.
        "--namespace-sync-period=3s",
        f"--controllers=*,{','.join(f'-{name}-controller' for name in off)}",
    ]


def client_argv(options: argparse.Namespace, part: str) -> list[str]:
    return [
        str(options.programs / f"kube-{part}"),
        f"--kubeconfig={options.pki_dir / f'{part}.kubeconfig'}",
        "--secure-port=0",
        "--leader-elect=false",
    ]


def start(argv: Sequence[str]) -> subprocess.Popen[bytes]:
    """The kernel kills the program if this process is killed."""
    libc = ctypes.CDLL(None)
    env = {name: value for name, value in os.environ.items() if not name.startswith("ETCD_")}
    if os.uname().machine == "aarch64":
        env["ETCD_UNSUPPORTED_ARCH"] = "arm64"  # for etcd 3.4
    return subprocess.Popen(
        argv, env=env | ENVIRONMENT, preexec_fn=lambda: libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    )


def wait_until(condition: Callable[[], bool], running: Sequence[subprocess.Popen[bytes]]) -> None:
    while not condition():
        require_running(running)
        time.sleep(POLL_S)


def require_running(running: Sequence[subprocess.Popen[bytes]]) -> None:
    for process in running:
        if process.poll() is not None:
            program = process.args[0] if isinstance(process.args, list) else process.args
            sys.exit(f"{program!s} ended with {process.returncode}")


def is_ready(options: argparse.Namespace) -> bool:
    url = f"https://{options.bind_address}:{options.secure_port}/readyz"
    trust = ssl.create_default_context(cafile=options.pki_dir / "ca.crt")
    direct = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=trust)
    )
    try:
        with direct.open(url, timeout=2):
            return True
    except OSError:
        return False


def stop(running: Sequence[subprocess.Popen[bytes]]) -> None:
    """Clients first, so that each sees an orderly end."""
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, signal.SIG_IGN)
    for process in reversed(running):
        process.terminate()
        try:
            process.wait(STOP_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
