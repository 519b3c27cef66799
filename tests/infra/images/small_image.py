"""An image with one layer, for tests that copy or inspect one."""

from pathlib import Path

from clickhouse_byoc.infra.images.image import Base, Settings, made_image
from clickhouse_byoc.infra.images.layout import Layout


def write_image(
    root: Path, layout: Path, *, name: str, settings: Settings, architecture: str = "amd64"
) -> str:
    """Creates an image with one layer from the folder that becomes / in containers, and returns
    its digest. `tar -C LAYOUT -c .` creates an archive that containerd and podman can load."""
    target = Layout(layout).create()
    image = made_image(target, Base(), [target.put_layer(root)], settings, architecture)
    target.put_manifest(name, image)
    return image.digest
