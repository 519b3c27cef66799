"""Runs of the Pulumi engine with the genuine AWS provider, and what each did and asked for."""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import Any

from pulumi.automation.events import EngineEvent

from clickhouse_byoc.operations.deployments.events import Change, fact_of
from clickhouse_byoc.operations.deployments.progress import Progress
from tests.access_proof.provider_requests import CALLS, known_calls
from tests.genuine_tools.aws_proxy import AwsProxy
from tests.genuine_tools.plugins import use_genuine_provider
from tests.local.aws.cloud import LocalAws
from tests.local.aws.iam.control import control
from tests.local.plugins.project import Project

UP = ("up", "--yes", "--skip-preview")
PREVIEW = ("preview",)
REFRESH = ("refresh", "--yes", "--skip-preview")
DRIFT = ("refresh", "--preview-only")
DESTROY = ("destroy", "--yes", "--skip-preview")
PARALLEL = "--parallel=256"
"""The provider mostly waits for fixed times."""
ENGINE = {"PULUMI_DEBUG_COMMANDS": "true"}  # for --event-log


@dataclass(frozen=True, kw_only=True)
class Run:
    progress: Progress
    calls: list[dict[str, Any]]
    """Those that IAM decided."""

    @property
    def problems(self) -> list[str]:
        """Errors, warnings, refused calls, and calls that the access proof does not know."""
        errors = [f"{each.resource}: {each.message}" for each in self.progress.failures]
        refused = {
            f"refused: {step['ask']['action']} on {step['ask']['resource']}"
            for call in self.calls
            for step in call["decided"]
            if not step["verdict"]["allowed"]
        }
        made = {f"{call['service']}:{call['operation']}" for call in self.calls}
        unlisted = [f"not in {CALLS.name}: {call}" for call in sorted(made - known_calls())]
        return [*errors, *self.progress.warnings, *sorted(refused), *unlisted]

    @property
    def changes(self) -> list[str]:
        return [
            f"{each.change} {each.resource} {', '.join(each.properties)}"
            for each in self.progress.changed
        ]

    def types(self, *changes: Change) -> set[str]:
        return {each.resource.type for each in self.progress.changed if each.change in changes}


def behind_proxy(project: Project, proxy: AwsProxy) -> None:
    use_genuine_provider(project, "aws")
    project.env |= proxy.env | ENGINE


def run(project: Project, aws: LocalAws, *command: str, **env: str) -> Run:
    """Reads the engine's events as `byoc` does."""
    events = project.folder / "events.json"
    project.init()
    control(aws, "trace", "DELETE")
    outcome = project.run(*command, PARALLEL, f"--event-log={events}", **env)
    progress = Progress()
    for line in events.read_text().splitlines():
        if fact := fact_of(EngineEvent.from_json(json.loads(line))):
            progress.take(fact, 0)
    if not progress.failures:
        outcome.check()
    return Run(progress=progress, calls=control(aws, "trace"))
