"""Searches the account of a stack file after its deployment was deleted."""

from pathlib import Path
from typing import Any

from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config import ConfigError, load_file
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.orphans.report import as_document, lines
from clickhouse_byoc.infra.orphans.scan import Scan, Unknown


def find_leftovers(file: Path, environment: Environment) -> tuple[bool, dict[str, Any], list[str]]:
    """Whether nothing is left, and the result as a document and as lines."""
    try:
        config = load_file(file)
        found = support_of(config.cloud).leftovers(config, environment, ())
    except ConfigError as error:
        why = f"{file.name} cannot be read: {len(error.problems)} problems"
        found = Scan(orphans=(), unknown=(Unknown(kind="everything", why=why),))
        return False, as_document(found), lines(file.name, found)
    return found.is_clean, as_document(found), lines(config.name, found)
