"""Images that have a program here, and images that have none."""

from __future__ import annotations

import os

import pytest

from clickhouse_byoc.local.images import control_image
from clickhouse_byoc.local.programs import find_control
from tests.local.kubelet.cluster import FOREVER, shell
from tests.local.kubelet.kubelet_process import CHECKOUT

pytestmark = pytest.mark.cluster


def is_waiting(reason):
    return lambda one: one["state"].get("waiting", {}).get("reason") == reason


def test_an_image_without_a_program_stays_in_back_off_and_says_how_to_add_one(cluster, kubelet):
    cluster.run("pod", shell(FOREVER, image="vendor/unknown:7"))
    one = cluster.wait_container("pod", is_waiting("ImagePullBackOff"), "no program")
    text = "the local cloud has no program for the image vendor/unknown: add an entry for it to"
    assert text in one["state"]["waiting"]["message"]
    assert str(kubelet.folder / "images.json") in one["state"]["waiting"]["message"]
    cluster.wait_event("pod", "Failed", f'Failed to pull image "vendor/unknown:7": {text}')
    cluster.wait_event("pod", "Failed", "Error: ErrImagePull")
    cluster.wait_event("pod", "Failed", "Error: ImagePullBackOff")
    cluster.wait_event("pod", "BackOff", 'Back-off pulling image "vendor/unknown:7"')
    assert cluster.status("pod")["phase"] == "Pending"


def test_the_image_map_says_why_an_image_cannot_run(cluster):
    cluster.run("pod", shell(FOREVER, image="test/refused"))
    cluster.wait_event("pod", "Failed", "there is no such program for this machine")


def test_a_program_that_is_added_to_the_map_lets_the_pod_go_on(new_kubelet):
    kubelet, cluster = new_kubelet("--backoff-initial", "60", "--backoff-max", "60")
    cluster.run("pod", shell(FOREVER, image="vendor/late:7"))
    cluster.wait_container("pod", is_waiting("ImagePullBackOff"), "no program")
    kubelet.write_images({"vendor/late": {"entrypoint": ["/bin/sh"]}})
    cluster.wait_ready("pod")


def test_a_pod_asks_for_its_program_once_and_starts_when_it_is_there(cluster, kubelet):
    program = kubelet.folder / "tools" / "late"
    asked = kubelet.folder / "asked"
    delivery = {
        "program": str(program),
        "command": [
            "sh",
            "-c",
            f"echo once >> {asked}; until [ -e {program} ]; do sleep 0.1; done",
        ],
        "message": "still being built",
        "failure": "/none",
    }
    entry = {"entrypoint": [str(program)], "read_only": [str(program.parent)], "delivery": delivery}
    kubelet.write_images({"vendor/built": entry})
    cluster.run("pod", {"name": "main", "image": "vendor/built:1", "args": ["600"]})
    one = cluster.wait_container("pod", is_waiting("ContainerCreating"), "no program")
    cluster.wait_event("pod", "Pulling", 'Pulling image "vendor/built:1": still being built')
    assert one["state"]["waiting"].get("message", "still being built") == "still being built"
    program.parent.mkdir()
    program.symlink_to("/usr/bin/sleep")
    cluster.wait_ready("pod")
    assert asked.read_text() == "once\n"


LOOK = """
import os, socket, sys
from clickhouse_byoc.contract import names
address = socket.gethostbyname("kubernetes.default.svc")
print(os.getuid(), os.path.exists("/usr/bin/apt"), address.startswith("127."))
"""


def test_an_image_with_a_root_of_its_own_has_its_programs_and_the_names_of_the_cluster(
    cluster, kubelet
):
    found = find_control(os.environ, print)
    kubelet.write_images({"test/control": control_image(found, CHECKOUT)})
    container = {
        "name": "main",
        "image": "test/control",
        "command": ["python", "-c", LOOK],
        "securityContext": {"runAsUser": 10001, "readOnlyRootFilesystem": True},
    }
    cluster.run("pod", container, restartPolicy="Never")
    cluster.wait_phase("pod", "Succeeded")
    assert cluster.logs("pod").split() == ["10001", "False", "True"]
