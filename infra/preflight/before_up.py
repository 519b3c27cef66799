"""The checks that `byoc up` runs before planning, for problems that would interrupt it."""

from pathlib import Path

from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config import ConfigError, load_file
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.preflight.images import problem_before_up


def account_problems(file: Path, environment: Environment) -> str | None:
    """Returns the problems with the images and the account as one text."""
    found = (problem_before_up(file, environment), problems(file, environment))
    return "\n".join(filter(None, found)) or None


def problems(file: Path, environment: Environment) -> str | None:
    """All problems as one text. `up` itself reports what could not be checked."""
    try:
        config = load_file(file)
    except ConfigError:
        return None  # reported by the configuration check
    if config.is_onboarding:
        return None
    wrong = support_of(config.cloud).problems_before_up(config, environment)
    return "\n".join(f"{r.subject}: {r.found}\n  {r.remedy}" for r in wrong) or None
