"""The project folders of infrastructures, and the environments in which Pulumi runs there.

The database has all that a folder needs, so any server can make it. The projects of registered
infrastructures are maintained manually.
"""

from __future__ import annotations

import json
import os
import shutil
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from clickhouse_byoc.errors import InvalidRequestError, OperationError
from clickhouse_byoc.infra.access.values import PhaseIdentities
from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.config.valid import load_valid
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.deployments.deployment import (
    Deployment,
    kubeconfig_of,
    no_cluster,
    open_deployment,
    stack_file,
)
from clickhouse_byoc.operations.deployments.deployment_state import output_text
from clickhouse_byoc.operations.deployments.environment import read_environment, with_variables
from clickhouse_byoc.operations.kubeconfig import cluster_from_text
from clickhouse_byoc.operations.projects import files
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.provisioning.clouds import token_variables
from clickhouse_byoc.server.provisioning.phases import operating_kubeconfig
from clickhouse_byoc.server.provisioning.policy_settings import write_policies
from clickhouse_byoc.server.settings import Settings


@dataclass(frozen=True, kw_only=True)
class Projects:
    settings: Settings

    def environment(self, infrastructure: Infrastructure) -> Mapping[str, str]:
        """The variables of this process, and on top of them those of the infrastructure."""
        if infrastructure.environment_file:
            return environment_with(Path(infrastructure.environment_file))
        return self.new_environment() if infrastructure.project is None else dict(os.environ)

    def new_environment(self) -> Mapping[str, str]:
        """Returns the environment for infrastructures that this control plane creates."""
        settings = self.settings.provisioning
        return {**environment_with(settings.environment_file), **token_variables(settings)}

    def folder(self, infrastructure: Infrastructure) -> Path:
        """Recreates the folder if it is missing or out of date."""
        if infrastructure.project is not None:
            return Path(infrastructure.project)
        folder = self._own_folder(infrastructure)
        return write_project(folder, infrastructure.stack, infrastructure.stack_file)

    def run_folder(self, infrastructure: Infrastructure, stack_text: str) -> Path:
        """A run has its own folder, because readers may rewrite their stack file at any time."""
        folder = self._own_folder(infrastructure) / "run"
        write_project(folder, infrastructure.stack, stack_text)
        write_policies(folder, self.settings.provisioning.policies)
        return folder

    def stack_text(self, infrastructure: Infrastructure) -> str:
        """The present content of the stack file."""
        if infrastructure.project is None:
            return infrastructure.stack_file
        file = stack_file(Path(infrastructure.project), infrastructure.stack)
        try:
            return file.read_text()
        except OSError as error:
            raise OperationError(f"The server cannot read {file}: {error.strerror}.") from error

    def remove(self, infrastructure: Infrastructure) -> None:
        shutil.rmtree(self._own_folder(infrastructure), ignore_errors=True)

    def connect(self, infrastructure: Infrastructure) -> Cluster:
        """Reads the kubeconfig from the stack's state, which takes about a second. People who
        maintain a stack choose its identity themselves."""
        deployment = self._open(infrastructure)
        identities = None if infrastructure.project else identities_of(infrastructure.stack_file)
        stack, environment = deployment.name, deployment.environment
        kubeconfig = kubeconfig_of(deployment.project, stack, environment, deployment.state())
        if kubeconfig is None:
            raise no_cluster(stack)
        if identities is not None:
            kubeconfig = operating_kubeconfig(kubeconfig, identities)
        return cluster_from_text(kubeconfig, stack, environment)

    def output(self, infrastructure: Infrastructure, name: str) -> Any:
        """Returns None if the stack has no such output."""
        found = output_text(self._open(infrastructure).decrypted_state(), name)
        return None if found is None else json.loads(found)

    def _open(self, infrastructure: Infrastructure) -> Deployment:
        environment = self.environment(infrastructure)
        return open_deployment(self.folder(infrastructure), infrastructure.stack, environment)

    def _own_folder(self, infrastructure: Infrastructure) -> Path:
        return self.settings.data_folder.absolute() / "projects" / str(infrastructure.id)


def identities_of(stack_text: str) -> PhaseIdentities | None:
    """Returns None if the server's own credentials are used, or if this release refuses the stack
    file, because its cluster must stay reachable.
    """
    try:
        config = config_of(stack_text)
    except InvalidRequestError:
        return None
    return support_of(config.cloud).phase_identities(config)


def config_of(stack_text: str) -> AnyConfig:
    """Raises InvalidRequestError."""
    with tempfile.TemporaryDirectory() as folder:
        file = stack_file(Path(folder), "infrastructure")
        file.write_text(stack_text)
        return load_valid(file)


def write_project(folder: Path, stack: str, stack_text: str) -> Path:
    files.write_program(folder)
    file = stack_file(folder, stack)
    if not file.is_file() or file.read_text() != stack_text:
        replace_file(file, stack_text)
    return folder


def environment_with(file: Path | None) -> Mapping[str, str]:
    return with_variables(read_environment(file), os.environ) if file else dict(os.environ)


def replace_file(file: Path, text: str) -> None:
    """Readers see the old or the new content."""
    with tempfile.NamedTemporaryFile("w", dir=file.parent, delete=False) as new:
        new.write(text)
    Path(new.name).replace(file)
