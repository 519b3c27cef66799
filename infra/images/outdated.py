"""Recognizes a control image of an older release. The other resources of this release rely on
programs that such an image does not have."""

from __future__ import annotations

import re

from clickhouse_byoc.components.errors import ComponentError
from clickhouse_byoc.components.kubernetes.images import build_option, is_unpublished
from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.components.kubernetes.release import VERSION
from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.images.deployed import images_of

LABEL = "org.opencontainers.image.version"
NUMBERS = r"\d+\.\d+\.\d+"
RELEASE_TAG_PATTERN = re.compile(rf".*/control(?:-\w+)?:v?({NUMBERS})(?:-[0-9a-f]{{12}})?(?:@.*)?")
"""Matches the names that `byoc image push`, `byoc image mirror` and the release workflow give the
image."""


def require_current_image(config: AnyConfig) -> None:
    """Goes by the tag, so it needs no registry."""
    release = release_in_tag(images_of(config)[ImageName.CONTROL])
    if is_older(release):
        raise ComponentError(f"{outdated_message(release)}: {how_to_update(config)}.")


def release_in_tag(reference: str) -> str:
    """Returns an empty string if the tag names no release."""
    found = RELEASE_TAG_PATTERN.fullmatch(reference)
    return found[1] if found else ""


def is_older(release: str) -> bool:
    """Returns False for an unknown release."""
    return bool(re.fullmatch(NUMBERS, release)) and numbers(release) < numbers(VERSION)


def numbers(release: str) -> list[int]:
    return [int(part) for part in re.findall(r"\d+", release)]


def outdated_message(release: str) -> str:
    return f"byoc:platform.images.control is the image of release {release}, but this is {VERSION}"


def how_to_update(config: AnyConfig) -> str:
    default = images_of(config, {})[ImageName.CONTROL]
    if is_unpublished(default):
        return how_to_build(default)
    return "remove that key, or run `byoc image mirror REGISTRY --stack STACK --write`"


def how_to_build(reference: str) -> str:
    option = build_option(reference)
    return (
        f"run `byoc image build{option}` and"
        f" `byoc image push REGISTRY{option} --stack STACK --write`"
    )
