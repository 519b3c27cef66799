"""The operator's access, as the stack file describes it."""

from pathlib import Path
from typing import Any

from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config.valid import load_valid
from clickhouse_byoc.operations.deployments.operator_access import Level, OperatorAccess, Step
from clickhouse_byoc.operations.deployments.program import Environment


def operator_access(file: Path) -> OperatorAccess:
    config = load_valid(file)
    return support_of(config.cloud).operator_access(config)


def onboarding_template(file: Path, tool: str) -> dict[str, Any]:
    config = load_valid(file)
    return support_of(config.cloud).onboarding_template(config, tool)


def access_steps(file: Path, level: Level, environment: Environment) -> tuple[Step, ...]:
    config = load_valid(file)
    return support_of(config.cloud).access_steps(config, level, environment)
