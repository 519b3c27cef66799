"""What Terraform proposes as the next state: the configuration, and the computed values of the
present state. The provider turns it into a plan."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from clickhouse_byoc.local.plugins.provider import UNKNOWN
from clickhouse_byoc.local.plugins.terraform.schema import ValueType
from clickhouse_byoc.local.plugins.terraform.values import terraform_name


def proposed(type_: ValueType, prior: Any, config: Any) -> Any:
    if not type_.is_block:
        return prior if config is None and type_.computed else config
    if not prior or config is None or config is UNKNOWN:
        return config
    if type_.kind == "object":
        return {n: proposed(field, prior[n], config[n]) for n, field in type_.fields.items()}
    if type_.kind == "map":
        return {key: proposed(type_.item, prior.get(key), item) for key, item in config.items()}
    if type_.kind == "list":
        earlier = dict(enumerate(prior))
        return [proposed(type_.item, earlier.get(n), item) for n, item in enumerate(config)]
    # Items of a set have no position: an item stays if the configuration would not change it.
    return [
        next((old for old in prior if proposed(type_.item, old, item) == old), item)
        for item in config
    ]


def ignoring(config: Any, prior: Any, path: Sequence[str]) -> Any:
    """The configuration, with the present value at a path of Pulumi's `ignore_changes`."""
    if not path:
        return prior
    if isinstance(config, list) and isinstance(prior, list) and len(config) == len(prior):
        return [ignoring(*pair, path) for pair in zip(config, prior, strict=True)]
    if isinstance(config, dict) and isinstance(prior, dict):
        name = path[0] if path[0] in prior else terraform_name(path[0], prior)
        if name is not None:
            return {**config, name: ignoring(config.get(name), prior[name], path[1:])}
    return config
