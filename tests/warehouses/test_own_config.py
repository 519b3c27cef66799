"""Users' own server configuration: what is refused, and what a replica gets."""

import ast
import inspect
from dataclasses import replace
from typing import Any
from xml.etree import ElementTree

import pytest

from clickhouse_byoc.contract.server_config import ReplicaConfig, server_config_from
from clickhouse_byoc.contract.stored_spec import drill_warehouse_spec, restored_warehouse_spec
from clickhouse_byoc.warehouses.manifests.own_config import config_in_secret
from clickhouse_byoc.warehouses.manifests.replica import replica_manifests
from clickhouse_byoc.warehouses.server import config as product_config
from clickhouse_byoc.warehouses.server.replica_config import Layer, replica_config, secret_files
from clickhouse_byoc.warehouses.server.reserved_settings import sample_configs
from clickhouse_byoc.warehouses.server.start_error import start_error
from tests.warehouses.samples import DEPLOYMENT, LAKE, MAIN

Section = dict[str, Any]
FILES = {"ca.crt": b"authority", "password": b"hunter2\n", "event.proto": b"", "key.der": b"\xff"}
WITH_SECRET = {"filesSecret": "mine", "secretSettings": {"kafka.sasl_password": "password"}}


def layer(owner: str, section: Section, files: dict[str, bytes] | None = FILES) -> Layer:
    used = files if "filesSecret" in section else {}
    return Layer(owner=owner, config=server_config_from(section), files=used)


def combined(warehouse: Section, service: Section | None = None, **more: Any) -> ReplicaConfig:
    shared = layer("warehouse lake", warehouse, more.get("files", FILES))
    return replica_config(shared, layer("service main", service or {}), more.get("key", "key"))


RESERVED = {
    "settings": (
        *("http_port", "https_port", "mysql_port", "postgresql_port", "listen_try", "path"),
        *("zookeeper.root", "zookeeper[1].node.host", "include_from", "users_config", "include"),
        *("storage_configuration.disks.mine.type", "backups.allowed_path", "openSSL", "timezone"),
        *("openSSL.server.caConfig", "user_directories.replicated.zookeeper_path", "logger.log"),
        *("disable_insertion_and_mutation", "max_server_memory_usage", "query_log.ttl", "s3.a.b"),
        *("named_collections.mine.url", "remote_servers.default.shard", "http_port[1]"),
        "replicated_merge_tree.max_parts_in_total",
    ),
    "secretSettings": ("interserver_http_credentials.password",),
    "mergeTree": (
        *("storage_policy", "disk", "old_parts_lifetime", "remove_unused_patch_parts"),
        *("always_fetch_merged_part", "allow_remote_fs_zero_copy_replication", "index_granularity"),
    ),
    "macros": ("replica", "shard", "uuid"),
}


@pytest.mark.parametrize("group", RESERVED)
def test_what_the_product_depends_on_is_refused_by_name(group: str) -> None:
    for name in RESERVED[group]:
        found = combined({group: {name: "password"}, "filesSecret": "mine"})
        assert f"warehouse lake, {group}: {name} cannot be set, because" in found.problem
        assert not found.xml


def test_the_samples_have_every_key_that_the_product_can_write() -> None:
    """If this fails, turn on the new key in `sample_configs`."""
    nodes = list(ast.walk(ast.parse(inspect.getsource(product_config))))
    keys = [key for node in nodes if isinstance(node, ast.Dict) for key in node.keys]
    keys += [node.slice for node in nodes if isinstance(node, ast.Subscript)]
    written = {key.value for key in keys if isinstance(key, ast.Constant)}
    sampled = {
        each.tag for text in sample_configs() for each in ElementTree.fromstring(text).iter()
    }
    assert {"https_port", "disable_insertion_and_mutation"} < written
    users_may_replace = {"client", "caConfig", "loadDefaultCAFile"}  # the store's authority
    assert {key for key in written if isinstance(key, str)} - sampled == users_may_replace


INVALID: dict[str, tuple[Section, Section, str]] = {
    "an attribute": ({"settings": {"kafka.@replace": "1"}}, {}, "is not a valid path"),
    "XML as a name": ({"settings": {'a from_env="CLUSTER_SECRET"': ""}}, {}, "not a valid path"),
    "a section as a macro": ({"macros": {"a.b": "1"}}, {}, "a.b is not a valid name"),
    "a macro as a setting": ({"settings": {"macros.replica": "a"}}, {}, "Set it in macros"),
    "a password": ({"settings": {"kafka.sasl_password": "hunter2"}}, {}, "use secretSettings"),
    "one in a URL": ({"macros": {"url": "https://u:hunter2@a.test"}}, {}, "in plain text"),
    "a control character": ({"macros": {"a": "\x00"}}, {}, "has a control character"),
    "no Secret": ({"secretSettings": {"a": "password"}}, {}, "Set filesSecret"),
    "a value for a key": (WITH_SECRET | {"secretSettings": {"a": "hunter2"}}, {}, "mine lacks"),
    "binary": (WITH_SECRET | {"secretSettings": {"a": "key.der"}}, {}, "a is not text"),
    "in both": (WITH_SECRET | {"settings": {"kafka.sasl_password": ""}}, {}, "is also in"),
    "value and section": ({"settings": {"a": "1", "a.b": "1"}}, {}, "a conflicts with a.b"),
    "across objects": ({"settings": {"a.b": "1"}}, {"settings": {"a": "1"}}, "conflicts with"),
    "a macro of one service": ({}, {"macros": {"env": "a"}}, "missing on other services"),
    "merges of one service": ({}, {"mergeTree": {"min_bytes_for_wide_part": 0}}, "the warehouse"),
    "a codec of one service": ({}, {"settings": {"compression.case.method": "zstd"}}, "the same"),
}


