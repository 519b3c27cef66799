"""The parts of an image reference."""

import re


def repository_of(image: str) -> str:
    """An image reference without tag and digest."""
    name = image.partition("@")[0]
    head, _, last = name.rpartition("/")
    last = last.partition(":")[0]
    return f"{head}/{last}" if head else last


def tag_of(image: str) -> str:
    return image.partition("@")[0].rpartition("/")[2].partition(":")[2]


def release_of(image: str) -> tuple[int, ...] | None:
    """Year and month, as in (26, 9). None for a tag that is not a version, such as `latest`."""
    found = re.match(r"(\d+)\.(\d+)(?![^.-])", tag_of(image))
    return (int(found[1]), int(found[2])) if found else None


def image_of(image: str, version: str) -> str:
    return f"{repository_of(image)}:{version}" if version else image
