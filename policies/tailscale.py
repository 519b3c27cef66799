"""Containers that run Tailscale's agent."""

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.pods import Block, containers
from clickhouse_byoc.policies.rule import Check, Props
from clickhouse_byoc.policies.shapes import as_list


def is_agent(container: Block) -> bool:
    return "/tailscale:" in container["image"] or container["image"].endswith("/tailscale")


def per_agent(check_one: Callable[[Mapping[str, Any]], Iterator[str]]) -> Check:
    """Check the environment of every agent: by name, the value or its `valueFrom` block."""

    def check(props: Props) -> Iterator[str]:
        for container in containers(props):
            if is_agent(container):
                yield from check_one(environment(container))

    return check


def environment(container: Block) -> dict[str, Any]:
    return {
        variable["name"]: variable.get("valueFrom") or variable.get("value", "")
        for variable in as_list(container.get("env"))
    }
