from __future__ import annotations

import socket
from pathlib import Path

import pytest

from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.google_cloud import require_google_cloud, trust_control_plane
from clickhouse_byoc.local.instance import Instance, Nodes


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
        require_google_cloud(tmp_path, None)
    assert "ip_unprivileged_port_start=80" in caught.value.remedy
    [(host, port)] = asked
    assert host.startswith("127.")
    assert port == 80


def test_genuine_nodes_are_for_aws(tmp_path: Path) -> None:
    with pytest.raises(LocalError, match="only work with the local AWS"):
        require_google_cloud(tmp_path, Nodes.GENUINE)


def test_the_local_authority_is_trusted_besides_the_others(tmp_path: Path) -> None:
    instance = Instance(checkout=tmp_path, block=20)
    instance.pki_dir.mkdir(parents=True)
    (instance.pki_dir / "ca.crt").write_text("ours")
    (tmp_path / "others.pem").write_text("others")
    file = trust_control_plane(instance, {"SSL_CERT_FILE": str(tmp_path / "others.pem")})
    assert file.read_text() == "others\nours"
    assert trust_control_plane(instance, {"SSL_CERT_FILE": str(file)}) == file
    assert file.read_text() == "others\nours"
