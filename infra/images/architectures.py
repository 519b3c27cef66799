"""Selects the images of an index by processor."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Iterable, Sequence
from pathlib import Path

from clickhouse_byoc.infra.images.manifest import (
    ImageNotFoundError,
    Json,
    Manifest,
    Store,
    manifest_of,
)

PROVENANCE_OF = "vnd.docker.reference.digest"
"""An index uses this annotation for attestations about its other images."""


def for_processors(source: Store, image: Manifest, architectures: Sequence[str]) -> Manifest:
    """Raises NotThereError if a processor has no image."""
    if not image.is_index:
        require(architectures, [configuration(source, image)["architecture"]])
        return image
    images = image.document["manifests"]
    wanted = [each for each in images if runs_on(each) in architectures]
    require(architectures, map(runs_on, wanted))
    digests = {each["digest"] for each in wanted}
    kept = [each for each in images if each in wanted or provenance(each) in digests]
    if kept == images:
        return image
    return manifest_of({**image.document, "manifests": kept}, image.media_type)


def require(architectures: Sequence[str], there: Iterable[str]) -> None:
    if missing := set(architectures) - set(there):
        raise ImageNotFoundError(f"there is no image for {', '.join(sorted(missing))}")


def configuration(source: Store, image: Manifest) -> Json:
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "config"
        source.download(image.document["config"]["digest"], file)
        read: Json = json.loads(file.read_bytes())
        return read


def runs_on(image: Json) -> str:
    """Returns the architecture, or an empty string for anything other than a Linux image."""
    platform = image.get("platform", {})
    architecture: str = platform.get("architecture", "") if platform.get("os") == "linux" else ""
    return architecture


def provenance(image: Json) -> str | None:
    of: str | None = image.get("annotations", {}).get(PROVENANCE_OF)
    return of
