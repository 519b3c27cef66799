"""The containers that write the signatures of a server's disks."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

import httpx2
import pytest

from clickhouse_byoc.clouds import disk_credentials
from clickhouse_byoc.clouds.azure import signer
from clickhouse_byoc.clouds.azure.container import Container
from clickhouse_byoc.clouds.azure.rest import storage_api
from tests.local.azure.storage import Storage, free_port, storage

DATA, BACKUPS = "data.data", "bkup.backup"


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Storage]:
    with storage(tmp_path_factory.mktemp("storage")) as there:
        for bucket in (DATA, BACKUPS, "data.other"):
            there.gate.create(bucket)
        yield there


@pytest.fixture
def there(running: Storage, monkeypatch: pytest.MonkeyPatch) -> Storage:
    running.gate.grants.clear()
    for name, value in running.pod_environment("server").items():
        monkeypatch.setenv(name, value)
    return running


def start(folder: Path) -> int:
    disks = ["--disk", "objects", DATA, "--needed=objects", "--disk", "backups", BACKUPS]
    return signer.main([f"--folder={folder}", *disks], timedelta(0))


def test_a_server_waits_for_the_roles_on_its_data_but_not_on_its_backups(
    there: Storage, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert start(tmp_path) == 1
    assert "IdentityUnavailable: no signature for data.data: 403" in capsys.readouterr().err
    there.gate.grant("server", "data.default")
    assert start(tmp_path) == 1
    assert "IdentityUnavailable: cannot read data.data: 403" in capsys.readouterr().err
    there.gate.grant("server", DATA)
    assert start(tmp_path) == 0
    assert [file.name for file in tmp_path.iterdir()] == ["objects.xml"]


def test_a_signature_opens_one_container_while_the_role_lasts(
    there: Storage, tmp_path: Path
) -> None:
    there.gate.grant_signing("server", DATA, "data.other")
    start(tmp_path)
    text = (tmp_path / "objects.xml").read_text().replace("&amp;", "&")
    signature = text.partition("SharedAccessSignature=")[2].partition("<")[0]

    def status(container: str) -> int:
        with there.http(None) as http:
            return http.get(f"/data/{container}/absent?{signature}").status_code

    assert (status("data"), status("other")) == (404, 403)
    there.gate.grants.clear()
    assert status("data") == 403


def test_an_old_signature_is_renewed_or_else_kept_and_reported(
    there: Storage, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    disks, file = {"objects": signer.Disk(Container(DATA, storage_api()))}, tmp_path / "objects.xml"
    file.write_text("old")
    monkeypatch.setattr(disk_credentials, "SIGNER_PORT", port := free_port("127.0.0.1"))
    signer.serve_metrics("127.0.0.1", file)

    def age_hours() -> int:
        page = httpx2.get(f"http://127.0.0.1:{port}/metrics", trust_env=False).text
        return round(float(page.rpartition("byoc_signature_age_seconds ")[2]) / 3600)

    assert signer.sign_due(disks, tmp_path) == {}, "it is not due"
    os.utime(file, (time.time() - 25 * 3600,) * 2)
    assert list(signer.sign_due(disks, tmp_path)) == ["objects"]
    assert (file.read_text(), age_hours()) == ("old", 25)
    there.gate.grant_signing("server", DATA)
    assert signer.sign_due(disks, tmp_path) == {}
    assert ("&amp;sig=" in file.read_text(), age_hours()) == (True, 0)
