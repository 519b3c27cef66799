"""A deployment on an emulator, made by the genuine engine and the genuine provider."""

from collections.abc import Callable, Hashable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from clickhouse_byoc.operations.deployments import lifecycle
from clickhouse_byoc.operations.deployments.deployment import Deployment
from clickhouse_byoc.operations.deployments.operation import Outcome
from clickhouse_byoc.operations.deployments.runs import Options
from tests.access_proof.scenario import stack_config
from tests.infra.config.documents import Document, changed
from tests.local.plugins.project import STACK, Project

REFUSAL = "The cloud refuses this change once."
PROGRAM = """
    import pulumi

    from clickhouse_byoc.infra.failed_updates import failed_update_guard
    from {module} import build

    pulumi.runtime.register_stack_transformation(failed_update_guard())
    build()
"""
"""The layers inside the cluster make no calls to the cloud."""


@dataclass
class Refusals:
    is_on: bool = False
    seen: set[Hashable] = field(default_factory=set)

    def refuses(self, *write: Hashable) -> bool:
        is_new = self.is_on and write not in self.seen
        if is_new:
            self.seen.add(write)
        return is_new


@dataclass(kw_only=True)
class Site:
    project: Project
    document: Document
    refusals: Refusals
    changes: Mapping[str, Any]
    """Together they update each kind of resource."""
    additions: Mapping[str, Any]
    """They add resources that existing ones wait for."""
    grow: Callable[[], None]
    """As the autoscaler does, to 6 nodes in each pool."""
    pools: Callable[[], dict[str, tuple[int, int, int]]]
    """The minimum, the nodes and the maximum of each pool, in the emulator."""
    check_values: Callable[[], None]
    """Asks the emulator for the results of `changes`."""

    def change(self, edits: Mapping[str, Any]) -> None:
        for path, value in edits.items():
            self.document = changed(path, value, self.document)
        self.project.configure(stack_config(self.document))

    def open(self) -> Deployment:
        environment = self.project.environment() | {"PULUMI_CONTINUE_ON_ERROR": "true"}
        return lifecycle.open_checked(self.project.folder, STACK, environment)

    def preview(self, plan: Path | None = None) -> Outcome:
        return lifecycle.preview(self.open(), Options(parallel=256, plan=plan))

    def up(self, plan: Path | None = None) -> Outcome:
        """The last attempt of `byoc up`, the provisioner or the pipeline."""
        options = Options(parallel=256, plan=plan)
        return list(lifecycle.attempt_update(self.open(), options, lifecycle.SILENT))[-1]

    def pulumi_up(self) -> Any:
        return self.project.up("--parallel=256")
