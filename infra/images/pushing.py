"""Copies the images of a deployment to a registry, each to a repository with the same name."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.infra.aws.ecr import ensure_repository
from clickhouse_byoc.infra.images.copying import copy
from clickhouse_byoc.infra.images.layout import Layout, name_of
from clickhouse_byoc.infra.images.manifest import ImageError, ImageNotFoundError, Store
from clickhouse_byoc.infra.images.reference import Reference, parse
from clickhouse_byoc.infra.images.registry import Repository

Say = Callable[[str], None]
PREFIX = "clickhouse-byoc"
SHORT_DIGEST_LENGTH = 12


def push(
    layout: Path, registry: str, say: Say, *, image: str = ImageName.CONTROL, tag: str | None = None
) -> str:
    """Pushes the latest image that was built, for all of its processors, and returns its
    reference."""
    store = Layout(layout)
    names = [name_of(each) for each in store.images]
    built = [name for name in names if name.startswith(f"{PREFIX}/{image}:")]
    if not built:
        raise ImageNotFoundError(
            f"{layout} has no image {image}: run `byoc image build --image {image}` first"
        )
    name = built[-1]
    found = store.manifest(name)
    architectures = [each["platform"]["architecture"] for each in found.document["manifests"]]
    digest = found.digest.removeprefix("sha256:")[:SHORT_DIGEST_LENGTH]
    own = f"{parse(name).tag}-{digest}"  # a registry may reject a tag that another image has
    wanted = target(registry, image, tag or own)
    return send(store, name, wanted, architectures, say)


def mirror(
    images: Mapping[ImageName, str], registry: str, architectures: Sequence[str], say: Say
) -> dict[ImageName, str]:
    """Copies each image from the registry in its reference."""
    sent = {}
    for name, reference in images.items():
        source = parse(reference)
        wanted = target(registry, name.value, source.tag)
        sent[name] = send(Repository(source), source.version, wanted, architectures, say)
    return sent


def send(
    source: Store, version: str, wanted: Reference, architectures: Sequence[str], say: Say
) -> str:
    say(f"{wanted}")
    ensure_repository(wanted, os.environ)
    try:
        copied = copy(source, version, Repository(wanted), wanted.tag or None, architectures)
    except ImageError as error:
        raise ImageError(f"{wanted.repository}: {error}") from error
    return f"{wanted}@{copied.digest}"


def target(registry: str, name: str, tag: str) -> Reference:
    host, _, folder = registry.removeprefix("https://").strip("/").partition("/")
    repository = f"{folder}/{name}" if folder else name
    return Reference(registry=host, repository=repository, tag=tag)
