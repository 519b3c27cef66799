"""Refuses changes that an existing deployment does not support, or that would lose data. The
commands check before they start the engine, and the program checks before it registers anything."""

from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from clickhouse_byoc.common.clouds import PUBLIC_CLOUDS
from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config import AnyConfig, ConfigError, Problem, load_file
from clickhouse_byoc.infra.config.stack import Cloud, StackKind
from clickhouse_byoc.infra.fixed.deletions import (
    cluster_holders,
    confirmation_problems,
    unknown_definitions,
)
from clickhouse_byoc.infra.fixed.refusal import NEW_STACK_REMEDY, problem
from clickhouse_byoc.infra.fixed.state import Resource, name_of, of_type
from clickhouse_byoc.infra.fixed.warehouse_keys import fixed_key_edits
from clickhouse_byoc.infra.nesting import find_components


def problems(file: Path, resources: Iterable[Resource]) -> str | None:
    """Returns the refused changes of a stack file as one text. An invalid file is reported by the
    configuration check instead."""
    try:
        wanted = load_file(file)
    except ConfigError:
        return None
    found = refused_changes(list(resources), wanted)
    return str(ConfigError(file.name, found)) if found else None


def refused_changes(resources: Sequence[Resource], wanted: AnyConfig) -> tuple[Problem, ...]:
    if other := tuple(other_stack(resources, wanted)):
        return other
    found = support_of(wanted.cloud).fixed_changes(resources, wanted)
    return (
        *found,
        *unknown_definitions(resources),
        *fixed_key_edits(resources, wanted),
        *confirmation_problems(cluster_holders(resources, wanted), wanted.allow_deletion),
    )


def other_stack(resources: Sequence[Resource], wanted: AnyConfig) -> Iterator[Problem]:
    """Refuses a state that another program created: that of another cloud, of onboarding, or one
    that uses the library. This program has none of its resources."""
    for component in find_components(resources):
        wrong = f"would delete the Deployment {name_of(component)}, which another program created"
        yield problem("name", wanted.name, wrong, "Use a stack of its own for this stack file")
    for cloud in Cloud:
        first_layer = "Encryption" if cloud in PUBLIC_CLOUDS else "Cluster"
        if not of_type(resources, f"byoc:{cloud}:{first_layer}"):
            continue
        wrong = "would delete the existing deployment with its keys, buckets and cluster"
        if cloud is not wanted.cloud:
            yield problem("cloud", wanted.cloud, wrong, f"Use {cloud}, or {NEW_STACK_REMEDY}")
        elif wanted.is_onboarding:
            yield problem(
                "kind", StackKind.ONBOARDING, wrong, "Use a stack of its own for onboarding"
            )
