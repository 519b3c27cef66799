"""What node pools have in common in every cloud: purposes, names, labels and taints."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator, wrong


class PoolPurpose(StrEnum):
    SYSTEM = "system"
    WORKLOAD = "workload"


class Architecture(StrEnum):
    X86 = "x86_64"
    ARM = "arm64"


class TaintEffect(StrEnum):
    NO_SCHEDULE = "noSchedule"
    PREFER_NO_SCHEDULE = "preferNoSchedule"
    NO_EXECUTE = "noExecute"


PoolName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[a-z]([a-z0-9-]{0,18}[a-z0-9])?",
            "is not a valid name",
            "Use 1 to 20 lower-case letters, digits and hyphens, beginning with a letter",
        )
    ),
]

NAME = r"[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?"
_label_name = pattern_validator(
    rf"([a-z0-9]([a-z0-9.-]{{0,251}}[a-z0-9])?/)?{NAME}",
    "is not a valid label name",
    "Use a name such as team or example.com/team",
)
RESERVED_DOMAINS = ("kubernetes.io", "k8s.io", "byoc.clickhouse.dev")


def own_name(*reserved: str) -> Callable[[str], str]:
    """Accepts names of labels and taints that neither Kubernetes, the deployment nor the cloud
    uses. `reserved` has the cloud's domains."""

    def check(value: str) -> str:
        domain = _label_name(value).rpartition("/")[0]
        if any(
            domain == name or domain.endswith(f".{name}") for name in (*RESERVED_DOMAINS, *reserved)
        ):
            raise wrong(
                f"uses the reserved domain {domain}",
                "Use a name of your own, such as example.com/team",
            )
        return value

    return check


LabelValue = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            rf"({NAME})?",
            "is not a valid label value",
            "Use up to 63 letters, digits, dots and hyphens",
        )
    ),
]


class Taint(Section):
    """Each cloud narrows the key, because it reserves domains of its own."""

    key: str = Field(description="Key of the taint", examples=["example.com/dedicated"])
    value: LabelValue = Field(
        "", description="Value of the taint, which a pod's toleration can match"
    )
    effect: TaintEffect = Field(
        TaintEffect.NO_SCHEDULE, description="What happens to pods that do not tolerate the taint"
    )


class Pool(Section):
    name: PoolName = Field(description="Name of the pool", examples=["workload"])
    purpose: PoolPurpose = Field(
        description="system (controller, monitoring, ingress) or workload (ClickHouse, Keeper)",
        examples=["workload"],
    )

    if TYPE_CHECKING:  # each cloud declares these with its own limits
        min_nodes: int
        max_nodes: int
        taints: tuple[Taint, ...]

    @property
    def takes_our_pods(self) -> bool:
        """Pods of the deployment only tolerate the deployment's own taint."""
        return all(taint.effect is TaintEffect.PREFER_NO_SCHEDULE for taint in self.taints)


def pool_findings(pools: Sequence[Pool]) -> Iterator[Finding]:
    """Each purpose needs a pool that accepts the deployment's pods."""
    for purpose in PoolPurpose:
        if all(pool.purpose is not purpose for pool in pools):
            yield Finding(
                ("cluster", "nodePools"),
                f"has no {purpose.value} pool",
                "Add at least one system and one workload pool",
            )
        elif not any(pool.purpose is purpose and pool.takes_our_pods for pool in pools):
            index = next(i for i, pool in enumerate(pools) if pool.purpose is purpose)
            yield Finding(
                ("cluster", "nodePools", index, "taints"),
                f"keep the deployment's own pods off all {purpose.value} pools",
                f"Use effect: preferNoSchedule, or keep one {purpose.value} pool without taints",
            )
    names = [pool.name for pool in pools]
    for index, name in enumerate(names):
        if name in names[:index]:
            yield Finding(
                ("cluster", "nodePools", index, "name"), "is used twice", "Use a unique name"
            )
        yield from own_findings(pools[index], ("cluster", "nodePools", index))


def own_findings(pool: Pool, path: tuple[str | int, ...]) -> Iterator[Finding]:
    if pool.min_nodes > pool.max_nodes:
        yield Finding(
            (*path, "minNodes"),
            f"is greater than maxNodes, {pool.max_nodes}",
            f"Use {pool.max_nodes} or fewer",
            also=((*path, "maxNodes"),),
        )
    taints = [(taint.key, taint.effect) for taint in pool.taints]
    for position, taint in enumerate(taints):
        if taint in taints[:position]:
            yield Finding(
                (*path, "taints", position), "is a duplicate", "List each key and effect once"
            )


def zone_findings(
    used: Sequence[str] | None, zones: Sequence[str], path: tuple[str | int, ...]
) -> Iterator[Finding]:
    """`used` are the zones of a pool, and `zones` those of the network."""
    for position, zone in enumerate(used or ()):
        if zone not in zones:
            yield Finding(
                (*path, "zones", position),
                "is not a zone of the network",
                f"Use {', '.join(zones)}",
                also=(("network", "zones"), ("region",)),
            )
