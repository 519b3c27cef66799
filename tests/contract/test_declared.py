"""What an edit of the code does to the spec of a warehouse, a service or a pipe."""

import inspect
import re

import pytest
import yaml

from clickhouse_byoc.cli import users as user_commands
from clickhouse_byoc.contract.declared.keys import FIXED_IN_PIPES, KEYS, WITHOUT_KEY, values_in
from clickhouse_byoc.contract.declared.record import (
    changed_keys,
    find_drift,
    find_fixed_edits,
    follow_code,
    reapply,
    values_of,
)
from clickhouse_byoc.contract.declared.specs import SCHEMAS
from clickhouse_byoc.contract.schemas.parts import OBJECT_PATTERN
from clickhouse_byoc.contract.users import generated_secret
from clickhouse_byoc.infra.config.declared import pipe_values, service_values, warehouse_values
from clickhouse_byoc.infra.config.pipes import PipeConfig
from clickhouse_byoc.infra.config.section import Section
from clickhouse_byoc.infra.config.spelling import meant_kind
from clickhouse_byoc.infra.config.users import UserConfig
from clickhouse_byoc.infra.config.warehouses import ServiceConfig, WarehouseConfig
from clickhouse_byoc.operations.declared import export_section
from clickhouse_byoc.warehouses.server.user_listing import DatabaseUser
from tests.contract.declared_objects import PRIMARY, created

SERVER = {"settings": {"a.b": 1}, "mergeTree": {"c": True}, "macros": {"d": "e"}}
SERVER |= {"secretSettings": {"f": "g"}, "filesSecret": "files"}
SERVICE = {
    "name": "reports",
    "displayName": "R",
    "role": "secondary",
    "access": "readOnly",
    "replicas": 4,
    "memoryGib": 16,
    "maxMemoryGib": 32,
    "mysql": True,
    "routing": "single",
    "scaling": {"mode": "apply", "policy": "classic"},
    "idle": {"enabled": True, "timeoutMinutes": 20},
    "schedule": [{"name": "day", "at": "08:00", "timeZone": "Europe/Berlin", "replicas": 6}],
    "allowedCidrs": ["10.0.0.0/8"],
    "tls": {"secret": "tls", "hosts": ["a.example.com"]},
    "zoneSafeInserts": False,
    "ownMerges": True,
    "serverConfig": SERVER,
    "settings": {"max_threads": 0, "final": False},
    "tags": {"team": "bi"},
}
RANGED = {"name": "primary", "role": "primary"}
RANGED["scaling"] = {"mode": "apply", "horizontal": {"minReplicas": 4, "maxReplicas": 6}}
TABLE = {"table": "orders", "columns": [{"name": "id", "type": "UInt64"}]}
FILES = {"name": "files", "source": {"bucket": {"url": "s3://a/*", "format": "CSV"}}}
FILES |= {"destination": TABLE, "formatOptions": {"format_csv_delimiter": ";"}}
TOPIC = {"name": "topic", "source": {"kafka": {"brokers": ["a:9092"], "topics": ["a"]}}}
TOPIC |= {"destination": TABLE, "desired": "Stopped", "settings": {"kafka_read_committed": False}}
MAPPING = {"sourceSchemaName": "public", "sourceTable": "a", "targetTable": "b"}
POSTGRES = {"host": "db", "database": "shop", "disableTls": True, "tableMappings": [MAPPING]}
COPY = {"name": "copy", "credentialsSecret": "pipe-db", "source": {"postgres": POSTGRES}}
USERS = [
    {"name": "a.b@c", "access": "schema", "databases": ["x", "y"], "passwordSecret": "own"},
    {"name": "reports", "access": "read-only", "adopt": True},
]
WAREHOUSE = {
    "users": USERS,
    "name": "main",
    "displayName": "M",
    "version": "26.3",
    "channel": "slow",
    "tde": True,
    "storageProfile": "replicated",
    "acceptExperimental": True,
    "disk": "objectStorage",
    "seeding": True,
    "garbage": "delete",
    "dataRetention": "delete",
    "packedParts": False,
    "systemTables": "everyone",
    "carrySystemLogs": False,
    "serverConfig": SERVER,
    "volumeGib": 50,
    "volumeThroughput": "500MiB",
    "maintenanceWindow": {"weekday": "Sun", "startHourUtc": 6},
    "keeper": {"replicas": 5, "memoryGib": 4, "volumeGib": 20},
    "backup": {"enabled": False, "periodHours": 24, "startTime": "03:00", "keepDays": 3}
    | {"bucket": {"name": "acme", "path": "main"}},
    "services": [RANGED, SERVICE],
}


