"""Images have a fixed tag or digest."""

from clickhouse_byoc.policies.cel import Cel, Each
from clickhouse_byoc.policies.frameworks import SUPPLY_CHAIN
from clickhouse_byoc.policies.pods import WORKLOADS, per_container
from clickhouse_byoc.policies.rule import Rule, Severity


def is_floating(image: str) -> bool:
    """What follows the name: a tag, or the digits of a digest."""
    _, _, tag = image.rpartition("/")[2].partition(":")
    return tag in {"", "latest"}


RULE = Rule(
    name="kubernetes-image-tag",
    severity=Severity.HIGH,
    summary="Images have a fixed tag or digest.",
    remedy="Add the version or, better, the digest to the image name.",
    resource_types=WORKLOADS,
    frameworks=(*SUPPLY_CHAIN,),
    check=per_container(
        lambda c: is_floating(c["image"]), "uses the tag latest, which can change at any time."
    ),
    cel=Cel(
        each=Each.CONTAINER,
        holds="c.image.matches(':[^:/]+$') && !c.image.endsWith(':latest')",
    ),
)
