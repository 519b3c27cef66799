"""Each release starts with the configuration of each cloud and storage option, and can use it."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from pathlib import Path

import pytest

from clickhouse_byoc.clouds.kubernetes.bucket_access import BucketAccess
from clickhouse_byoc.clouds.kubernetes.cloud import servers_with
from clickhouse_byoc.contract.backup_plan import BackupPlan, OwnBucket
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.packed_parts import FIRST_RELEASE
from clickhouse_byoc.contract.query_settings import QUERY_SETTINGS
from clickhouse_byoc.contract.version_range import release_of_version
from clickhouse_byoc.contract.warehouse_spec import Encryption
from clickhouse_byoc.sql.deduplication import DEDUPLICATING, TOKEN
from clickhouse_byoc.warehouses.backups.storage import backup_place
from clickhouse_byoc.warehouses.server.storage_profiles import uses_bucket
from clickhouse_byoc.warehouses.server.write_check import STATE, write_statement
from tests.clickhouse.object_stores import REGION, ObjectStore, blob, gcs, s3
from tests.versions.backups import IN_BUCKET, StoreWithKeys, back_up_and_restore
from tests.versions.engines import RELEASES, started
from tests.warehouses.samples import LAKE, MAIN, READER

STORAGE = {
    "volume": LAKE,
    "encrypted volume": replace(LAKE, encryption=Encryption(made=1)),
    "bucket": IN_BUCKET,
    "encrypted bucket": replace(IN_BUCKET, encryption=Encryption(made=1)),
    "packed parts": replace(IN_BUCKET, writes_packed_parts=True),
    "zero copy": replace(IN_BUCKET, profile="zero_copy"),
}
EVERY_SETTING = tuple((each.name, each.default) for each in QUERY_SETTINGS if each.default != "")
SERVICES = {
    "read-only": READER,
    "every option": replace(MAIN, mysql=True, zone_safe_inserts=True, settings=EVERY_SETTING),
}


@contextmanager
def with_keys(folder: Path) -> Iterator[ObjectStore]:
    with s3(folder) as store:
        url = store.server_environment["AWS_ENDPOINT_URL"]
        access = BucketAccess(endpoint=url, region=REGION, key_id="testing", key="testing")
        deployment = replace(store.deployment, server_cloud=servers_with(access))
        yield StoreWithKeys(
            deployment=deployment, bucket=store.bucket, server_environment={}, access=access
        )


@pytest.fixture(scope="module", params=["aws", "gcp", "azure", "kubernetes"])
def cloud(request, network: str, tmp_path_factory) -> Iterator[ObjectStore]:
    stores = {"aws": s3, "gcp": partial(gcs, f"{network}.80"), "azure": blob}
    try:
        with stores.get(request.param, with_keys)(tmp_path_factory.mktemp("store")) as store:
            buckets = {"backup_bucket": store.deployment.backup_bucket or "acme-data"}
            yield replace(store, deployment=replace(store.deployment, **buckets))
    except PermissionError:
        pytest.skip("port 80 needs root or net.ipv4.ip_unprivileged_port_start=80")


def is_admitted(release: str, store: ObjectStore, warehouse: Warehouse) -> bool:
    oldest = store.deployment.server_cloud.storage.oldest_release if uses_bucket(warehouse) else ()
    return release_of_version(release) >= max(oldest, FIRST_RELEASE * warehouse.writes_packed_parts)


@pytest.mark.parametrize("release", RELEASES)
def test_every_storage_option_stores_and_backs_up_rows(release, cloud, tmp_path) -> None:
    options = {name: each for name, each in STORAGE.items() if is_admitted(release, cloud, each)}
    assert len(options) >= 2
    for name, warehouse in options.items():
        folder = tmp_path / f"{name} {release}".replace(" ", "-")
        with started(release, folder, cloud, warehouse) as engine:
            engine.query("SET profile = 'internal'")
            engine.query(STATE)
            engine.query(write_statement(warehouse))
            engine.query("CREATE DATABASE shop ENGINE = Atomic")
            engine.query("CREATE TABLE shop.orders (id UInt64) ENGINE = MergeTree ORDER BY id")
            engine.query("INSERT INTO shop.orders SELECT number FROM numbers(1000)")
            back_up_and_restore(engine, backup_place(cloud.deployment, warehouse).disk)
            assert engine.query("SELECT sum(id) FROM shop.restored") == "499500", name
            pointers = list((folder / "data/disks/objects").rglob("all_1_1_0"))
            assert bool(pointers) is uses_bucket(warehouse), name


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.parametrize("release", RELEASES)
def test_the_profiles_of_a_service_load(release, service, store, tmp_path) -> None:
    with started(release, tmp_path, store, IN_BUCKET, SERVICES[service]) as engine:
        assert engine.query("SELECT getSetting('network_compression_method')") == "LZ4"
        engine.query("KILL QUERY WHERE query_id = 'on another replica'")


@pytest.mark.parametrize("login", [{"secret": "keys"}, {"role_arn": "arn:aws:iam::1:role/backups"}])
@pytest.mark.parametrize("release", RELEASES)
def test_a_backup_bucket_with_its_own_login_is_accepted(release, login, store, tmp_path) -> None:
    """Requests for the role go to the store of this test, as their proxy."""
    warehouse = replace(IN_BUCKET, backup=BackupPlan(own_bucket=OwnBucket(bucket="own", **login)))
    proxy = {"https_proxy": store.server_environment["AWS_ENDPOINT_URL"]}
    proxied = replace(store, server_environment=store.server_environment | proxy)
    with started(release, tmp_path, proxied, warehouse) as engine:
        disks = engine.query("SELECT name FROM system.disks").split()
    assert backup_place(store.deployment, warehouse).disk in disks


@pytest.mark.parametrize("release", RELEASES)
def test_only_an_insert_that_asks_for_it_is_deduplicated(release, store, tmp_path) -> None:
    """Without Keeper, an unreplicated table with a window stands in for a replicated one."""
    added = ", ".join(f"{name} = {value}" for name, value in DEDUPLICATING.items())
    rows_by_settings = {
        "async_insert = 0": "2",
        f"{TOKEN} = 'a', {added}": "1",
        f"async_insert = 0, {TOKEN} = 'a', deduplicate_insert = 'enable'": "1",
    }
    with started(release, tmp_path, store, IN_BUCKET, MAIN) as engine:
        for settings, rows in rows_by_settings.items():
            for source in ("VALUES (1)", "SELECT number FROM numbers(1)"):
                engine.query(
                    "CREATE OR REPLACE TABLE t (n UInt8) ENGINE = MergeTree ORDER BY n"
                    " SETTINGS non_replicated_deduplication_window = 9"
                )
                for _ in range(2):
                    engine.query(f"INSERT INTO t SETTINGS {settings} {source}")
                assert engine.query("SELECT count() FROM t") == rows, (settings, source)