def objects_of(section):
    config = WarehouseConfig.model_validate(section)
    services = (created("Service", service_values(e, config), e.name) for e in config.services)
    pipes = (created("Pipe", pipe_values(p, e), p.name) for e in config.services for p in e.pipes)
    return [created("Warehouse", warehouse_values(config), config.name), *services, *pipes]


def fields_without_key(schema, covered, path=""):
    for name, field in schema["properties"].items():
        if path + name in covered:
            continue
        if any(each.startswith(f"{path}{name}.") for each in covered):
            yield from fields_without_key(field, covered, f"{path}{name}.")
        else:
            yield path + name


@pytest.mark.parametrize("kind", KEYS)
def test_each_field_has_a_key_or_a_reason(kind):
    covered = {".".join(key.path) for key in KEYS[kind]} | WITHOUT_KEY[kind].keys()
    assert list(fields_without_key(SCHEMAS[kind], covered)) == []


@pytest.mark.parametrize(
    ("kind", "model", "sections"),
    [("Warehouse", WarehouseConfig, [WAREHOUSE]), ("Service", ServiceConfig, [SERVICE, RANGED])],
)
def test_the_configuration_has_exactly_these_keys(kind, model, sections):
    names = {key.name for key in KEYS[kind]} - {"warehouse"}
    roots = {field.alias for field in model.model_fields.values()} - {"name", "services", "pipes"}
    assert roots == {name.partition(".")[0] for name in names}
    used = [name for each in sections for name in values_in(kind, each | {"users": {"a": {}}})]
    assert {name for name in names if not any(each.startswith(name) for each in used)} == set()


def keys_of(model, prefix=""):
    for field in model.model_fields.values():
        section = meant_kind(field.annotation)
        if isinstance(section, type) and issubclass(section, Section):
            yield from keys_of(section, f"{prefix}{field.alias}.")
        else:
            yield prefix + field.alias


def test_the_configuration_has_each_key_of_a_pipe():
    assert {*keys_of(PipeConfig), "service"} == {"name", *(key.name for key in KEYS["Pipe"])}


def test_the_configuration_has_each_field_and_option_of_a_user():
    fields = SCHEMAS["Warehouse"]["properties"]["users"]["additionalProperties"]["properties"]
    assert set(keys_of(UserConfig)) == {"name", *fields}
    commands = (each.callback for each in user_commands.app.registered_commands)
    options = {name for each in commands for name in inspect.signature(each).parameters}
    choose_place_or_output = {"service", "stack", "namespace", "as_json", "yes"}
    assert options - choose_place_or_output <= UserConfig.model_fields.keys()


def fixed_by_rules(schema, prefix=""):
    for rule in schema.get("x-kubernetes-validations", ()):
        if found := re.fullmatch(r"(\w+) is fixed at creation", rule["message"]):
            yield prefix + found[1]
    for name, field in schema.get("properties", {}).items():
        yield from fixed_by_rules(field, f"{prefix}{name}.")


def test_the_fixed_keys_of_a_pipe_are_those_of_the_api_server():
    assert set(fixed_by_rules(SCHEMAS["Pipe"])) == set(FIXED_IN_PIPES)


