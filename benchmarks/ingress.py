"""Throughput and latency through the ingress, with TLS, against a direct connection without it."""

from __future__ import annotations

import socket
import tempfile
import threading
import time
from pathlib import Path

import psutil

from benchmarks.activator import BYTES, RUNS, cpu_s, request, running
from benchmarks.activator_process import REPLICA_PORT
from benchmarks.measure import in_turn, report_ratio
from control.contract.ports import HTTPS_PORT, NATIVE_TLS_PORT, TCP_PORT
from tests.control.ingress.proxy import DOMAIN, Proxy, running_proxy, service

REPLICA = "127.250.0.4"
NAME = f"main.{DOMAIN}"
ROUND_TRIPS = 2000
THROUGHPUT_GOAL, LATENCY_GOAL = 3.0, 3.0


def main() -> None:
    echo = socket.create_server((REPLICA, TCP_PORT))
    threading.Thread(target=answer, args=(echo,), daemon=True).start()
    with (
        tempfile.TemporaryDirectory() as folder,
        running("replica", REPLICA, port=REPLICA_PORT, at=REPLICA),
        running_proxy(Path(folder)) as proxy,
    ):
        proxy.renew(f"*.{DOMAIN}")
        proxy.give(service("main"), addresses={"lake-main": REPLICA})
        print(f"{BYTES >> 20} MiB from a replica to one client:")
        subject, baseline = in_turn(
            {
                "through the ingress": lambda: fetch(proxy.connect(NAME, HTTPS_PORT)),
                "direct": lambda: fetch(socket.create_connection((REPLICA, REPLICA_PORT))),
            },
            runs=RUNS,
        )
        report_ratio(subject, baseline, goal=THROUGHPUT_GOAL)
        report_cpu(proxy)
        print(f"{ROUND_TRIPS} small questions, one after the other, on one connection:")
        subject, baseline = in_turn(
            {
                "through the ingress": lambda: ask(proxy.connect(NAME, NATIVE_TLS_PORT)),
                "direct": lambda: ask(socket.create_connection((REPLICA, TCP_PORT))),
            },
            runs=RUNS,
        )
        report_ratio(subject, baseline, goal=LATENCY_GOAL)
        for timing in (subject, baseline):
            print(f"{timing.name:<34} {timing.median_s / ROUND_TRIPS * 1e6:8.0f} us for each")


def report_cpu(proxy: Proxy) -> None:
    """Other programs on the machine stretch the times above, and hardly this."""
    process = psutil.Process(proxy.process.pid)
    before_s, started_s = cpu_s(process), time.thread_time()
    fetch(proxy.connect(NAME, HTTPS_PORT))
    decrypted_s = time.thread_time()
    fetch(socket.create_connection((REPLICA, REPLICA_PORT)))
    spent_s = {
        "CPU of the proxy": cpu_s(process) - before_s,
        "CPU of the client, with TLS": decrypted_s - started_s,
        "CPU of the client, direct": time.thread_time() - decrypted_s,
    }
    for name, seconds in spent_s.items():
        print(f"{name:<34} {seconds / (BYTES / 1e9):8.2f} s for each GB")


def fetch(connection: socket.socket) -> None:
    with connection as client:
        client.sendall(request())
        left = BYTES
        while left:
            left -= len(client.recv(1 << 20))


def ask(connection: socket.socket) -> None:
    with connection as client:
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for _ in range(ROUND_TRIPS):
            client.sendall(b"ping")
            client.recv(64)


def answer(server: socket.socket) -> None:
    while True:
        client, _ = server.accept()
        with client:
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while asked := client.recv(64):
                client.sendall(asked)


if __name__ == "__main__":
    main()
