from pathlib import Path

import pytest

from clickhouse_byoc.local.kubelet.model.pod import read_pod
from clickhouse_byoc.local.kubelet.volumes.node_files import place_on, pod_logs

PLACES = {
    "/var/log/pods": "{nodes}/a/var/log/pods",
    "/var/lib/agent": "{nodes}/a/var/lib/agent",
    "/srv/shared": "/srv/shared",
    "/var/library": "/var/library",
}


@pytest.mark.parametrize(("path", "place"), PLACES.items(), ids=PLACES.keys())
def test_each_node_has_its_own_logs_and_state(tmp_path: Path, path: str, place: str) -> None:
    assert str(place_on(tmp_path, "a", Path(path))) == place.format(nodes=tmp_path)


def test_logs_of_a_pod_are_where_agents_look_for_them(tmp_path: Path) -> None:
    raw = {
        "metadata": {"name": "web-0", "namespace": "shop", "uid": "u1"},
        "spec": {"nodeName": "a", "containers": [{"name": "web", "image": "web"}]},
    }
    folder = place_on(tmp_path, "a", Path("/var/log/pods"))
    assert pod_logs(tmp_path, read_pod(raw)) == folder / "shop_web-0_u1"
