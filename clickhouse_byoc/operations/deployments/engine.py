"""Runs the Pulumi CLI as a child process that receives interrupts only from this process."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import IO, Any

from pulumi.automation import (
    CommandResult,
    InvalidVersionError,
    LocalWorkspace,
    OutputMap,
    OutputValue,
    PulumiCommand,
)
from pulumi.automation.errors import create_command_error
from semver import Version

from clickhouse_byoc.operations.clouds import CLOUDS

OnOutput = Callable[[str], Any]
HIDDEN = "[secret]"
SKIP_VERSION_CHECK = "PULUMI_AUTOMATION_API_SKIP_VERSION_CHECK"
CLI_MAJOR_VERSION = 3
INTERRUPTIBLE = ("up", "preview", "refresh", "destroy")
_versions: dict[tuple[str, int], str] = {}


class Engine(PulumiCommand):
    """Runs each command in its own process group, so that Ctrl-C does not reach it directly. If
    this process is killed, the engine is asked to stop cleanly."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        """The SDK's own constructor looks for the CLI in this process's environment."""
        added = (each for cloud in CLOUDS for each in cloud.engine_variables(environment).items())
        self.environment = {**dict(added), **environment}
        self.command = "pulumi"
        self.excluded_from_destroy: Sequence[str] = ()
        """URNs to exclude. The Automation API lacks this option of the CLI."""
        self._process: subprocess.Popen[bytes] | None = None
        self._interrupted = False
        self.version = check_version(version_of(self.command, environment), environment)

    def run(
        self,
        args: list[str],
        cwd: str,
        additional_env: Mapping[str, str],
        on_output: OnOutput | None = None,
        on_error: OnOutput | None = None,
    ) -> CommandResult:
        if args[0] == "destroy":
            args = [*args, *(f"--exclude={urn}" for urn in self.excluded_from_destroy)]
        env = {**self.environment, **additional_env, "PULUMI_AUTOMATION_API": "true"}
        # The kubeconfig runs `byoc`, which a pipeline does not have on PATH.
        env["PATH"] = os.pathsep.join([*os.get_exec_path(env), str(Path(sys.executable).parent)])
        # Files, not pipes: an engine that outlives this process must not fail on a broken pipe.
        with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
            process = subprocess.Popen(
                [*parent_death_prefix(), self.command, *args, "--non-interactive"],
                cwd=cwd,
                env=env,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=err,
                process_group=0,
            )
            if args[0] in INTERRUPTIBLE:
                self._watch(process)
            code = process.wait()
            self._process = None
            result = CommandResult(stdout=read_output(out), stderr=read_output(err), code=code)
        if code:
            raise create_command_error(result)
        return result

    def interrupt(self) -> None:
        """The first call lets running operations finish; the second stops the engine at once."""
        self._interrupted = True
        if self._process is not None:
            self._process.send_signal(signal.SIGINT)

    def _watch(self, process: subprocess.Popen[bytes]) -> None:
        self._process = process
        if self._interrupted:  # interrupted during startup
            process.send_signal(signal.SIGINT)


def check_version(printed: str, environment: Mapping[str, str]) -> Version | None:
    """The SDK's own check is private, and we accept a range of SDKs."""
    version = Version.parse(printed) if Version.is_valid(printed) else None
    if SKIP_VERSION_CHECK in environment or (version and version.major == CLI_MAJOR_VERSION):
        return version
    raise InvalidVersionError(f"The Pulumi CLI has version {printed!r}, not {CLI_MAJOR_VERSION}.x.")


def version_of(command: str, environment: Mapping[str, str]) -> str:
    """Asks each executable once, because it takes half a second to start."""
    path = shutil.which(command, path=os.pathsep.join(os.get_exec_path(environment)))
    if path is None:
        raise FileNotFoundError(command)
    key = (path, Path(path).stat().st_mtime_ns)
    if key not in _versions:
        env = {**environment, "PULUMI_SKIP_UPDATE_CHECK": "true"}
        printed = subprocess.check_output([path, "version"], env=env, text=True)
        _versions[key] = printed.strip().removeprefix("v")
    return _versions[key]


def parent_death_prefix() -> list[str]:
    """A command prefix that makes the kernel interrupt the engine when this process dies. Empty if
    the system has none."""
    setpriv = shutil.which("setpriv")
    return [setpriv, "--pdeathsig", "INT", "--"] if setpriv else []


def read_output(file: IO[bytes]) -> str:
    file.seek(0)
    return file.read().decode(errors="replace").rstrip()


class ProjectWorkspace(LocalWorkspace):
    """A workspace that does not change the selected stack and never prompts for secrets."""

    def select_stack(self, stack_name: str) -> None:
        """Does nothing: every command passes --stack."""

    def stack_outputs(self, stack_name: str) -> OutputMap:
        import json

        home = {"PULUMI_HOME": self.pulumi_home} if self.pulumi_home else {}
        arguments = ["stack", "output", "--json", "--stack", stack_name]
        result = self.pulumi_command.run(arguments, self.work_dir, {**home, **self.env_vars})
        values: dict[str, Any] = json.loads(result.stdout or "{}")
        return {
            name: OutputValue(value=value, secret=value == HIDDEN) for name, value in values.items()
        }
