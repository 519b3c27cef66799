"""Finds out for `byoc` what happened to interrupted and failed creations."""

from collections.abc import Sequence
from pathlib import Path

from clickhouse_byoc.common.clouds import PUBLIC_CLOUDS
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.pending.plan import LookupResult, LookupStatus, Pending


def look_up_pending(
    file: Path, creates: Sequence[Pending], environment: Environment, *, leaving: bool
) -> dict[str, LookupResult]:
    """Looks up only cloud resources; a resource type starts with its provider's name."""
    from clickhouse_byoc.infra.clouds import support_of
    from clickhouse_byoc.infra.config import ConfigError, load_file

    ours = [each for each in creates if each.type.partition(":")[0] in PUBLIC_CLOUDS]
    if not ours:
        return {}
    try:
        config = load_file(file)
    except ConfigError as error:
        why = f"{file.name} cannot be read: {len(error.problems)} problems"
        return {each.urn: LookupResult(fate=LookupStatus.UNKNOWN, why=why) for each in ours}
    return support_of(config.cloud).look_up_pending(ours, config, environment, leaving=leaving)
