"""A deployment, opened for operations: the project's folder, its stack and the engine.

One process can have any number of them open. Each has its own environment, which the engine gets
instead of that of this process.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.errors import (
    InvalidRequestError,
    KubeconfigError,
    NoClusterError,
    OperationError,
)
from clickhouse_byoc.infra import pulumi_cli
from clickhouse_byoc.operations.deployments.environment import LOCAL_STACK
from clickhouse_byoc.operations.deployments.file_backend import repair_state
from clickhouse_byoc.operations.deployments.library_stacks import component_state
from clickhouse_byoc.operations.deployments.plan_violations import (
    find_violation,
)

if TYPE_CHECKING:
    from pulumi.automation import Stack

    from clickhouse_byoc.operations.cluster import Cluster
    from clickhouse_byoc.operations.deployments.engine import Engine, ProjectWorkspace

KUBECONFIG = "kubeconfig"
"""The output that connects to the cluster."""


@dataclass(frozen=True, kw_only=True)
class Deployment:
    project: Path
    stack: Stack
    engine: Engine
    kept: list[object] = field(default_factory=list, repr=False)
    """Objects that must live as long as the stack is open."""
    _ahead: list[dict[str, Any]] = field(default_factory=list, repr=False)

    @property
    def name(self) -> str:
        return self.stack.name

    @property
    def stack_file(self) -> Path:
        return stack_file(self.project, self.name)

    @property
    def environment(self) -> Mapping[str, str]:
        return self.engine.environment

    def set_variable(self, name: str, value: str) -> None:
        """Sets an environment variable for every run of the engine on this stack."""
        workspace = self.stack.workspace
        workspace.env_vars = {**workspace.env_vars, name: value}

    def state(self) -> dict[str, Any]:
        """The recorded state, with encrypted secrets."""
        return recorded_state(self.project, self.name, self._variables())

    def decrypted_state(self) -> dict[str, Any]:
        """Takes about a second longer, because Pulumi derives or fetches the key."""
        return recorded_state(self.project, self.name, self._variables(), decrypted=True)

    def read_ahead(self) -> dict[str, Any]:
        """The recorded state, which the next call of `first_state` then need not read again."""
        self._ahead[:] = [self.state()]
        return self._ahead[0]

    def first_state(self) -> dict[str, Any]:
        """The state that was read when the deployment was opened. Later calls read it again."""
        return self._ahead.pop() if self._ahead else self.state()

    def edit_state(self, *arguments: str) -> None:
        """Runs a command of `pulumi state`."""
        command = ["state", *arguments, "--yes", "--stack", self.name]
        with translate_errors(self.name):
            pulumi_cli.read(command, self.project, self._variables())

    def cluster(self, *, as_engine: bool = False) -> Cluster:
        """Raises NoClusterError without Kubernetes objects. The outputs can outlast them.

        `as_engine` signs in with the engine's role, since a preview may assume no other.
        """
        resources = self.state().get("resources") or ()
        if not any(each["type"].startswith("kubernetes:") for each in resources):
            raise NoClusterError(f"Stack {self.name} has no cluster.")
        environment = self._variables() if as_engine else self.environment
        return connect(self.project, self.name, environment)

    def _variables(self) -> dict[str, str]:
        return {**self.environment, **self.stack.workspace.env_vars}


def stack_file(project: Path, stack: str) -> Path:
    return project / f"Pulumi.{stack}.yaml"


def open_deployment(project: Path, stack: str, environment: Mapping[str, str]) -> Deployment:
    from pulumi.automation import Stack

    repair_state(environment, stack)
    with translate_errors(stack):
        workspace, engine = open_workspace(project, environment)
        return Deployment(project=project, stack=Stack.select(stack, workspace), engine=engine)


def create_stack(
    project: Path, stack: str, environment: Mapping[str, str], secrets_provider: str | None = None
) -> None:
    """Does nothing if the backend has the stack. Adds how its secrets are encrypted to the stack
    file."""
    with translate_errors(stack):
        workspace, _ = open_workspace(project, environment)
        if stack in (each.name for each in workspace.list_stacks()):
            return
        workspace.secrets_provider = secrets_provider
        workspace.create_stack(stack)


def remove_stack(deployment: Deployment) -> None:
    """Deletes the record of a deployment that has no resources left."""
    with translate_errors(deployment.name):
        deployment.stack.workspace.remove_stack(deployment.name, preserve_config=True)


def recorded_state(
    project: Path, stack: str, environment: Mapping[str, str], *, decrypted: bool = False
) -> dict[str, Any]:
    """The recorded state, from a single call of the Pulumi CLI."""
    repair_state(environment, stack)
    with translate_errors(stack):
        options = ["--show-secrets"] if decrypted else []
        args = ["stack", "export", *options, "--stack", stack]
        text = pulumi_cli.read(args, project, environment)
    return pulumi_cli.state_in(text)


def selected_state(project: Path, environment: Mapping[str, str]) -> dict[str, Any] | None:
    """The recorded state of the selected stack. None if there is none or it cannot be read."""
    done = pulumi_cli.run(["stack", "export"], project, environment)
    return None if done.returncode else pulumi_cli.state_in(done.stdout)


def connect(project: Path, stack: str, environment: Mapping[str, str]) -> Cluster:
    """The cluster of a stack, signed in with the environment's credentials."""
    from clickhouse_byoc.operations.kubeconfig import cluster_from_text

    text = kubeconfig_of(project, stack, environment, recorded_state(project, stack, environment))
    if text is None:
        raise no_cluster(stack)
    return cluster_from_text(text, stack, environment)


