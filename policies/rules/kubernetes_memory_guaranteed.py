"""Containers of a StatefulSet request all the memory they can use."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, Each, field
from clickhouse_byoc.policies.frameworks import CAPACITY
from clickhouse_byoc.policies.pods import STATEFUL_SET, containers
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at

LIMIT = field("c", "resources.limits.memory", "''")
REQUEST = field("c", "resources.requests.memory", LIMIT)


def check(props: Props) -> Iterator[str]:
    """The request defaults to the limit."""
    for container in containers(props):
        limit = at(container, "resources.limits.memory")
        request = at(container, "resources.requests.memory") or limit
        if limit and request != limit:
            yield (
                f"Container {container['name']} requests {request} but can use {limit}, so it is"
                " killed first when its node runs out of memory."
            )


RULE = Rule(
    name="kubernetes-memory-guaranteed",
    severity=Severity.LOW,
    summary="Containers of a StatefulSet request all the memory they can use.",
    remedy="Set resources.requests.memory to the value of resources.limits.memory.",
    resource_types=(STATEFUL_SET,),
    frameworks=(*CAPACITY,),
    check=check,
    cel=Cel(
        each=Each.RESERVED,
        kinds=("StatefulSet",),
        holds=f"{LIMIT} == '' || {REQUEST} == {LIMIT}",
    ),
)
