"""Copies an image between stores by digest, for the selected processors."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

from infra.images.architectures import for_processors
from infra.images.manifest import BrokenOffError, Manifest, NotThereError, Store

AT_ONCE = 4
ATTEMPTS = 4


def copy(
    source: Store, version: str, target: Store, name: str | None, architectures: Sequence[str]
) -> Manifest:
    """Skips blobs that the target already has. Without a name, the image is only available by
    its digest. The digest stays the same, unless the source also has images for other
    processors."""
    found = for_processors(source, source.manifest(version), architectures)
    if found.is_index:
        for child in found.document["manifests"]:
            image = source.manifest(child["digest"])
            copy_blobs(source, image, target)
            put(target, image.digest, image)
    else:
        copy_blobs(source, found, target)
    put(target, name or found.digest, found)
    return found


def put(target: Store, version: str, image: Manifest) -> None:
    """Registries with immutable tags reject a second write, even of the same image."""
    with suppress(NotThereError):
        if target.manifest(version).digest == image.digest:
            return
    target.put_manifest(version, image)


def copy_blobs(source: Store, image: Manifest, target: Store) -> None:
    def one(digest: str) -> None:
        if target.has_blob(digest):
            return
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder) / "blob"
            download(source, digest, file)
            target.upload(digest, file)

    with ThreadPoolExecutor(AT_ONCE) as pool:
        list(pool.map(one, dict.fromkeys(blobs(image))))


def download(source: Store, digest: str, file: Path) -> None:
    for _ in range(ATTEMPTS - 1):
        with suppress(BrokenOffError):
            return source.download(digest, file)
    return source.download(digest, file)


def blobs(image: Manifest) -> Iterator[str]:
    document = image.document
    yield document["config"]["digest"]
    for layer in document["layers"]:
        yield layer["digest"]
