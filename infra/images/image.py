"""An image for one processor: its layers and how containers start."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from clickhouse_byoc.infra.images.layer import Layer
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.manifest import MANIFEST, Json, Manifest, manifest_of

CONFIG = "application/vnd.oci.image.config.v1+json"
LAYER = "application/vnd.oci.image.layer.v1.tar+gzip"
DOCKER_LAYER = "application/vnd.docker.image.rootfs.diff.tar.gzip"
CREATED = "1970-01-01T00:00:00Z"


@dataclass(frozen=True, kw_only=True)
class Settings:
    """Start command and environment, unless the pod overrides them."""

    user: str = ""
    env: Mapping[str, str] = field(default_factory=dict)
    command: tuple[str, ...] = ()
    health: tuple[str, ...] = ()
    labels: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, kw_only=True)
class Base:
    """The base for new layers: manifest and configuration of an image, or empty."""

    manifest: Json = field(default_factory=dict)
    config: Json = field(default_factory=dict)


def made_image(
    layout: Layout, base: Base, layers: Sequence[Layer], settings: Settings, architecture: str
) -> Manifest:
    """Stores the image's configuration; all layers must already be in the layout."""
    below = base.config.get("rootfs", {}).get("diff_ids", [])
    config = {
        "architecture": architecture,
        "os": "linux",
        "created": CREATED,
        "config": merge_settings(base.config.get("config", {}), settings),
        "rootfs": {"type": "layers", "diff_ids": [*below, *(layer.diff_id for layer in layers)]},
        "history": [*base.config.get("history", ()), *map(history, layers)],
    }
    manifest = {
        "schemaVersion": 2,
        "mediaType": MANIFEST,
        "config": layout.put_document(config, CONFIG),
        "layers": [*map(as_oci, base.manifest.get("layers", ())), *map(descriptor, layers)],
    }
    return manifest_of(manifest, MANIFEST)


def merge_settings(below: Json, settings: Settings) -> Json:
    env = dict(word.split("=", 1) for word in below.get("Env") or ()) | dict(settings.env)
    wanted = {
        "User": settings.user,
        "Env": [f"{name}={value}" for name, value in env.items()],
        "Cmd": list(settings.command),
        "Healthcheck": {"Test": ["CMD", *settings.health]} if settings.health else None,
        "Labels": {**(below.get("Labels") or {}), **settings.labels},
    }
    return {**below, **{name: value for name, value in wanted.items() if value}}


def history(layer: Layer) -> Json:
    del layer
    return {"created": CREATED, "created_by": "byoc image build"}


def descriptor(layer: Layer) -> Json:
    return {"mediaType": LAYER, "digest": layer.digest, "size": layer.size_bytes}


def as_oci(layer: Json) -> Json:
    """Docker's name for the same media type. A manifest must not mix the two."""
    return {**layer, "mediaType": LAYER} if layer["mediaType"] == DOCKER_LAYER else layer
