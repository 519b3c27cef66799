"""Images go to a genuine registry, from there to another place and back, by digest."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.infra.images.copying import copy
from clickhouse_byoc.infra.images.image import Base, Settings, made_image
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.manifest import INDEX, ImageNotFoundError, Manifest, manifest_of
from clickhouse_byoc.infra.images.reference import parse
from clickhouse_byoc.infra.images.registry import Repository

BOTH = ("amd64", "arm64")


def entry(image: Manifest, platform: str, **more: Any) -> dict[str, Any]:
    system, _, architecture = platform.partition("/")
    return {**image.descriptor, "platform": {"os": system, "architecture": architecture}, **more}


@pytest.fixture
def layout(folder: Path, tmp_path: Path) -> Layout:
    """As the images of others are: two processors that we have, one that we do not, Windows, and
    what is known of how the first was built."""
    target = Layout(tmp_path / "layout").create()
    layers = [target.put_layer(folder)]

    def made(word: str) -> Manifest:
        image = made_image(target, Base(), layers, Settings(user=word), "amd64")
        target.put_manifest(image.digest, image)
        return image

    amd, arm, power, windows, provenance = map(made, ("amd", "arm", "ppc", "win", "known"))
    images = [
        entry(amd, "linux/amd64"),
        entry(arm, "linux/arm64"),
        entry(power, "linux/ppc64le"),
        entry(windows, "windows/amd64"),
        entry(
            provenance, "unknown/unknown", annotations={"vnd.docker.reference.digest": amd.digest}
        ),
    ]
    for name, members in (("all:1", images), ("two:1", images[:2])):
        index = {"schemaVersion": 2, "mediaType": INDEX, "manifests": members}
        target.put_manifest(name, manifest_of(index, INDEX))
    return target


def test_an_image_for_our_processors_keeps_its_digest(layout: Layout, address: str) -> None:
    target = Repository(parse(f"{address}/mirror/two"))
    sent = copy(layout, "two:1", target, "1", BOTH)
    assert sent.digest == layout.manifest("two:1").digest == target.manifest("1").digest
    for image in sent.document["manifests"]:
        assert target.manifest(image["digest"]).content == layout.manifest(image["digest"]).content


def test_other_processors_stay_behind_and_provenance_comes_along(
    layout: Layout, address: str
) -> None:
    target = Repository(parse(f"{address}/mirror/all"))
    copy(layout, "all:1", target, "1", BOTH)
    kept = [image["platform"] for image in target.manifest("1").document["manifests"]]
    assert [f"{each['os']}/{each['architecture']}" for each in kept] == [
        "linux/amd64",
        "linux/arm64",
        "unknown/unknown",
    ]


def test_a_copy_comes_back_whole(layout: Layout, address: str, tmp_path: Path) -> None:
    there = Repository(parse(f"{address}/back/two"))
    sent = copy(layout, "two:1", there, "1", BOTH)
    other = Repository(parse(f"{address}/back/other"))
    copy(there, sent.digest, other, "2", BOTH)
    back = Layout(tmp_path / "back").create()
    copy(other, "2", back, "two:2", BOTH)
    for blob in (back.folder / "blobs" / "sha256").iterdir():
        assert blob.read_bytes() == layout.blob(f"sha256:{blob.name}").read_bytes()
    assert back.manifest("two:2").digest == sent.digest


def test_a_processor_that_the_image_lacks_is_named(layout: Layout, address: str) -> None:
    target = Repository(parse(f"{address}/mirror/lacking"))
    with pytest.raises(ImageNotFoundError, match="no image for riscv64"):
        copy(layout, "two:1", target, "1", ("amd64", "riscv64"))


def test_a_missing_version_is_named_with_its_repository(address: str) -> None:
    with pytest.raises(ImageNotFoundError, match=f"{address}/no/such has no 9"):
        Repository(parse(f"{address}/no/such")).manifest("9")


def test_the_same_image_is_not_written_twice(
    layout: Layout, address: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """ECR refuses to write an immutable tag again: ImageAlreadyExistsException of PutImage."""
    target = Repository(parse(f"{address}/again/two"))
    copy(layout, "two:1", target, "1", BOTH)
    written: list[str] = []
    monkeypatch.setattr(target, "put_manifest", lambda version, _: written.append(version))
    monkeypatch.setattr(target, "upload", lambda digest, _: written.append(digest))
    copy(layout, "two:1", target, "1", BOTH)
    assert written == []
