"""Runs a server's lifecycle as statements of the engine's own session. It opens the listeners, then
blocks between two statements until the process is told to stop."""

from __future__ import annotations

import ctypes
import os
import re
import signal
import ssl
import sys
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

from clickhouse_byoc.local.clickhouse import (
    distributed_ddl,
    idle_connections,
    listeners,
    server_mode,
    server_setup,
    startup_checks,
    tls_front,
)
from clickhouse_byoc.local.clickhouse.access_sync import AccessSync
from clickhouse_byoc.local.clickhouse.disk_reload import DiskReload
from clickhouse_byoc.local.clickhouse.insert_queue import InsertQueue
from clickhouse_byoc.local.clickhouse.library import Library
from clickhouse_byoc.local.clickhouse.listeners import EngineObjects, Listeners, Role
from clickhouse_byoc.local.clickhouse.metrics import MetricsUpdater, metrics_view
from clickhouse_byoc.local.clickhouse.server_config import ServerConfig
from clickhouse_byoc.local.clickhouse.server_setup import INTERNAL_USER
from clickhouse_byoc.local.clickhouse.workloads import FIND_STORAGE, Workloads

STOP_SIGNALS = {signal.SIGTERM, signal.SIGINT, signal.SIGQUIT}
ENGINE_ENDED_SIGNAL = signal.SIGUSR1
THREAD_STACK_BYTES = 64 << 20


def block_signals() -> None:
    """Call this before starting any thread: the signals are waited for, not handled."""
    signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS | {ENGINE_ENDED_SIGNAL})


@dataclass(frozen=True)
class Step:
    statement: str
    before: Callable[[], None] | None = None
    code: int = 0
    """The exit code if this step fails. The engine prints the reason but does not return it."""


@dataclass(kw_only=True)
class Server:
    library: Library
    config: ServerConfig
    listeners: Listeners
    metrics: MetricsUpdater
    access: AccessSync | None
    workloads: Workloads
    disks: DiskReload
    inserts: InsertQueue
    tls: ssl.SSLContext | None
    stop: threading.Event = field(default_factory=threading.Event)
    problem: str = ""
    coming: Iterator[Step] = field(default_factory=lambda: iter(()))
    begun: Step | None = None
    objects: EngineObjects | None = None

    @property
    def default_database(self) -> str:
        return self.config.text("default_database", "default")

    def steps(self) -> list[Step]:
        """The statements, each with what is done before it."""
        steps = [
            *(Step(check, code=n) for check, n in startup_checks.statements(self.config).items()),
            Step(f"ALTER USER {INTERNAL_USER} HOST NONE", self.when_loaded),
            Step(f"CREATE DATABASE IF NOT EXISTS `{self.default_database}`"),
            Step(FIND_STORAGE),
            Step("SYSTEM START LISTEN TCP", self.when_database_exists),
            Step("SYSTEM START LISTEN HTTP"),
            Step("SYSTEM STOP LISTEN QUERIES ALL", self.when_listening),
        ]
        if metrics_port := self.listeners.role_ports.get(Role.PROMETHEUS):
            view = metrics_view(self.listeners.host, metrics_port, INTERNAL_USER)
            steps.insert(-3, Step(view))
        if not self.config.flag("shutdown_wait_unfinished_queries", default=False):
            kill = f"KILL QUERY WHERE user NOT IN ('', '{INTERNAL_USER}') ASYNC FORMAT Null"
            steps.append(Step(kill))
        return steps

    def before_statement(self) -> None:
        self.begun = next(self.coming, None)
        if self.begun and self.begun.before:
            self.begun.before()

    def when_loaded(self) -> None:
        server_mode.enter(self.library)
        self.inserts.start()
        server_setup.allow_replicated_ddl(self.library)

    def when_database_exists(self) -> None:
        server_setup.set_default_database(self.library, self.default_database)
        if self.access:
            self.access.start(self.stop)

    def when_handlers_are_made(self, objects: EngineObjects) -> None:
        self.objects = objects
        self.metrics.start(objects.metrics)
        self.workloads.load(objects.config)

    def when_listening(self) -> None:
        """Blocks until the process is told to stop."""
        if self.objects and self.config.has("distributed_ddl") and self.config.has("zookeeper"):
            distributed_ddl.start(self.library, self.config, self.objects.config)
        if self.tls:
            ports = tls_front.ports_of(self.config, self.listeners)
            tls_front.serve(self.listeners.host, ports, self.tls)
        server_mode.mark_as_started(self.library)
        say("Ready for connections.")
        if self.objects:
            self.disks.follow(self.objects.config, self.stop)
        self.stop.wait()
        self.metrics.stop()
        if self.access:
            self.access.stop()

    def run(self) -> int:
        """Serve until a signal to stop; returns the exit code."""
        listeners.install(self.library, self.listeners, self.when_handlers_are_made)
        callback = self.library.callback(ctypes.CFUNCTYPE(None), self.before_statement)
        server_setup.on_each_statement(self.library, callback)
        threading.stack_size(THREAD_STACK_BYTES)
        threading.Thread(target=self.run_engine, name="engine", daemon=True).start()
        received = signal.sigwait(STOP_SIGNALS | {ENGINE_ENDED_SIGNAL})
        if received != ENGINE_ENDED_SIGNAL:
            say(f"Received {signal.Signals(received).name}, stopping.")
            self.stop.set()
            if self.config.number("http_connections_store_limit", 1000) == 0:
                idle_connections.end_idle(self.listeners.role_ports[Role.INTERSERVER])
            if port := self.listeners.role_ports.get(Role.PROMETHEUS):
                idle_connections.end_idle(port)  # the server would wait for the next scrape
            signal.sigwait({ENGINE_ENDED_SIGNAL})
        return exit_code(self.problem)

    def run_engine(self) -> None:
        steps = self.steps()
        self.coming = iter(steps)
        try:
            self.problem = self.library.query("; ".join(step.statement for step in steps))
            if not self.problem and not self.stop.is_set():
                self.problem = early_exit_message(self.begun)
        except RuntimeError as problem:
            self.problem = str(problem)
        finally:
            os.kill(os.getpid(), ENGINE_ENDED_SIGNAL)


def early_exit_message(begun: Step | None) -> str:
    if begun and begun.code:
        return f"The server refuses its configuration, for the reason above. Code: {begun.code}."
    return "The engine ended by itself."


def exit_code(problem: str) -> int:
    """Returns the server's exit code: the error number, truncated to one byte."""
    if not problem:
        return 0
    say(problem)
    matched = re.search(r"Code: (\d+)", problem)
    return (int(matched[1]) & 0xFF if matched else 0) or 1


def say(line: str) -> None:
    sys.stderr.write(f"launcher: {line}\n")
    sys.stderr.flush()
