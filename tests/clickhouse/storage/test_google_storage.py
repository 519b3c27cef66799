"""A server with its tables and backups in Cloud Storage: the disks are those that the controller
configures, and the tokens are those of its pod. No key is stored anywhere."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import httpx2
import pytest

from clickhouse_byoc.clouds.gcp.servers import gcs_servers
from clickhouse_byoc.contract.model import Deployment
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.warehouses.backups.storage import backup_place
from tests.clickhouse.documents import SECRETS, write_server
from tests.clickhouse.processes import (
    QueryError,
    Server,
    ended_afterwards,
)
from tests.clickhouse.storage.rendered_disks import WAREHOUSE, disks_of, operator
from tests.local.gcp.stand_ins import StandIns, metadata, storage
from tests.warehouses.samples import DEPLOYMENT

USER = "roles/storage.objectUser"
FILES_OF_TABLES = """
    SELECT DISTINCT remote_path FROM system.remote_data_paths WHERE disk_name = 'objects'
    AND extract(local_path, '[0-9a-f-]{36}') IN
        (SELECT toString(uuid) FROM system.tables WHERE database = 'default')
"""
ROWS = "SELECT count(), sum(n), sum(length(text)) FROM"


@dataclass(frozen=True, kw_only=True)
class Google:
    there: StandIns
    deployment: Deployment
    server_account: str
    url: str

    def objects(self, bucket: str) -> set[str]:
        token = self.there.new_token(self.server_account, 0)
        answer = httpx2.get(
            f"{self.url}/storage/v1/b/{bucket}/o", headers={"Authorization": f"Bearer {token}"}
        )
        return {each["name"] for each in answer.raise_for_status().json().get("items", [])}


@pytest.fixture
def google(network: str, monkeypatch: pytest.MonkeyPatch) -> Iterator[Google]:
    there, address = StandIns(), f"{network}.80"
    account = there.bound_pod(address, "clickhouse-server")
    for bucket in ("acme-data", "acme-backup"):
        there.grant(bucket, USER, account)
    with storage(there) as url:
        monkeypatch.setenv("STORAGE_EMULATOR_HOST", url)
        deployment = replace(DEPLOYMENT, backup_bucket="acme-backup", server_cloud=gcs_servers())
        try:
            with metadata(there, address, 80):
                yield Google(there=there, deployment=deployment, server_account=account, url=url)
        except PermissionError:
            pytest.skip("port 80 needs root or net.ipv4.ip_unprivileged_port_start=80")


@pytest.fixture
def server(google: Google, engine: Engine, network: str, tmp_path: Path) -> Iterator[Server]:
    folder = tmp_path / "server"
    made = Server(
        program=engine.server,
        config_file=write_server(folder, more=disks_of(google.deployment, folder)),
        address=f"{network}.9",
        env=SECRETS | {"GCE_METADATA_HOST": f"{network}.80"},
        rid="alone",
    )
    with ended_afterwards(made):
        yield made


def test_tables_and_backups_in_cloud_storage(google: Google, server: Server) -> None:
    server.start()
    server.query("CREATE TABLE notes (n UInt64, text String) ORDER BY n")
    for first in (0, 10_000):
        server.query(f"INSERT INTO notes SELECT number, hex(number) FROM numbers({first}, 10000)")
    server.query("OPTIMIZE TABLE notes FINAL")
    wanted = server.query(f"{ROWS} notes")
    assert wanted.startswith("20000\t")

    place = backup_place(google.deployment, WAREHOUSE)
    assert place
    google.there.lock("acme-backup", versioning=False)
    with pytest.raises(QueryError, match=r"RetentionPolicyNotMet|retention policy"):
        operator(server, f"BACKUP TABLE default.notes TO Disk('{place.disk}', 'refused')")
    google.there.lock("acme-backup", versioning=True)  # as with backupLockDays
    disk = f"Disk('{place.disk}', 'first')"
    operator(server, f"BACKUP TABLE default.notes TO {disk}")
    operator(server, f"RESTORE TABLE default.notes AS default.again FROM {disk}")
    assert server.query(f"{ROWS} again") == wanted
    copies = "SELECT sum(value) FROM system.events WHERE event = 'S3CopyObject'"
    assert operator(server, copies) != "0", "bytes of backups do not pass through the server"

    google.there.grant("acme-data", "roles/storage.objectViewer", google.server_account)
    with pytest.raises(QueryError, match=r"storage\.objects\.create|Access ?[Dd]enied"):
        server.query("INSERT INTO notes VALUES (1, 'without the right to write')")
    google.there.grant("acme-data", USER, google.server_account)
    server.query("INSERT INTO notes VALUES (1, 'with it')")

    stored = set(operator(server, FILES_OF_TABLES).splitlines())
    assert stored
    assert stored <= google.objects("acme-data")
    for table in ("notes", "again"):
        server.query(f"DROP TABLE {table} SYNC")
    assert not stored & google.objects("acme-data")
    assert server.stop() == 0
