"""Rules for container images."""

import re
from collections.abc import Iterator, Sequence

from clickhouse_byoc.policies.cel import Cel, Each, quoted
from clickhouse_byoc.policies.frameworks import SUPPLY_CHAIN
from clickhouse_byoc.policies.pods import WORKLOADS, containers, per_container
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity

DOCKER = "docker.io/library/"


def check_image_registry(props: Props, parameters: Parameters) -> Iterator[str]:
    listed = re.compile(pattern(parameters["registries"]))
    for container in containers(props):
        image = full_image_name(container["image"])
        if not listed.match(image):
            yield (
                f"Container {container['name']} runs {image}, which is not from an approved"
                " registry."
            )


def full_image_name(image: str) -> str:
    """A name without a registry refers to an official image on Docker Hub."""
    return image if "/" in image else f"{DOCKER}{image}"


def pattern(registries: Sequence[str]) -> str:
    """Matches the start of an image name. A star matches part of a host name and stops at a slash,
    because anyone can choose what follows."""
    starts = ("[^/]*".join(map(re.escape, registry.split("*"))) for registry in registries)
    return f"^({'|'.join(starts)})"


def listed_image(parameters: Parameters) -> str:
    image = f"(c.image.contains('/') ? c.image : {quoted(DOCKER)} + c.image)"
    return f"{image}.matches({quoted(pattern(parameters['registries']))})"


IMAGE_REGISTRY = Rule(
    name="kubernetes-image-registry",
    severity=Severity.HIGH,
    summary="Images come from approved registries.",
    remedy=(
        "Copy the image to an approved registry, or add its registry to this rule's parameters."
    ),
    resource_types=WORKLOADS,
    frameworks=SUPPLY_CHAIN,
    parameters={
        "registries": [
            "quay.io/",
            "ghcr.io/",
            "registry.k8s.io/",
            "public.ecr.aws/",
            "clickhouse/",
            "clickhouse-byoc/",
            "grafana/",
            "docker.io/library/",
            "*.amazonaws.com/",
            "*.pkg.dev/",
            "*.azurecr.io/",
        ]
    },
    check=check_image_registry,
    cel=Cel(each=Each.CONTAINER, holds=listed_image),
)


def is_floating(image: str) -> bool:
    """What follows the name: a tag, or the digits of a digest."""
    _, _, tag = image.rpartition("/")[2].partition(":")
    return tag in {"", "latest"}


IMAGE_TAG = Rule(
    name="kubernetes-image-tag",
    severity=Severity.HIGH,
    summary="Images have a fixed tag or digest.",
    remedy="Add the version or, better, the digest to the image name.",
    resource_types=WORKLOADS,
    frameworks=SUPPLY_CHAIN,
    check=per_container(
        lambda c: is_floating(c["image"]), "uses the tag latest, which can change at any time."
    ),
    cel=Cel(
        each=Each.CONTAINER,
        holds="c.image.matches(':[^:/]+$') && !c.image.endsWith(':latest')",
    ),
)
