"""What the programs in the cluster expect from every cloud."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace

import pytest
from boto3.s3.transfer import TransferConfig

from clickhouse_byoc.clouds.cloud import Cloud
from clickhouse_byoc.clouds.data_keys import DataKeyError
from clickhouse_byoc.clouds.destination import Destination, TelemetryError
from clickhouse_byoc.clouds.key_opener import KeyUnavailableError
from clickhouse_byoc.clouds.object_store import Span, StoreError
from clickhouse_byoc.contract.backup_plan import Place
from tests.clouds.clients import LAKE, PLACE, POND, cloud, now
from tests.clouds.worlds import BUCKET, DATA_BUCKET, REGION, WORLDS, World

__all__ = ["cloud"]
MISSING = Place(bucket="acme.another", prefix="lake/")
MANIFEST = b"<config>\r\n\x00\xff</config>\r\n" * 1000


@pytest.fixture(scope="module", params=WORLDS)
def world(request: pytest.FixtureRequest) -> Iterator[World]:
    with pytest.MonkeyPatch.context() as monkeypatch, WORLDS[request.param](monkeypatch) as made:
        yield made


def test_a_backup_is_read_and_erased(world: World, cloud: Cloud) -> None:
    store = cloud.backup_store()
    world.put("lake/backups/b-1/.backup", MANIFEST)
    world.put("lake/backups/b-1/ä b%2F/?x#1", b"part")
    world.put("lake/backups/b-10/.backup", b"another backup")
    assert store.size(PLACE, {}, "b-1/.backup") == len(MANIFEST)
    assert store.size(PLACE, {}, "b-2/.backup") is None
    assert b"".join(store.read(PLACE, {}, "b-1/.backup")) == MANIFEST
    while not store.erase(PLACE, {}, "b-1"):
        pass
    assert world.names() == {"lake/backups/b-10/.backup"}


def test_a_file_is_written_and_folders_are_listed(world: World, cloud: Cloud) -> None:
    store, place = cloud.backup_store(), replace(PLACE, prefix="pond/backups/")
    for path in ("a-1/1/.backup", "a-1/backup.json", "a-2/backup.json", "b-1/1/x", "a-file"):
        store.put(place, {}, path, b"first")
    store.put(place, {}, "a-1/backup.json", b"second")
    assert b"".join(store.read(place, {}, "a-1/backup.json")) == b"second"
    assert store.folders(place, {}, "") == ["a-1", "a-2", "b-1"]
    assert store.folders(place, {}, "a-") == ["a-1", "a-2"]
    assert store.folders(place, {}, "c") == []
    with pytest.raises(StoreError, match="could not list"):
        store.folders(MISSING, {}, "")


def test_a_backup_is_copied_to_another_bucket(
    world: World, cloud: Cloud, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The large file takes several requests."""
    part = 5 << 20
    in_parts = TransferConfig(multipart_threshold=part, multipart_chunksize=part)
    monkeypatch.setattr("clickhouse_byoc.clouds.aws.backup_store.COPY_IN_PARTS", in_parts)
    monkeypatch.setattr("clickhouse_byoc.clouds.azure.container.COPIED_BLOCK_BYTES", part)
    store, target = cloud.backup_store(), Place(bucket=DATA_BUCKET, prefix="pond/restore/")
    files = {"c-1/empty": b"", "c-1/large": b"0123456" * 800_000, "c-1/ä b%2F/?x#1": b"part"}
    for path, content in (files | {"c-10/other": b"other"}).items():
        store.put(PLACE, {}, path, content)
    listed = list(store.list_files(PLACE, "c-1"))
    assert listed == [(path, len(content)) for path, content in files.items()]
    assert store.is_empty(target)
    store.copy(PLACE, target, listed)
    assert not store.is_empty(target)
    assert store.read_all(target, {}, list(files)) == list(files.values())
    assert store.erase(target, {}, "c-1")
    can_servers_undelete = world.name != "aws"
    assert store.is_empty(target) is not can_servers_undelete
    with pytest.raises(StoreError, match="could not copy"):
        store.copy(MISSING, target, listed)
    with pytest.raises(StoreError, match="could not list"):
        store.is_empty(MISSING)
    assert all(store.erase(PLACE, {}, folder) for folder in ("c-1", "c-10"))


def test_more_objects_than_one_request_deletes(world: World, cloud: Cloud) -> None:
    for number in range(5):
        world.put(f"lake/backups/many/{number}", b"")
    assert cloud.backup_store().erase(PLACE, {}, "many")
    assert not any("/many/" in name for name in world.names())


