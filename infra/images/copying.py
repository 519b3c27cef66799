"""Copies an image between stores by digest, for the selected processors."""

from __future__ import annotations

import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

from clickhouse_byoc.infra.images.architectures import for_processors
from clickhouse_byoc.infra.images.manifest import (
    ImageNotFoundError,
    Manifest,
    Store,
    TransferInterruptedError,
)

MAX_PARALLEL_COPIES = 4
PAUSES_S = (0, 2, 4, 8)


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
    with suppress(ImageNotFoundError):
        if target.manifest(version).digest == image.digest:
            return
    target.put_manifest(version, image)


def copy_blobs(source: Store, image: Manifest, target: Store) -> None:
    def one(digest: str) -> None:
        if target.has_blob(digest):
            return
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder) / "blob"
            transfer(source.download, digest, file)
            transfer(target.upload, digest, file)

    with ThreadPoolExecutor(MAX_PARALLEL_COPIES) as pool:
        list(pool.map(one, dict.fromkeys(blobs(image))))


def transfer(attempt: Callable[[str, Path], None], digest: str, file: Path) -> None:
    """Starts a broken transfer again from its beginning."""
    for pause_s in PAUSES_S:
        with suppress(TransferInterruptedError):
            return attempt(digest, file)
        time.sleep(pause_s)
    return attempt(digest, file)


def blobs(image: Manifest) -> Iterator[str]:
    document = image.document
    yield document["config"]["digest"]
    for layer in document["layers"]:
        yield layer["digest"]