def no_cluster(stack: str) -> OperationError:
    return KubeconfigError(
        f"Stack {stack} has no cluster yet.", f"Deploy it with `byoc up --stack {stack}`."
    )


def kubeconfig_of(
    project: Path, stack: str, environment: Mapping[str, str], state: Mapping[str, Any]
) -> str | None:
    """Returns None until the first update has finished.

    Decrypts the output only if the state has no plain copy, as after an earlier release's update.
    """
    from clickhouse_byoc.operations.deployments.deployment_state import outputs_of, plain_kubeconfig

    if own := component_state(stack, state, environment):
        return plain_kubeconfig(own)
    if KUBECONFIG not in outputs_of(state):
        return None
    if text := plain_kubeconfig(state):
        return text
    with translate_errors(stack):
        args = ["stack", "output", KUBECONFIG, "--show-secrets", "--stack", stack]
        return pulumi_cli.read(args, project, environment)


def stacks(project: Path, environment: Mapping[str, str]) -> dict[str, bool]:
    """The names of the backend's stacks, and whether each is the selected one."""
    with translate_errors():
        text = pulumi_cli.read(["stack", "ls", "--json"], project, environment)
    return {str(each["name"]): bool(each["current"]) for each in json.loads(text)}


def open_workspace(
    project: Path, environment: Mapping[str, str]
) -> tuple[ProjectWorkspace, Engine]:
    from clickhouse_byoc.operations.deployments.engine import Engine, ProjectWorkspace

    try:
        engine = Engine(environment)
    except FileNotFoundError:
        raise pulumi_cli.not_installed() from None
    return ProjectWorkspace(work_dir=str(project), pulumi_command=engine), engine


@contextmanager
def translate_errors(stack: str = "") -> Iterator[None]:
    """Converts errors of the Automation API to OperationError."""
    try:
        yield
    except OperationError:
        raise
    except Exception as error:
        found = operation_error(error, stack)
        if found is None:
            raise
        raise found from error


def operation_error(error: Exception, stack: str) -> OperationError | None:
    """Returns None if the error does not come from the Automation API."""
    from pulumi.automation import CommandError, InvalidVersionError, StackNotFoundError

    match error:
        case StackNotFoundError():
            return InvalidRequestError(
                f"There is no stack {stack!r} in the current Pulumi backend.",
                f"Create it with `pulumi stack init {stack}`, or list the others with"
                " `pulumi stack ls`."
                + ("\n`byoc local up` creates the stack `local`." if stack == LOCAL_STACK else ""),
            )
        case InvalidVersionError():
            return OperationError(str(error), pulumi_cli.NO_PULUMI)
        case CommandError():
            return OperationError(
                f"Pulumi failed: {error_summary(error)}",
                "Check the backend, its login and the passphrase: `pulumi about`.",
            )
    return None


def error_summary(error: Exception) -> str:
    """The CLI's stderr without its diagnostic notes."""
    if violation := find_violation(str(error)):
        return str(violation)
    text = str(error).rpartition("stderr:")[2]
    lines = [line.strip() for line in text.splitlines()]
    telling = [line.removeprefix("error: ") for line in lines if line and "warning:" not in line]
    return "\n".join(telling) or str(error).strip()
