from __future__ import annotations

import socket
from pathlib import Path

import pytest

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.local import cloud as life
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.google_cloud import require_google_cloud
from clickhouse_byoc.local.instance import Instance, Nodes
from clickhouse_byoc.local.pki import write_trusted


def test_without_port_80_it_says_what_to_do(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked = []

    class Refusing(socket.socket):
        def bind(self, address: object) -> None:
            asked.append(address)
            raise PermissionError

    monkeypatch.setattr(socket, "socket", Refusing)
    with pytest.raises(LocalError, match="needs port 80") as caught:
        require_google_cloud(tmp_path)
    assert "ip_unprivileged_port_start=80" in caught.value.remedy
    [(host, port)] = asked
    assert host.startswith("127.")
    assert port == 80


@pytest.mark.parametrize("cloud", [Cloud.GCP, Cloud.AZURE])
def test_genuine_nodes_are_for_aws_and_a_refused_reset_deletes_nothing(
    tmp_path: Path, cloud: Cloud
) -> None:
    state = Instance(checkout=tmp_path, block=20).state_dir
    state.mkdir(parents=True)
    with pytest.raises(LocalError, match=f"local AWS or without a cloud, not with {cloud}"):
        life.reset(tmp_path, {}, print, Nodes.GENUINE, cloud)
    assert state.exists()


def test_the_local_authority_is_trusted_besides_the_others(tmp_path: Path) -> None:
    instance = Instance(checkout=tmp_path, block=20)
    instance.pki_dir.mkdir(parents=True)
    (instance.pki_dir / "ca.crt").write_text("ours")
    (tmp_path / "others.pem").write_text("others")
    file = write_trusted(instance, {"SSL_CERT_FILE": str(tmp_path / "others.pem")})
    assert file.read_text() == "others\nours"
    assert write_trusted(instance, {"SSL_CERT_FILE": str(file)}) == file
    assert file.read_text() == "others\nours"
