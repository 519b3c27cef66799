import hashlib
import xml.etree.ElementTree as ElementTree
from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.contract.credentials import DOUBLE_SHA1_KEY
from clickhouse_byoc.warehouses.server.passwords import (
    ONE_PASSWORD,
    SEVERAL_PASSWORDS,
    Accepted,
    CredentialsError,
    accepted_now,
    collections_key,
    file_for,
    hash_in,
    overlap_from,
    passwords_manifest,
    read_accepted,
    users_file,
)
from tests.warehouses.samples import LAKE

NOW = datetime(2026, 12, 1, 12, tzinfo=UTC)
HOUR = timedelta(hours=1)
OLD, NEW = (hashlib.sha256(word).hexdigest() for word in (b"old", b"new"))
OPERATOR = hashlib.sha256(b"operator").hexdigest()


def accept(
    before: dict[str, Accepted], password: str, now: datetime = NOW, overlap: timedelta = HOUR
) -> Accepted:
    credentials = {"default_password": password, "operator_password": "operator"}
    return accepted_now(before, credentials, overlap, now)["default"]


def test_a_replaced_password_stays_valid_for_a_while() -> None:
    first = accept({}, "old")
    assert first == Accepted(current=OLD)
    changed = accept({"default": first}, "new")
    assert (changed.current, changed.previous) == (NEW, OLD)
    until = NOW + HOUR
    assert accept({"default": changed}, "new", until - timedelta(seconds=1)) == changed
    assert accept({"default": changed}, "new", until) == Accepted(current=NEW)


def test_without_an_overlap_the_old_password_ends_at_once() -> None:
    changed = accept({"default": Accepted(current=OLD)}, "new")
    assert accept({"default": changed}, "new", overlap=timedelta(0)) == Accepted(current=NEW)


@pytest.mark.parametrize(
    "credentials",
    [
        {"default_password": "new", "default_password_sha256": OLD},
        {"default_password": "new\n"},
        {"default_password": "new\r\n"},
        {"default_password_sha256": NEW.upper()},
    ],
    ids=["the hash was not changed", "a line end", "a line end of Windows", "only the hash"],
)
def test_a_secret_changed_by_hand_is_understood(credentials: dict[str, str]) -> None:
    assert hash_in(credentials, "default_password") == NEW


def test_a_secret_without_the_password_is_refused() -> None:
    with pytest.raises(CredentialsError, match="neither default_password nor default_password_sh"):
        hash_in({"operator_password": "x"}, "default_password")


@pytest.mark.parametrize(
    ("image", "file"),
    {
        "clickhouse/clickhouse-server:26.3.9": ONE_PASSWORD,
        "clickhouse/clickhouse-server:26.4.1": SEVERAL_PASSWORDS,
        "registry:5000/server:27.1@sha256:abc": SEVERAL_PASSWORDS,
        "clickhouse/clickhouse-server:latest": ONE_PASSWORD,
        "clickhouse/clickhouse-server": ONE_PASSWORD,
    }.items(),
)
def test_servers_get_a_file_that_they_accept(image: str, file: str) -> None:
    assert file_for(image) == file


def test_both_files_hold_the_current_password() -> None:
    accepted = {"default": Accepted(current=NEW, previous=OLD)}
    one = ElementTree.fromstring(users_file(accepted, several=False))
    several = ElementTree.fromstring(users_file(accepted, several=True))
    assert one.findtext("users/default/password_sha256_hex") == NEW
    hashes = [e.text for e in several.findall("users/default/auth_methods/*/password_sha256_hex")]
    assert hashes == [NEW, OLD]
    assert several.find("users/default/password_sha256_hex") is None


def test_what_is_accepted_is_read_back_from_the_secret() -> None:
    accepted = {"default": Accepted(current=NEW, previous=OLD, until="2026-12-01T13:00:00Z")}
    assert read_accepted(passwords_manifest(LAKE, accepted, "5a")["data"]) == accepted
    assert read_accepted({}) == {}


def test_an_overlap_that_is_no_number_is_an_hour() -> None:
    assert overlap_from({"byoc.clickhouse.dev/previous-password-minutes": "15"}) == HOUR / 4
    assert overlap_from({"byoc.clickhouse.dev/previous-password-minutes": "soon"}) == HOUR


def test_the_key_of_named_collections_outlives_its_secret_and_a_new_cluster_secret() -> None:
    key = collections_key({}, {"cluster_secret": "first"})
    data = passwords_manifest(LAKE, {}, key)["data"]
    assert len(bytes.fromhex(key)) == 32
    assert collections_key(data, {"cluster_secret": "second"}) == key
    assert collections_key({}, {"cluster_secret": "first"}) == key
    assert collections_key({}, {"cluster_secret": "second"}) != key


OLD_FOR_MYSQL = hashlib.sha1(hashlib.sha1(b"old").digest()).hexdigest()
ONLY_HASH = {"default_password_sha256": OLD, "operator_password": "operator"}
FOR_MYSQL = {
    "the password": ({"default_password": "old"}, OLD_FOR_MYSQL),
    "both hashes": ({DOUBLE_SHA1_KEY: f"{OLD}:{OLD_FOR_MYSQL}"}, OLD_FOR_MYSQL),
    "one hash": ({}, None),
    "the hash of an earlier password": ({DOUBLE_SHA1_KEY: f"{NEW}:{OLD_FOR_MYSQL}"}, None),
    "a hash with which no server would start": ({DOUBLE_SHA1_KEY: f"{OLD}:xyz"}, None),
}


@pytest.mark.parametrize(("more", "expected"), FOR_MYSQL.values(), ids=FOR_MYSQL)
def test_the_user_for_mysql_has_the_password_of_default_or_does_not_exist(more, expected) -> None:
    before = {"mysql4main": Accepted(current="0" * 40)}
    accepted = accepted_now(before, ONLY_HASH | more, HOUR, NOW, ["mysql4main"])
    file = ElementTree.fromstring(users_file(accepted, several=False))
    assert file.findtext("users/mysql4main/password_double_sha1_hex") == expected
    assert (file.find("users/mysql4main") is None) == (expected is None)
