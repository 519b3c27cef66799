"""A running Terraform provider, and calls to it."""

from __future__ import annotations

import subprocess
import tempfile
import weakref
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import IO, Any

import grpc  # type: ignore[import-untyped]

from clickhouse_byoc.local.plugins.provider import PluginError
from clickhouse_byoc.local.plugins.terraform.protocol import CLASSES, ERROR, PACKAGE

HANDSHAKE = {
    "TF_PLUGIN_MAGIC_COOKIE": "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2",
    "PLUGIN_PROTOCOL_VERSIONS": "5",
}
"""Public constants of the protocol. Without them, a provider only prints that it is a plugin."""
QUIET = {f"TF_LOG_{part}": "off" for part in ("SDK", "PROVIDER_AWS", "PROVIDER_GOOGLE")}
DIES_WITH_PARENT = ("setpriv", "--pdeathsig", "KILL")


class ProviderProcess:
    """Create it on a thread that lives as long as the provider is needed: the kernel ends the
    provider with that thread."""

    def __init__(self, binary: Path, env: Mapping[str, str]) -> None:
        self.log = tempfile.TemporaryFile()  # noqa: SIM115 - the provider writes to it
        process = subprocess.Popen(
            [*DIES_WITH_PARENT, str(binary)],
            env={**QUIET, **env, **HANDSHAKE},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=self.log,
            text=True,
        )
        self.close = weakref.finalize(self, end, process, self.log)
        assert process.stdout is not None
        greeting = process.stdout.readline().split("|")
        if len(greeting) < 4:
            raise PluginError(f"{binary.name} did not start: {self.last_lines()}")
        self.channel = grpc.insecure_channel(
            f"{greeting[2]}:{greeting[3]}",
            options=[("grpc.max_receive_message_length", -1), ("grpc.enable_http_proxy", 0)],
        )

    def ask(self, method: str, **fields: Any) -> Any:
        """The response, which may report errors."""
        request = CLASSES[f"{method}Request"](**fields)
        send = self.channel.unary_unary(f"/{PACKAGE}.Provider/{method}")
        try:
            return CLASSES[f"{method}Response"].FromString(send(request.SerializeToString()))
        except grpc.RpcError as error:
            raise PluginError(f"{method}: {error.details()}\n{self.last_lines()}") from error

    def call(self, method: str, **fields: Any) -> Any:
        """Raises PluginError with the errors that the response reports."""
        response = self.ask(method, **fields)
        if text := errors(response.diagnostics):
            raise PluginError(text)
        return response

    def last_lines(self) -> str:
        self.log.seek(0)
        text = self.log.read().decode(errors="replace")
        start = text.rfind("panic: ")
        return text[start : start + 2000] if start >= 0 else text[-2000:]


def end(process: subprocess.Popen[str], log: IO[bytes]) -> None:
    process.kill()
    process.communicate()
    log.close()


def errors(diagnostics: Sequence[Any]) -> str:
    return "; ".join(described(each) for each in diagnostics if each.severity == ERROR)


def warnings(diagnostics: Sequence[Any]) -> list[str]:
    return [described(each) for each in diagnostics if each.severity != ERROR]


def described(diagnostic: Any) -> str:
    place = ".".join(map(str, path_of(diagnostic.path)))
    return ": ".join(filter(None, (place, diagnostic.summary, diagnostic.detail)))


def path_of(path: Any) -> tuple[str | int, ...]:
    return tuple(step.attribute or step.key or step.index for step in path.steps)
