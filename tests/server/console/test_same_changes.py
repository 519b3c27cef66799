"""The same request by command, API and console, on a genuine API server without a controller."""

import json
from dataclasses import replace
from typing import Any

import pytest

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.operations.cluster import WAREHOUSE, Cluster, Kind
from clickhouse_byoc.operations.services.changes import apply_patch
from clickhouse_byoc.server.database.tables.organization import Activity, Assignment, Role
from tests.cli.conftest import Byoc, byoc, folder  # noqa: F401 - fixtures
from tests.server.console.ways import BOTH, SHOP, SIDE, WAYS, Request, Ways, between, memory, ways
from tests.server.mysql_port import mysql_port, remove_mysql_port
from tests.waiting import wait_for

__all__ = ["ways"]
pytestmark = pytest.mark.cluster


def offered(request: Request) -> list[str]:
    return [way for way in WAYS if getattr(request, way) is not None]


def scaling(command: str | None, body: Document, typed: Any, **spec: Any) -> Request:
    return Request(
        command=command,
        api=("PATCH", "/{shop}/replicaScaling", body),
        console=None if typed is None else ("/{shop}/scaling", "Save", typed),
        before={"shop": SHOP | spec},
    )


def state(command: str, button: str, **more: Any) -> Request:
    return Request(
        command=f"{command} shop --no-wait",
        api=("PATCH", "/{shop}/state", {"command": command}),
        console=("/{shop}/scaling", button, {}),
        **more,
    )


def renaming(name: str, **more: Any) -> Request:
    return Request(
        command=f"rename shop {name}",
        api=("PATCH", "/{shop}", {"name": name}),
        console=("/{shop}/settings", "Save", {"name": name}),
        **more,
    )


def deletion(name: str) -> Request:
    return Request(
        command=f"delete {name} --yes --no-wait",
        api=("DELETE", f"/{{{name}}}?force=true", None),
        console=(f"/{{{name}}}/settings", "Delete service", {}),
        before=BOTH,
    )


def creation(name: str, **more: Any) -> Request:
    options = "--warehouse lake --read-only --replicas 2 --idle-after 20 --allow 192.0.2.7"
    body = {"name": name, "provider": "aws", "region": "eu-central-1", "dataWarehouseId": "{lake}"}
    body |= {"isReadonly": True, "numReplicas": 2, "idleTimeoutMinutes": 20}
    typed = {"name": name, "warehouse": "{lake}", "access": "readOnly", "idle": "20"}
    typed["replicas"] = "2"
    return Request(
        command=f"create {name} {options} --no-wait",
        api=("POST", "", body | {"ipAccessList": [{"source": "192.0.2.7"}]}),
        console=("/new", "Create service", typed | {"allow": "listed", "addresses": "192.0.2.7"}),
        **more,
    )