def test_an_erasure_that_has_used_its_requests_is_not_finished(
    world: World, cloud: Cloud, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("clickhouse_byoc.clouds.aws.backup_store.PAGES_AT_ONCE", 1)
    monkeypatch.setenv("MOTO_S3_DEFAULT_MAX_KEYS", "5")
    monkeypatch.setattr("clickhouse_byoc.clouds.gcp.backup_store.BATCHES_AT_ONCE", 3)
    for number in range(8):
        world.put(f"lake/backups/large/{number}", b"")
    store = cloud.backup_store()
    assert [store.erase(PLACE, {}, "large") for _ in range(2)] == [False, True]


def test_many_files_are_read_in_their_order_or_not_at_all(world: World, cloud: Cloud) -> None:
    store = cloud.backup_store()
    for name in "xy":
        world.put(f"lake/backups/read/{name}", name.encode())
    assert store.read_all(PLACE, {}, ["read/y", "read/x"]) == [b"y", b"x"]
    with pytest.raises(StoreError, match="could not read"):
        store.read_all(PLACE, {}, ["read/x", "read/missing"])


def test_spans_of_files_are_read_also_if_they_reach_past_the_end(
    world: World, cloud: Cloud
) -> None:
    store = cloud.backup_store()
    world.put("lake/backups/spans/x", b"0123456789")
    spans = [Span("spans/x", 0, 16384), Span("spans/x", 3, 2), Span("spans/x", 9, 1)]
    assert store.read_spans(PLACE, {}, spans) == [b"0123456789", b"34", b"9"]
    with pytest.raises(StoreError, match="could not read"):
        store.read_spans(PLACE, {}, [Span("spans/missing", 0, 1)])


@pytest.mark.parametrize("folder", ["", "/"])
def test_a_whole_bucket_is_never_erased(cloud: Cloud, folder: str) -> None:
    with pytest.raises(StoreError, match="no folder given"):
        cloud.backup_store().erase(PLACE, {}, folder)


def test_a_failure_names_the_bucket(cloud: Cloud) -> None:
    store = cloud.backup_store()
    with pytest.raises(StoreError, match=r"could not read .*acme.another/lake/b-1"):
        list(store.read(MISSING, {}, "b-1"))
    with pytest.raises(StoreError, match=r"could not delete .*acme.another/lake/b-1/"):
        store.erase(MISSING, {}, "b-1")


def test_data_keys_open_only_in_their_context(world: World, cloud: Cloud) -> None:
    keys, opener = cloud.data_keys(now), cloud.key_opener(REGION, world.opener)
    one, two = (keys.make(number, world.new_key(), LAKE) for number in (1, 2))
    plain = opener.open(one, LAKE)
    assert len(plain) == 32
    assert opener.open(two, LAKE) != plain
    with pytest.raises(KeyUnavailableError, match=r"could not decrypt data key 1"):
        opener.open(one, POND)


def test_another_kms_key_protects_the_same_data_key(world: World, cloud: Cloud) -> None:
    keys, opener = cloud.data_keys(now), cloud.key_opener(REGION, world.opener)
    made = keys.make(1, world.new_key(), LAKE)
    again = keys.rewrap(made, world.new_key(), LAKE)
    assert again.kms_key_arn != made.kms_key_arn
    assert opener.open(again, LAKE) == opener.open(made, LAKE)


def test_a_disabled_key_is_a_problem(world: World, cloud: Cloud) -> None:
    key = world.new_key()
    assert cloud.data_keys(now).problem(key) == ""
    world.disable(key)
    assert cloud.data_keys(now).problem(key).lower() == f"{key} is disabled".lower()
    missing = key[:-1] + "x"
    assert missing in cloud.data_keys(now).problem(missing)
    with pytest.raises(DataKeyError, match="create data key 1"):
        cloud.data_keys(now).make(1, missing, LAKE)


def test_usage_is_written_and_read_again(world: World, cloud: Cloud) -> None:
    store = cloud.usage_store(Destination(name=BUCKET, region=REGION), "usage/")
    assert store.read("12.json") is None
    for text in ('{"hour": 12}', '{"hour": "zwölf"}'):
        store.write("12.json", text)
        assert store.read("12.json") == text
    assert "usage/12.json" in world.names()
    gone = cloud.usage_store(Destination(name="acme.another", region=REGION), "")
    with pytest.raises(TelemetryError, match=r"acme\.another"):
        gone.write("12.json", "{}")


def test_the_state_arrives_in_the_queue(world: World, cloud: Cloud) -> None:
    cloud.state_sender(Destination(name=world.queue, region=REGION))('{"schema": 1}')
    assert [json.loads(message) for message in world.messages()] == [{"schema": 1}]
    gone = Destination(name=world.queue.replace("state", "gone"), region=REGION)
    with pytest.raises(TelemetryError, match=r"could not be sent to .*gone"):
        cloud.state_sender(gone)("{}")
