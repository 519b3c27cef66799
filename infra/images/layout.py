"""An OCI image layout: a folder that stores images by digest, like a registry."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

from clickhouse_byoc.infra.images.layer import Layer, write_layer
from clickhouse_byoc.infra.images.manifest import (
    INDEX,
    MANIFEST,
    ImageNotFoundError,
    Json,
    Manifest,
    manifest_of,
)

REF_NAME = "org.opencontainers.image.ref.name"
CONTAINERD_NAME = "io.containerd.image.name"
"""`ctr images import` and the kubelet's runtime use this name."""


class Layout:
    """Versions are full names, such as registry/repository:tag."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def create(self) -> Layout:
        (self.folder / "blobs" / "sha256").mkdir(parents=True, exist_ok=True)
        (self.folder / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')
        return self

    def blob(self, digest: str) -> Path:
        algorithm, _, value = digest.partition(":")
        return self.folder / "blobs" / algorithm / value

    @property
    def images(self) -> list[Json]:
        file = self.folder / "index.json"
        listed: list[Json] = json.loads(file.read_text())["manifests"] if file.exists() else []
        return listed

    def manifest(self, version: str) -> Manifest:
        digests = {name_of(image): image["digest"] for image in self.images}
        digest = digests.get(version, version)
        if not (digest.startswith("sha256:") and self.has_blob(digest)):
            raise ImageNotFoundError(f"{self.folder} has no image {version}")
        content = self.blob(digest).read_bytes()
        document = json.loads(content)
        implied = INDEX if "manifests" in document else MANIFEST
        return Manifest(content=content, media_type=document.get("mediaType", implied))

    def put_manifest(self, version: str, manifest: Manifest) -> None:
        """Adds the image under its name, replacing any previous one."""
        self.blob(manifest.digest).write_bytes(manifest.content)
        if version == manifest.digest:
            return
        named = {
            **manifest.descriptor,
            "annotations": {REF_NAME: version, CONTAINERD_NAME: full_name(version)},
        }
        others = [each for each in self.images if name_of(each) != version]
        document = {"schemaVersion": 2, "mediaType": INDEX, "manifests": [*others, named]}
        (self.folder / "index.json").write_text(json.dumps(document, indent=1))

    def has_blob(self, digest: str) -> bool:
        return self.blob(digest).exists()

    def download(self, digest: str, file: Path) -> None:
        shutil.copyfile(self.blob(digest), file)

    def upload(self, digest: str, file: Path) -> None:
        shutil.copyfile(file, self.blob(digest))

    def document(self, digest: str) -> Json:
        read: Json = json.loads(self.blob(digest).read_bytes())
        return read

    def put_document(self, document: Json, media_type: str) -> Json:
        """Stores it and returns its descriptor."""
        written = manifest_of(document, media_type)
        self.blob(written.digest).write_bytes(written.content)
        return written.descriptor

    def put_layer(self, root: Path) -> Layer:
        draft = self.folder / "blobs" / f"draft-{root.name}"
        try:
            layer = write_layer(root, draft)
            draft.rename(self.blob(layer.digest))
        finally:
            draft.unlink(missing_ok=True)
        return layer


def name_of(image: Json) -> str:
    name: str = image.get("annotations", {}).get(REF_NAME, "")
    return name


def full_name(name: str) -> str:
    """Adds what container runtimes add to a name that has no registry."""
    first, slash, _ = name.partition("/")
    if not slash:
        return f"docker.io/library/{name}"
    return name if "." in first or ":" in first else f"docker.io/{name}"
