"""The AWS profile that `byoc` provides for a stack's program."""

from pathlib import Path
from typing import Any


def profile(file: Path) -> dict[str, Any] | None:
    """Returns None if the program needs no profile, or if its configuration is invalid."""
    from clickhouse_byoc.infra.clouds import support_of
    from clickhouse_byoc.infra.config import ConfigError, load_file

    try:
        config = load_file(file)
    except ConfigError:
        return None  # reported by the configuration check
    return support_of(config.cloud).profile(config)
