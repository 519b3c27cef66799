"""An add-on is fetched when a pod first asks for it."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest

from clickhouse_byoc.local import add_ons
from clickhouse_byoc.local.catalog import EXTERNAL_DNS
from clickhouse_byoc.local.instance import Instance, instance_file, write_atomically
from clickhouse_byoc.local.kubelet.errors import ImageError, ImagePendingError
from clickhouse_byoc.local.kubelet.runtime.images import ImageMap, read_image
from clickhouse_byoc.local.status import add_on_row
from tests.waiting import wait_for

IMAGE = "eks/external-dns"
FAKE_GO = '#!/bin/sh\nuntil [ -e "$0.result" ]; do sleep 0.05; done\n. "$0.result"\n'


@pytest.fixture
def instance(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Instance:
    """Its compiler waits until the test says how it ends."""
    write_atomically(tmp_path / "bin" / "go", FAKE_GO, mode=0o755)
    monkeypatch.setenv("PATH", f"{tmp_path / 'bin'}:/usr/bin:/bin")
    monkeypatch.setenv("BYOC_CACHE", str(tmp_path / "cache"))
    made = Instance(checkout=tmp_path, block=1)
    write_atomically(instance_file(tmp_path), json.dumps({"block": 1}))
    write_atomically(made.images_file, json.dumps(add_ons.add_on_images(made, os.environ)))
    return made


def wait_for_health(instance: Instance, health: str) -> None:
    wait_for(
        lambda: add_on_row(EXTERNAL_DNS, instance, os.environ).health == health,
        within_s=30,
        what=health,
    )


def test_a_failed_build_is_shown_and_tried_again_after_the_next_up(instance: Instance) -> None:
    result = instance.checkout / "bin" / "go.result"
    delivery = read_image(json.loads(instance.images_file.read_text())[IMAGE]).delivery
    add_ons.resume(instance, os.environ, print)
    assert add_on_row(EXTERNAL_DNS, instance, os.environ).health == "unused"

    ImageMap(instance.images_file).pull(f"{IMAGE}:1")
    wait_for_health(instance, "building")
    with pytest.raises(ImagePendingError, match="byoc local logs add-ons"):
        delivery.require()
    write_atomically(result, "echo nonsense; exit 1")
    wait_for_health(instance, "missing")
    with pytest.raises(ImageError, match=r"(?s)nonsense.*run `byoc local up` again"):
        delivery.require()

    write_atomically(result, 'touch "$5"')
    add_ons.resume(instance, os.environ, print)
    ImageMap(instance.images_file).pull(f"{IMAGE}:1")
    wait_for_health(instance, "found")
    delivery.require()
    assert [each.name for each in instance.programs_dir.iterdir() if each.is_dir()] == [
        "external-dns"
    ]
