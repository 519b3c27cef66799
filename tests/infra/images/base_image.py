"""A base image in the form of the official Python image."""

from __future__ import annotations

from pathlib import Path

from clickhouse_byoc.infra.images.control_image import ARCHITECTURES
from clickhouse_byoc.infra.images.image import Base, Settings, made_image
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.manifest import INDEX, manifest_of


def base(folder: Path, *env: str) -> Path:
    """As the official image is: an index of processors, and its version of Python in a variable."""
    (folder / "root" / "etc").mkdir(parents=True)
    layout = Layout(folder / "base").create()
    layer = layout.put_layer(folder / "root")
    entries = []
    for architecture in ARCHITECTURES:
        variables = dict(each.split("=") for each in env)
        image = made_image(layout, Base(), [layer], Settings(env=variables), architecture)
        layout.put_manifest(image.digest, image)
        platform = {"os": "linux", "architecture": architecture}
        entries.append({**image.descriptor, "platform": platform})
    document = {"schemaVersion": 2, "mediaType": INDEX, "manifests": entries}
    layout.put_manifest("python:3.14", manifest_of(document, INDEX))
    return layout.folder
