"""Overview, Health and Scaling, and the API behind them."""

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from lightkube import Client

from clickhouse_byoc.operations.cluster import EVENT, SERVICE, Cluster
from clickhouse_byoc.server.clusters.watched_cluster import WatchedCluster
from tests.server.console.fake_browser import FakeBrowser
from tests.server.console.played_service import (
    OLD,
    PlayedService,
    alert,
    operation,
    replica,
)
from tests.server.console.ways import SIDE, memory
from tests.server.identity.holders import new_key, new_role, policy, result

pytestmark = pytest.mark.cluster


@pytest.fixture
def shop(cluster_browser: FakeBrowser, kube_client: Client) -> PlayedService:
    return PlayedService(cluster_browser.api, kube_client)


def test_a_resize_shows_its_step_and_copy_and_then_its_failure(
    shop: PlayedService, cluster_browser: FakeBrowser
) -> None:
    shop.begin_resize()
    text = cluster_browser.open(shop.path).text
    assert "Resizing to 2 × 16 GiB" in text and "Copy data : current" in text  # noqa: RUF001
    assert "catching up. Copied 1.0 GiB" in text
    assert "1.0 GiB of 4.0 GiB" in text and "about 5 min left" in text
    assert text.index("new222") < text.index("Serving clients") < text.index("old111")
    assert "Resizing to" in cluster_browser.open(f"{shop.path}/header?tab=/logs").text

    failure = operation("Failed", "NoCapacity", message="<b>", retryAt="2026-05-04T13:00:00Z")
    shop.report(phase="Scaling", replicas=OLD, op=failure)
    text = cluster_browser.open(f"{shop.path}/live").text
    assert "The change failed, and the service is unchanged" in text and "<b>" in text
    assert "Next attempt: 2026-05-04 13:00 UTC" in text and "Copy data" not in text


def test_a_waking_service_shows_its_stopped_replicas(
    shop: PlayedService, cluster_browser: FakeBrowser
) -> None:
    stopped = [replica("old111", 8, "Stopped")]
    shop.report(phase="Waking", replicas=stopped, op=operation("Start", "WasStopped"))
    text = cluster_browser.open(f"{shop.path}/live").text
    assert "Getting ready 8 GiB 2 CPUs old111" in text and "Leaving" not in text


def test_viewers_share_one_reading_of_events_until_the_service_changes(
    shop: PlayedService, cluster_browser: FakeBrowser, monkeypatch: pytest.MonkeyPatch
) -> None:
    listed, list_objects = [], Cluster.list

    def count(self: Cluster, kind: Any, *more: Any, **named: Any) -> Any:
        listed.append(kind)
        return list_objects(self, kind, *more, **named)

    monkeypatch.setattr(Cluster, "list", count)
    monkeypatch.setattr(
        "clickhouse_byoc.server.api.services.status.MAX_EVENTS_AGE", timedelta(hours=1)
    )
    shop.announce("ReplicasMissing", "Make 2: ReplicasMissing")
    for part in ("", "/live", "/header", "/timeline", "/timeline"):
        cluster_browser.open(shop.path + part)
    assert listed == [EVENT]
    shop.announce("Synced", "Serve new111, new222: Synced")
    shop.begin_resize()
    text = cluster_browser.open(f"{shop.path}/timeline").text
    assert text.index("Clients admitted new111 new222") < text.index("New replicas requested")


def test_the_timeline_says_who_asked_for_what(
    shop: PlayedService, cluster_browser: FakeBrowser
) -> None:
    cluster_browser.open(f"{shop.path}/scaling")
    cluster_browser.press("Save", idle="45")
    text = cluster_browser.open(f"{shop.path}/timeline").text
    assert "Idling changed idle timeout minutes: 15 → 45 by " in text and "enabled" not in text