IDLING = scaling(
    "idle shop --after 30",
    {"idleScaling": True, "idleTimeoutMinutes": 30},
    {"sleeps": "yes", "idle": "30"},
    scaling=between(2, 6) | {"mode": "recommend"},
)
SLEEPS = {"idle": {"enabled": True, "timeoutMinutes": 30}}
NIGHT = {"name": "night", "at": "22:00", "until": "06:00", "replicas": 2}
CREATED = SIDE | {
    "displayName": "reports",
    "routing": "spread",
    "access": "readOnly",
    "desired": "Running",
    "replicas": 2,
    "scaling": {"mode": "off", "policy": "balanced"},
    "idle": {"enabled": True, "timeoutMinutes": 20},
    "allowlist": [{"cidr": "192.0.2.7/32", "address": "192.0.2.7"}],
}
ACCEPTED: dict[str, tuple[Request, Document]] = {
    "create": (creation("reports"), {"reports": CREATED}),
    "replicas": (
        scaling(
            "scale shop --replicas 4 --no-wait",
            {"numReplicas": 4},
            {"min_replicas": "4", "max_replicas": "4"},
        ),
        {"shop": {"replicas": 4}},
    ),
    "a minimum above the fixed memory": (
        scaling("scale shop --min-memory 16 --no-wait", {"minReplicaMemoryGb": 16}, None),
        {"shop": {"memory": memory(16, 16, 16)}},
    ),
    "a range of memory": (
        scaling(
            "scale shop --min-memory 16 --max-memory 64 --no-wait; autoscale shop --mode apply",
            {"minReplicaMemoryGb": 16, "maxReplicaMemoryGb": 64},
            {"least": "16", "most": "64"},
        ),
        {"shop": {"memory": memory(16, 64, 16), "scaling": {"mode": "apply"}}},
    ),
    "a policy": (
        scaling(
            "autoscale shop --policy target_tracking",
            {"scalingPolicy": "target_tracking"},
            {"policy": "target_tracking"},
        ),
        {"shop": {"scaling": {"policy": "target_tracking"}}},
    ),
    "a range of replicas": (
        scaling(
            "autoscale shop --mode apply --replicas 4:8",
            {"autoscalingMode": "horizontal", "minReplicas": 4, "maxReplicas": 8},
            {"min_replicas": "4", "max_replicas": "8"},
        ),
        {"shop": {"replicas": 4, "scaling": between(4, 8)}},
    ),
    "from a range to a fixed number": (
        scaling(
            "autoscale shop --replicas off; scale shop --replicas 6 --no-wait",
            {"autoscalingMode": "vertical", "numReplicas": 6},
            {"min_replicas": "6", "max_replicas": "6"},
            scaling=between(2, 4),
        ),
        {"shop": {"replicas": 6, "scaling": {"horizontal": None}}},
    ),
    "memory, beside a range of replicas": (
        scaling(
            "scale shop --memory 16 --no-wait",
            {"minReplicaMemoryGb": 16, "maxReplicaMemoryGb": 16},
            {"least": "16", "most": "16"},
            scaling=between(2, 6),
        ),
        {"shop": {"memory": memory(16, 16, 16)}},
    ),
    "idling, beside a range of replicas": (IDLING, {"shop": SLEEPS}),
    "no schedule": (
        Request(
            command="autoscale shop --no-schedule",
            api=("DELETE", "/{shop}/scalingSchedule", None),
            console=("/{shop}/schedule", "Remove", {}),
            before={"shop": SHOP | {"schedule": [NIGHT]}},
        ),
        {"shop": {"schedule": []}},
    ),
    "stop": (state("stop", "Stop"), {"shop": {"desired": "Stopped"}}),
    "start": (
        state("start", "Start", before={"shop": SHOP | {"desired": "Stopped"}}, phase="Stopped"),
        {"shop": {"desired": "Running"}},
    ),
    "rename": (renaming("Sales"), {"shop": {"displayName": "Sales"}}),
    "routing": (
        Request(
            command="routing shop single --no-wait",
            api=("PATCH", "/{shop}", {"routing": "single"}),
            console=("/{shop}/network", "Change routing", {"routing": "single"}),
        ),
        {"shop": {"routing": "single"}},
    ),
    "allow-list": (
        Request(
            command=None,
            api=("PATCH", "/{shop}", {"ipAccessList": {"add": [{"source": "10.1.0.0/16"}]}}),
            console=("/{shop}/network", "Save", {"addresses": "10.0.0.0/16\r\n10.1.0.0/16"}),
            before={"shop": SHOP | {"allowlist": [{"cidr": "10.0.0.0/16"}]}},
        ),
        {"shop": {"allowlist": [{"cidr": "10.0.0.0/16"}, {"cidr": "10.1.0.0/16"}]}},
    ),
    "delete": (deletion("side"), {"side": None}),
}


@pytest.mark.parametrize(("asked", "change"), ACCEPTED.values(), ids=ACCEPTED)
def test_every_way_gives_the_same_objects(ways: Ways, asked: Request, change: Document) -> None:
    for way in offered(asked):
        ways.prepare(asked)
        expected = apply_patch(ways.specs(), change)
        assert (way, ways.send(way, asked), ways.specs()) == (way, "", expected)


def test_the_console_renames_a_warehouse(ways: Ways) -> None:
    ways.prepare(renaming("shop"))
    ways.browser.open(ways.fill("/services/{shop}/settings"))
    ways.browser.press("Save", warehouse="Sales data")
    assert ways.specs()["lake"]["displayName"] == "Sales data"
    assert "Sales data" in ways.browser.open(ways.fill("/services/{shop}")).text


