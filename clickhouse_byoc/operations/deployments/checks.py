"""Checks before the engine starts. Each raises InvalidRequestError with all problems at once.

Each imports the configuration models when it runs: commands that only read do not need them.
"""

from __future__ import annotations

from pathlib import Path

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.deployments.deployment import Deployment, stack_file


def check_configuration(project: Path, stack: str) -> None:
    from clickhouse_byoc.infra.config.file_problems import configuration_problems

    file = stack_file(project, stack)
    if not file.is_file():
        names = sorted(path.name for path in project.glob("Pulumi.*.yaml"))
        raise InvalidRequestError(
            f"There is no stack file {file.name} in {project}.",
            f"Stack files here: {', '.join(names) or 'none'}.",
        )
    if problems := configuration_problems(file):
        raise InvalidRequestError(problems, f"Fix {file.name}. `byoc config docs` lists every key.")


def check_fixed(deployment: Deployment) -> None:
    """Settings that cannot change once the deployment exists."""
    from clickhouse_byoc.infra.fixed import guard

    file = deployment.stack_file
    resources = deployment.read_ahead().get("resources") or ()
    if problems := guard.problems(file, resources):
        raise InvalidRequestError(
            problems, f"Undo the change in {file.name}, or follow the advice above."
        )


def check_account(deployment: Deployment) -> None:
    """Problems that would interrupt an update. Read-only."""
    from clickhouse_byoc.infra.preflight.before_up import account_problems

    if problems := account_problems(deployment.stack_file, deployment.environment):
        raise InvalidRequestError(problems, "`byoc preflight` checks the rest of the account.")
