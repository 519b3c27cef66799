"""Manifests of images, and the interface of image stores: registries and folders."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

Json = dict[str, Any]

INDEX = "application/vnd.oci.image.index.v1+json"
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
DOCKER_INDEX = "application/vnd.docker.distribution.manifest.list.v2+json"
DOCKER_MANIFEST = "application/vnd.docker.distribution.manifest.v2+json"
KINDS = (INDEX, DOCKER_INDEX, MANIFEST, DOCKER_MANIFEST)


class ImageError(Exception):
    """An image cannot be read or written; the text is for the user."""


class ImageNotFoundError(ImageError):
    pass


class TransferInterruptedError(ImageError):
    """The connection ended during the transfer of a blob; a retry can succeed."""


@dataclass(frozen=True, kw_only=True)
class Manifest:
    """An image, or an index of images by processor; byte for byte, because of the digest."""

    content: bytes
    media_type: str

    @property
    def digest(self) -> str:
        return digest_of(self.content)

    @property
    def is_index(self) -> bool:
        return self.media_type in (INDEX, DOCKER_INDEX)

    @property
    def document(self) -> Json:
        read: Json = json.loads(self.content)
        return read

    @property
    def descriptor(self) -> Json:
        return {"mediaType": self.media_type, "digest": self.digest, "size": len(self.content)}


def manifest_of(document: Mapping[str, Any], media_type: str) -> Manifest:
    """Serializes a document so that equal documents have equal digests."""
    content = json.dumps(document, separators=(",", ":"), sort_keys=True).encode()
    return Manifest(content=content, media_type=media_type)


def digest_of(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


class Store(Protocol):
    """`version` is a tag or a digest."""

    def manifest(self, version: str) -> Manifest: ...

    def put_manifest(self, version: str, manifest: Manifest) -> None: ...

    def has_blob(self, digest: str) -> bool: ...

    def download(self, digest: str, file: Path) -> None: ...

    def upload(self, digest: str, file: Path) -> None: ...