def with_pipes(*pipes):
    return {"name": "main", "services": [{"name": "a", "role": "primary", "pipes": list(pipes)}]}


def pipe_keys(pipe):
    [service] = WarehouseConfig.model_validate(with_pipes(pipe)).services
    return pipe_values(service.pipes[0], service)


def test_pipes_and_users_are_exported_as_they_were_declared():
    section = with_pipes(FILES, TOPIC, COPY) | {"users": USERS}
    objects = objects_of(section)
    assert not any(map(find_drift, objects))
    assert export_section(objects) == section


def test_an_export_adopts_the_other_users_that_have_a_level():
    rest = {"id": "", "roles": (), "is_built_in": False, "methods": (), "databases": ("x",)}
    levels = {"app": "read-write", "reports": "admin", "odd": "custom", "default": "admin"}
    users = [DatabaseUser(name=name, access=level, **rest) for name, level in levels.items()]
    section = export_section(objects_of(with_pipes() | {"users": USERS[1:]}), users)
    adopted = {"name": "app", "access": "read-write", "databases": ["x"], "adopt": True}
    assert section["users"] == [adopted, USERS[1]]


@pytest.mark.parametrize(
    ("pipe", "edit", "refused"),
    [
        (TOPIC, {"destination": TABLE | {"columns": [{"name": "b", "type": "Date"}]}}, []),
        (FILES, {"destination": TABLE | {"columns": [{"name": "b", "type": "Date"}]}}, ["columns"]),
        (TOPIC, {"destination": TABLE | {"table": "other"}}, ["table"]),
        (
            TOPIC,
            {"source": FILES["source"]},
            ["topics", "url", "format", "isContinuous"],
        ),
    ],
)
def test_edits_that_a_pipe_cannot_follow_are_found(pipe, edit, refused):
    found = find_fixed_edits(created("Pipe", pipe_keys(pipe)), pipe_keys(pipe | edit))
    assert [each.key.rpartition(".")[2] for each in found] == refused


def test_no_earlier_token_comes_back_to_load_the_tables_again():
    declared = pipe_keys(COPY | {"source": {"postgres": POSTGRES | {"resyncToken": "1"}}})
    pipe = created("Pipe", declared, source={"postgres": {"resyncToken": "by a command"}})
    assert reapply(pipe)["spec"] == follow_code(pipe, pipe_keys(COPY))["spec"] == pipe["spec"]
    edited = follow_code(pipe, declared | {"source.postgres.resyncToken": "2"})
    assert values_of(edited)["source.postgres.resyncToken"] == "2"


def test_without_a_record_only_new_users_are_applied():
    old = created("Warehouse", {"users.a": {"access": "admin"}}) | {"metadata": {"name": "one"}}
    declared = {"channel": "slow"} | {f"users.{name}": {"access": "schema"} for name in "ab"}
    assert [each.key for each in changed_keys(old, follow_code(old, declared))] == ["users.b"]


def test_each_user_has_a_secret_of_its_own():
    names = {generated_secret("main", each) for each in ("a-b", "a_b", "a.b", "A-b", "ü", "ö")}
    assert len(names) == 6
    assert all(re.match(OBJECT_PATTERN, each) for each in names)


def test_a_new_object_has_no_drift_and_its_export_creates_the_same():
    objects = objects_of(WAREHOUSE)
    assert [find_drift(each) for each in objects] == [[], [], []]
    exported = yaml.safe_load(yaml.safe_dump(export_section(objects)))
    assert list(map(values_of, objects_of(exported))) == list(map(values_of, objects))


def test_an_export_has_only_what_was_chosen():
    section = {"name": "main", "services": [{"name": "a", "role": "primary", "memoryGib": 16}]}
    assert export_section(objects_of(section)) == section


def test_removing_all_keys_gives_the_values_of_a_new_object():
    fixed = {"name": "reports", "role": "secondary", "access": "readOnly"}
    plain = objects_of({"name": "main", "services": [fixed]})[1]
    declared = {"warehouse": "main", "role": "secondary", "access": "readOnly"}
    assert values_of(follow_code(objects_of(WAREHOUSE)[2], declared)) == values_of(plain)


