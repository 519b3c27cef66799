"""What reading and routing each HTTP request costs, against forwarding the same TLS connection
unread, as the name SERVICE-direct does. Then what translation costs, on genuine servers."""

from __future__ import annotations

import multiprocessing
import socket
import tempfile
import threading
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

import psutil

from benchmarks.activator import BYTES, RUNS, cpu_s
from benchmarks.measure import in_turn, report_ratio
from benchmarks.translation import measure_translation
from clickhouse_byoc.contract.ingress import DIRECT
from clickhouse_byoc.contract.ports import HTTP_PORT, HTTPS_PORT
from clickhouse_byoc.contract.routing import Placement, Routing
from clickhouse_byoc.ingress.directory import Replica
from tests.ingress.proxy import DOMAIN, Proxy, running_proxy, service

REPLICA = "127.250.0.4"
ROUND_TRIPS = 2000
THROUGHPUT_GOAL, LATENCY_GOAL_US = 1.25, 1000
CHUNK = b"x" * (1 << 18)
QUERY = b"SELECT count() FROM visits WHERE day = today()"
INSERT = b"INSERT INTO visits (day, page, hits) VALUES (today(), '/', 1)"
WAYS = {
    "unread": (f"main{DIRECT}", ""),
    "routed": ("main", "session_id=one"),
    "routed, with progress": ("main", "session_id=one&send_progress_in_http_headers=1"),
}


def main() -> None:
    measure_routing()
    measure_translation()


def measure_routing() -> None:
    listener = socket.create_server((REPLICA, HTTP_PORT))
    multiprocessing.get_context("fork").Process(target=serve, args=(listener,), daemon=True).start()
    with tempfile.TemporaryDirectory() as folder, running_proxy(Path(folder)) as proxy:
        proxy.renew(f"*.{DOMAIN}")
        proxy.updater.services.replicas["a"] = Replica(
            name="a", address=REPLICA, client_service="lake-main", warehouse="lake", serving=True
        )
        placement = Placement(routing=Routing.CLIENT, slots=("a",))
        proxy.give(replace(service("main"), placement=placement), addresses={"lake-main": REPLICA})
        print(f"{BYTES >> 20} MiB from a replica to one client:")
        runs = {name: partial(ask, proxy, name, size=BYTES, times=1) for name in WAYS}
        baseline, *subjects = in_turn(runs, runs=RUNS)
        for subject in subjects:
            report_ratio(subject, baseline, goal=THROUGHPUT_GOAL)
        for name, run in runs.items():
            before_s = cpu_s(psutil.Process(proxy.process.pid))
            run()
            spent_s = cpu_s(psutil.Process(proxy.process.pid)) - before_s
            print(f"{name:<34} {spent_s / (BYTES / 1e9):8.2f} s of the proxy's CPU for each GB")
        measure_latency(proxy, "queries", QUERY)
        measure_latency(proxy, "inserts", INSERT)


def measure_latency(proxy: Proxy, kind: str, text: bytes) -> None:
    print(f"{ROUND_TRIPS} small {kind}, one after the other, on one connection:")
    runs = {name: partial(ask, proxy, name, size=2, times=ROUND_TRIPS, text=text) for name in WAYS}
    baseline, *subjects = in_turn(runs, runs=RUNS)
    print(baseline)
    for subject in subjects:
        more_us = (subject.median_s - baseline.median_s) / ROUND_TRIPS * 1e6
        print(subject)
        print(
            f"ratio {subject.median_s / baseline.median_s:.2f},"
            f" {more_us:.0f} us more for each (goal: at most {LATENCY_GOAL_US})"
        )


def ask(proxy: Proxy, way: str, *, size: int, times: int, text: bytes = QUERY) -> None:
    name, parameters = WAYS[way]
    head = f"POST /{size}?{parameters} HTTP/1.1\r\nHost: h\r\nContent-Length: {len(text)}\r\n\r\n"
    with proxy.connect(f"{name}.{DOMAIN}", HTTPS_PORT) as client:
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for _ in range(times):
            client.sendall(head.encode() + text)
            left = size - len(client.recv(1 << 20).partition(b"\r\n\r\n")[2])
            while left:
                left -= len(client.recv(1 << 20))


def serve(listener: socket.socket) -> None:
    while True:
        threading.Thread(target=answer, args=(listener.accept()[0],), daemon=True).start()


def answer(client: socket.socket) -> None:
    """Sends as many bytes as the path says."""
    with client, suppress(ConnectionError):
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while request := client.recv(4096):
            while not request.endswith((QUERY, INSERT)):
                request += client.recv(4096)
            left = int(request.split(b"/")[1].partition(b"?")[0])
            client.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % left + CHUNK[:left])
            while (left := left - len(CHUNK)) > 0:
                client.sendall(CHUNK[:left])


if __name__ == "__main__":
    main()