FULL = {"shop": SHOP} | {f"side{number}": SIDE for number in range(4)}
REFUSED: dict[str, tuple[Request, str]] = {
    "stop a primary with a secondary": (
        state("stop", "Stop", before=BOTH),
        "cannot be stopped while it has secondaries (side)",
    ),
    "delete a primary with a secondary": (deletion("shop"), "other services need it: side"),
    "a sixth service": (creation("reports", before=FULL), "the limit is 5"),
    "a name that is taken": (renaming("side", before=BOTH), "is already called side"),
    "one replica": (
        scaling(
            "scale shop --replicas 1",
            {"numReplicas": 1},
            {"min_replicas": "1", "max_replicas": "1"},
        ),
        "a primary needs at least 2",
    ),
    "two ranges": (
        scaling(
            "scale shop --max-memory 64",
            {"maxReplicaMemoryGb": 64},
            {"most": "64"},
            scaling=between(2, 4),
        ),
        "Horizontal autoscaling needs a fixed size",
    ),
    "what only the schema knows": (
        scaling("idle shop --after 20000", {"idleTimeoutMinutes": 20000}, {"idle": "20000"}),
        "Cannot change Service shop: idle.timeoutMinutes: 20000: should be less than or equal to",
    ),
    "a new name together with too many addresses": (
        Request(
            command=None,
            api=(
                "PATCH",
                "/{shop}",
                {
                    "name": "Sales",
                    "releaseChannel": "fast",
                    "ipAccessList": {"add": [{"source": f"10.0.0.{n}"} for n in range(101)]},
                },
            ),
            console=None,
        ),
        "must have at most 100 items",
    ),
}


@pytest.mark.parametrize(("asked", "reason"), REFUSED.values(), ids=REFUSED)
def test_a_refused_request_changes_nothing(ways: Ways, asked: Request, reason: str) -> None:
    ways.prepare(asked)
    before = ways.objects()
    for way in offered(asked):
        assert reason in ways.send(way, asked), way
        assert ways.objects() == before, way
    with ways.api.plane.database.read() as session:
        assert [each.type for each in session.query(Activity) if each.service_id] == []


def test_a_concurrent_change_is_kept(ways: Ways, monkeypatch: pytest.MonkeyPatch) -> None:
    patch, other = Cluster.patch, {"memory": memory(32, 32, 32)}

    def patch_second(self: Cluster, kind: Kind, name: str, *rest: Any) -> Document:
        ways.play.change(name, other)
        return patch(self, kind, name, *rest)

    monkeypatch.setattr(Cluster, "patch", patch_second)
    for way in WAYS:
        ways.prepare(IDLING)
        expected = apply_patch(ways.specs(), {"shop": SLEEPS | other})
        assert (way, ways.send(way, IDLING), ways.specs()) == (way, "", expected)


def test_the_form_and_the_command_say_how_long_a_change_takes(ways: Ways) -> None:
    ways.prepare(IDLING)
    ways.play.report(WAREHOUSE, "lake", {"data": {"bytes": 10 * 1024**4, "parts": 9000}})
    browser, before = ways.browser, ways.specs()
    form, _ = browser.open(ways.fill("/services/{shop}/scaling")).form_with("Save")
    sentence = "New replicas take about 14 h 36 min: each copies 10.0 TiB"

    def note(**typed: str) -> str:
        path = f"{form.attributes['action']}/estimate"
        return browser.client.post(path, data=form.values | typed).text.strip()

    wait_for(lambda: sentence in note(least="64", most="64"), within_s=30, what="the estimate")
    assert note() == "" and "minimum memory exceeds" in note(least="64", most="8")
    scale = ("service", "scale", "shop", "--replicas", "5", "--json")
    assert json.loads(ways.byoc(*scale, "--dry-run").ok().out)["duration"]["seconds"] == 52609
    assert ways.specs() == before
    for command in (scale, ("service", "restart", "shop", "--json")):
        done = ways.byoc(*command, "--no-wait").ok()
        assert sentence in done.err and json.loads(done.out)["wantedReplicas"] == 5


def test_an_old_page_saves_only_what_was_edited(ways: Ways) -> None:
    ways.prepare(IDLING)
    ways.browser.open(ways.fill("/services/{shop}/scaling"))
    ways.play.change("shop", {"memory": memory(32, 32, 32), "scaling": between(3, 9)})
    before = ways.specs()
    assert "Saved." in ways.browser.press("Save").text
    assert ways.specs() == before