def test_the_autoscaler_explains_itself_with_prices(
    shop: PlayedService, cluster_browser: FakeBrowser
) -> None:
    rule = {"name": "night", "at": "22:00", "until": "02:00", "replicas": 4}
    change = {"memory": memory(8, 24, 8), "scaling": {"mode": "recommend"}, "schedule": [rule]}
    shop.play.change("shop", change)
    figures = {"cpuPeakMillicores": 1800, "samples": 9, "expectedSamples": 9, "windowMinutes": 60}
    decision = {"units": 4, "mode": "recommend", "reason": "grow", "message": "scaling up"}
    shop.report(recommendation=decision | {"figures": figures})
    found = shop.get("/autoscaling")
    sizes = [(each["memoryGb"], each["current"], each["recommended"]) for each in found["sizes"]]
    assert sizes == [(8, True, False), (16, False, True), (24, False, False)]
    asked = {"serviceId": shop.id, "minReplicaMemoryGb": 16, "maxReplicaMemoryGb": 16}
    estimate = result(shop.api.client.post(f"{shop.api.organization}/estimate", json=asked))
    assert found["sizes"][1]["pricePerHour"] == estimate["perHour"]["total"]["max"]
    assert found["decision"]["figures"][0]["peakShare"] == 0.9
    text = cluster_browser.open(shop.path).text
    assert "1.80 CPU" in text and "Scaling up." in text and "“night” starts, 4 replicas" in text


def test_the_warehouse_has_only_services_that_the_caller_may_see(shop: PlayedService) -> None:
    api = shop.api
    shop.play.make(SERVICE, "aside", SIDE)
    shop.wait_until(lambda known: known.state.find_by_name(SERVICE, "aside"))
    assert [each["name"] for each in shop.get("/status")["warehouse"]["services"]] == [
        "shop",
        "aside",
    ]
    new_role(api, "shop", policy(api, "control-plane:service:view", on=f"instance/{shop.id}"))
    api.client.auth = new_key(api, "shop").auth
    assert [each["name"] for each in shop.get("/status")["warehouse"]["services"]] == ["shop"]
    infrastructure = shop.get("")["byocId"]
    health = api.client.get(f"{api.organization}/byocInfrastructure/{infrastructure}/health")
    assert health.status_code == 403


def test_the_state_of_a_silent_cluster_is_marked_and_not_healthy(
    shop: PlayedService, cluster_browser: FakeBrowser, monkeypatch: pytest.MonkeyPatch
) -> None:
    state = WatchedCluster.state
    monkeypatch.setattr(WatchedCluster, "state", lambda self: replace(state(self), problem="Mute."))
    assert (
        "The cluster does not respond. This is the state of" in cluster_browser.open(shop.path).text
    )
    assert "cannot be read" in cluster_browser.open(f"{shop.path}/timeline").text
    assert shop.get("/health")["verdict"] == "unknown"


BLIND = {
    "monitoring does not respond": {"responds": False},
    "rules are not evaluated": {"alerts": []},
    "replicas are not scraped": {"has_samples": False},
}


@pytest.mark.parametrize("fault", BLIND.values(), ids=BLIND.keys())
def test_without_monitoring_a_service_is_not_healthy(
    shop: PlayedService, cluster_browser: FakeBrowser, fault: dict[str, object]
) -> None:
    vars(shop.monitoring).update(fault)
    text = cluster_browser.open(f"{shop.path}/health/verdict").text
    assert "Health is unknown" in text and "Healthy" not in text


def test_a_service_has_its_own_alerts_and_the_infrastructure_all(
    shop: PlayedService, cluster_browser: FakeBrowser
) -> None:
    shop.monitoring.alerts += [
        alert("ManyParts", warehouse="lake", service="shop"),
        alert("ServiceDown", "critical", warehouse="pond", service="other"),
        alert("ReplicaReadOnly", "critical", "pending", warehouse="lake", service="shop"),
    ]
    text = cluster_browser.open(f"{shop.path}/health/verdict").text
    assert "Needs attention 1 alert is active" in text and "Run fix <ManyParts>" in text
    requests = shop.monitoring.requests
    assert cluster_browser.reload().text == text and shop.monitoring.requests == requests
    infrastructure = f"/infrastructure/{shop.get('')['byocId']}/health"
    assert "Needs action now 2 alerts" in cluster_browser.open(f"{infrastructure}/verdict").text
    assert "Is it healthy?" in cluster_browser.open(f"{infrastructure}/charts?board=nodes").text


