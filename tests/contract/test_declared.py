"""What an edit of the code does to the spec of a warehouse or a service."""

import pytest
import yaml

from clickhouse_byoc.contract.declared.keys import KEYS, WITHOUT_KEY, values_in
from clickhouse_byoc.contract.declared.record import (
    changed_keys,
    find_drift,
    find_fixed_edits,
    follow_code,
    values_of,
)
from clickhouse_byoc.contract.declared.specs import SCHEMAS
from clickhouse_byoc.infra.config.declared import service_values, warehouse_values
from clickhouse_byoc.infra.config.warehouses import ServiceConfig, WarehouseConfig
from clickhouse_byoc.operations.declared import export_section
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
WAREHOUSE = {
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
    return [created("Warehouse", warehouse_values(config), config.name), *services]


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
    roots = {field.alias for field in model.model_fields.values()} - {"name", "services"}
    assert roots == {name.partition(".")[0] for name in names}
    used = [name for each in sections for name in values_in(kind, each)]
    assert {name for name in names if not any(each.startswith(name) for each in used)} == set()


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