DIFFERENT: dict[str, tuple[Request, Document | str, Document]] = {
    "only the API turns autoscaling on with a range": (
        scaling("scale shop --max-memory 64 --no-wait", {"maxReplicaMemoryGb": 64}, None),
        {"shop": {"memory": {"maxGib": 64}}},
        {"shop": {"memory": {"maxGib": 64}, "scaling": {"mode": "apply"}}},
    ),
    "the command stays within a range of replicas, the API replaces it": (
        scaling(
            "scale shop --replicas 4 --no-wait", {"numReplicas": 4}, None, scaling=between(2, 4)
        ),
        {"shop": {"replicas": 4}},
        {"shop": {"replicas": 4, "scaling": between(4, 4)}},
    ),
    "so the command refuses a number outside the range": (
        scaling(
            "scale shop --replicas 6 --no-wait", {"numReplicas": 6}, None, scaling=between(2, 4)
        ),
        "between 2 and 4",
        {"shop": {"replicas": 6, "scaling": between(6, 6)}},
    ),
    "only the API deletes the warehouse with its primary": (
        replace(deletion("shop"), before={"shop": SHOP}),
        {"shop": None},
        {"shop": None, "lake": None},
    ),
}


@pytest.mark.parametrize(("asked", "by_command", "by_api"), DIFFERENT.values(), ids=DIFFERENT)
def test_differences_on_purpose(
    ways: Ways, asked: Request, by_command: Document | str, by_api: Document
) -> None:
    """A text stands for a refusal."""
    for way, result in (("command", by_command), ("api", by_api)):
        ways.prepare(asked)
        reason, change = (result, {}) if isinstance(result, str) else ("", result)
        expected = apply_patch(ways.specs(), change)
        refusal = ways.send(way, asked)
        assert (reason in refusal, bool(refusal), ways.specs()) == (True, bool(reason), expected)


def test_who_may_not_delete_does_not_stop_the_service_by_trying(ways: Ways) -> None:
    asked = replace(deletion("shop"), before={"shop": SHOP})
    ways.prepare(asked)
    allowed = ["control-plane:service:view", "control-plane:service:manage"]
    policy = {"allowDeny": "ALLOW", "permissions": allowed, "resources": ["instance/*"]}
    with ways.api.plane.database.write() as session:
        role = Role(organization_id=ways.api.founded.organization_id, name="ops", policies=[policy])
        session.add(role)
        session.flush()
        session.query(Assignment).update({"role_id": role.id})
    before = ways.objects()
    answer = ways.browser.client.post(ways.browser.home + ways.fill("/services/{shop}/delete"))
    assert (answer.status_code, ways.objects()) == (403, before)


def test_a_stopped_service_is_started_from_the_sql_page(ways: Ways) -> None:
    ways.prepare(ACCEPTED["start"][0])
    page = ways.browser.open(ways.fill("/services/{shop}/sql"))
    assert "Start it to run queries" in page.text
    assert "wake" not in page.text.lower()
    ways.browser.open(ways.fill("/services/{shop}/header?tab=/sql"))
    assert "The service is starting." in ways.browser.press("Start").text
    assert ways.browser.response.url.path.endswith("/sql")


def mysql(word: str, **more: Any) -> Request:
    return Request(
        command=f"mysql shop {word} --no-wait",
        api=("PATCH", "/{shop}", {"endpoints": [{"protocol": "mysql", "enabled": word == "on"}]}),
        console=("/{shop}/network", f"Turn {word}", {}),
        **more,
    )


def test_the_mysql_interface_needs_a_port_only_to_be_turned_on(ways: Ways) -> None:
    turn_on, turn_off = mysql("on"), mysql("off", before={"shop": SHOP | {"mysql": True}})
    remove_mysql_port(ways.cluster)
    for way in WAYS:
        ways.prepare(turn_on)
        assert "byoc:endpoints.mysql: true" in ways.send(way, turn_on), way
        assert "mysql" not in ways.specs()["shop"]
        with mysql_port(ways.cluster):
            assert (ways.send(way, turn_on), ways.specs()["shop"]["mysql"]) == ("", True), way
        ways.prepare(turn_off)
        assert (ways.send(way, turn_off), ways.specs()["shop"].get("mysql")) == ("", None), way