@pytest.mark.parametrize(("warehouse", "service", "says"), INVALID.values(), ids=INVALID)
def test_invalid_configurations(warehouse: Section, service: Section, says: str) -> None:
    problem = combined(warehouse, service).problem
    assert says in problem and "hunter2" not in problem


def test_a_secret_has_to_exist_and_to_fit() -> None:
    assert "there is no Secret mine" in combined(WITH_SECRET, files=None).problem
    large = FILES | {"large": bytes(1024**2)}
    assert "Use at most 900 KiB" in combined(WITH_SECRET, files=large).problem


def test_a_service_adds_to_its_warehouse_and_wins() -> None:
    hosts = {f"remote_url_allow_hosts.host{at}": f"h{at}" for at in ("", "[10]", "[2]")}
    adjusted = {"logger.level": "debug", "mark_cache_size": 1, "allow_no_password": False}
    warehouse = {
        "settings": hosts | adjusted | {"kafka.debug": '<all remove="1"/>'},
        "mergeTree": {"parts_to_throw_insert": 600, "min_bytes_for_wide_part": 0},
        "macros": {"env": "prod"},
    }
    service = WITH_SECRET | {"mergeTree": {"parts_to_throw_insert": 900}, "macros": {"env": "etl"}}
    root = ElementTree.fromstring(combined(warehouse, service).xml)
    assert [each.text for each in root.iter("host")] == ["h", "h[2]", "h[10]"]
    assert {
        each.tag: each.text for each in root.iter() if not len(each) and each.tag != "host"
    } == {
        "level": "debug",
        "mark_cache_size": "1",
        "allow_no_password": "false",
        "debug": '<all remove="1"/>',
        "sasl_password": "hunter2",
        "parts_to_throw_insert": "900",
        "min_bytes_for_wide_part": "0",
        "env": "etl",
    }
    assert not any(each.attrib for each in root.iter())


def test_the_digest_follows_the_content_and_needs_the_key() -> None:
    digest = combined(WITH_SECRET).digest
    assert combined(WITH_SECRET | {"filesSecret": "copy", "revision": "2"}).digest == digest
    assert combined(WITH_SECRET, files=FILES | {"ca.crt": b"renewed"}).digest != digest
    assert combined(WITH_SECRET, key="other").digest != digest
    assert combined({"revision": "2"}) == ReplicaConfig()


def test_files_are_only_in_the_secret_of_the_replica_and_never_merged() -> None:
    own = combined(WITH_SECRET, files=FILES | {"config.xml": b"", "users.xml": b""})
    service = replace(MAIN, replica_config=own)
    files, secret, main = replica_manifests(DEPLOYMENT, LAKE, service, "abc")
    assert config_in_secret(secret_files(secret)) == own
    assert "hunter2" not in f"{files}{main}{secret['metadata']}{service}"
    pod = main["spec"]["template"]["spec"]
    sources = pod["volumes"][0]["projected"]["sources"]
    merged = [item["path"] for each in sources for item in each.get("secret", {}).get("items", ())]
    assert merged == ["users.d/passwords.xml", "config.d/own.xml"]
    mounts = pod["containers"][0]["volumeMounts"]
    assert [each["mountPath"] for each in mounts if each["name"] == "own-files"] == [
        "/etc/clickhouse-files",
        "/var/lib/clickhouse/format_schemas/event.proto",
    ]


def test_restores_and_drills_get_the_configuration_that_their_tables_need() -> None:
    for spec_like in (restored_warehouse_spec, drill_warehouse_spec):
        assert spec_like({"serverConfig": WITH_SECRET}, {})["serverConfig"] == WITH_SECRET


LOGGED = """\
2026.01.05 12:00:01.1 [ 1 ] {} <Error> CertificateReloader: Poco::Exception. Code: 1000
2026.01.05 12:00:01.2 [ 1 ] {} <Error> Application: Code: 27. DB::Exception: Cannot parse 'hunter2'\
. (CANNOT_PARSE), Stack trace (when copying this message, always include the lines below):

0. DB::Exception::Exception(DB::Exception::MessageMasked&&, int, bool) @ 0x000000000c61ff37
 (version 26.9.1.1 (official build))
2026.01.05 12:00:01.3 [ 1 ] {} <Error> Application: DB::Exception: Cannot parse
2026.01.05 12:00:01.4 [ 1 ] {} <Information> Application: shutting down"""


def test_the_error_of_a_server_is_found_in_its_log() -> None:
    found = start_error(LOGGED.splitlines(), ["hunter2", ""])
    assert found == "Code: 27. DB::Exception: Cannot parse '[hidden]'. (CANNOT_PARSE)"
    early = "Poco::Exception. Code: 1000, e.code() = 0, Not a valid log level"
    assert start_error(["Processing configuration file", f"{early} (version 26.9)"], ()) == early
    assert start_error(LOGGED.splitlines()[-1:], ()) == ""