def test_a_running_service_is_healthy_and_a_sleeping_one_is_left_asleep(
    shop: PlayedService, cluster_browser: FakeBrowser
) -> None:
    assert "Healthy" in cluster_browser.open(f"{shop.path}/health/verdict").text
    shop.play.change("shop", {"idle": {"enabled": True}})
    shop.report(phase="Idle", replicas=[], readyReplicas=0)
    before = shop.play.read("shop")
    for part in ("", "/speed", "/timeline", "/health", "/health/charts", "/scaling/autoscaler"):
        cluster_browser.open(shop.path + part)
        assert cluster_browser.response.status_code == 200, part
    text = cluster_browser.open(f"{shop.path}/health/verdict").text
    assert "Asleep" in text and "Queries per second" not in text
    assert shop.play.read("shop") == before


def test_scaling_shows_the_old_and_the_new_price(
    shop: PlayedService, cluster_browser: FakeBrowser
) -> None:
    form, _ = cluster_browser.open(f"{shop.path}/scaling").form_with("Save")
    typed = form.values | {"least": "16", "most": "16"}
    text = cluster_browser.client.post(f"{form.attributes['action']}/estimate", data=typed).text
    old = shop.get("/autoscaling")["sizes"][0]["pricePerHour"]
    asked = {"serviceId": shop.id, "minReplicaMemoryGb": 16, "maxReplicaMemoryGb": 16}
    estimate = result(shop.api.client.post(f"{shop.api.organization}/estimate", json=asked))
    new = estimate["perHour"]["total"]["max"]
    assert 1.5 * old < new < 2 * old  # Keeper stays as it is
    assert text.index(f"${old:.2f}") < text.index("After saving") < text.index(f"${new:.2f}")


def test_a_refused_schedule_entry_keeps_what_was_typed(
    shop: PlayedService, cluster_browser: FakeBrowser
) -> None:
    cluster_browser.open(f"{shop.path}/schedule")
    page = cluster_browser.press("Add", name="peak", weekdays=["2"], memory="64")
    values = page.form_with("Add")[0].values
    assert cluster_browser.response.status_code == 400
    assert (values["name"], values["weekdays"], values["memory"]) == (["peak"], ["2"], ["64"])


def test_a_member_is_offered_no_change(shop: PlayedService, cluster_browser: FakeBrowser) -> None:
    shop.play.change("shop", {"schedule": [{"name": "night", "at": "22:00", "replicas": 4}]})
    shop.report()
    shop.demote_visitor()
    for tab in ("", "/timeline", "/scaling", "/schedule"):
        page = cluster_browser.open(shop.path + tab)
        buttons = {button.text for form in page.forms for button in form.buttons}
        assert cluster_browser.response.status_code == 200
        assert not buttons & {"Save", "Add", "Remove", "Stop"} and "Add a service" not in page.text
    assert "night" in page.text


def test_the_overview_shows_every_problem(
    shop: PlayedService, cluster_browser: FakeBrowser
) -> None:
    def false(kind: str, message: str) -> dict[str, str]:
        at = {"lastTransitionTime": "2026-05-04T13:00:00Z"}
        return {"type": kind, "status": "False", "reason": "Reason", "message": message} | at

    conditions = [false("OfANewRelease", "Run <this>."), false("Sizing", "Nothing is wrong.")]
    shop.report(phase="Running", replicas=OLD, conditions=conditions)
    text = cluster_browser.open(f"{shop.path}/live").text
    assert "Run <this>." in text and "Nothing is wrong." not in text