def memory(low, high, gib=None):
    return {"minGib": low, "maxGib": high} | ({"gib": gib} if gib else {})


AUTO = {"scaling.mode": "apply", "memoryGib": 8, "maxMemoryGib": 64}


@pytest.mark.parametrize(
    ("before", "live", "edit", "after"),
    [
        ({"memoryGib": 8}, memory(32, 32, 32), {"memoryGib": 16}, memory(16, 16)),
        ({"memoryGib": 8}, memory(8, 64, 32), {"memoryGib": 16}, memory(16, 64)),
        (AUTO, memory(8, 64, 32), {"memoryGib": 16}, memory(16, 64, 32)),
        (AUTO, memory(8, 64, 32), {"maxMemoryGib": 16}, memory(8, 16, 16)),
        (AUTO, memory(8, 64, 32), {"replicas": 5}, memory(8, 64, 32)),
        (AUTO, memory(8, 64, 32), {"maxMemoryGib": None}, memory(8, 8, 8)),
    ],
)
def test_the_present_size_stays_as_far_as_the_bounds_allow(before, live, edit, after):
    service = created("Service", PRIMARY | before, memory=live)
    declared = {key: value for key, value in (PRIMARY | before | edit).items() if value}
    assert follow_code(service, declared)["spec"]["memory"] == after


def test_entries_that_a_command_has_set_stay():
    declared = PRIMARY | {"settings.max_threads": 4, "allowedCidrs": ["10.0.0.0/8"]}
    office = {"cidr": "10.0.0.0/8", "description": "office"}
    service = created("Service", declared, settings={"final": True}, allowlist=[office])
    spec = follow_code(service, PRIMARY | {"allowedCidrs": ["10.0.0.0/8", "11.0.0.0/8"]})["spec"]
    assert spec["settings"] == {"final": True}
    assert spec["allowlist"] == [office, {"cidr": "11.0.0.0/8"}]


def test_a_chosen_volume_stops_growing_and_a_choice_about_sharing_holds():
    before = created("Warehouse", {})
    after = follow_code(before, {"volumeGib": 100, "seeding": False})
    assert list(map(str, changed_keys(before, after))) == ["volumeGib: not set -> 100"]
    assert "shareOnceVerified" in before["spec"].keys() - after["spec"].keys()
    assert follow_code(after, {})["spec"]["replicaVolume"] == before["spec"]["replicaVolume"]


def test_the_sizes_of_the_autoscaler_and_of_a_declared_schedule_are_no_drift():
    band = {"scaling.horizontal": {"minReplicas": 3, "maxReplicas": 6}, "scaling.mode": "apply"}
    rule = {"schedule": [{"name": "day", "at": "08:00", "timeZone": "UTC", "replicas": 5}]}
    for declared, keys in ((band, []), (rule, []), ({}, ["replicas"])):
        service = created("Service", PRIMARY | {"replicas": 3} | declared, replicas=5)
        assert [each.key for each in find_drift(service)] == keys
    assert find_drift(created("Service", PRIMARY | AUTO, memory={"gib": 32})) == []
    grown = created("Service", PRIMARY | AUTO | {"scaling.mode": "off"}, memory={"gib": 32})
    assert [each.as_drift() for each in find_drift(grown)] == ["memoryGib is 32, not 8"]


def test_only_an_edit_of_a_fixed_key_is_refused():
    ignored = created("Warehouse", {"disk": "volume"}, disk="objectStorage")
    assert find_fixed_edits(ignored, {"disk": "volume", "channel": "slow"}) == []
    assert find_fixed_edits(ignored, {}) == []
    [edit] = find_fixed_edits(created("Warehouse", {"disk": "volume"}), {})
    assert str(edit) == 'disk: "volume" -> "objectStorage"'
