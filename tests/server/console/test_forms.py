import pytest

from clickhouse_byoc.server.console.forms import access_list, difference, number, tags
from clickhouse_byoc.server.console.pages.schedule import week
from clickhouse_byoc.server.console.pages.services import matches, warehouses
from clickhouse_byoc.server.console.pages.sign_in import own_path
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.terraform import service_resource

PRIMARY = {
    "id": "1",
    "name": "events",
    "state": "running",
    "region": "eu-central-1",
    "dataWarehouseId": "w",
    "isPrimary": True,
    "provider": "aws",
    "numReplicas": 3,
    "tags": [{"key": "team", "value": "data"}],
}
SECONDARY = PRIMARY | {"id": "2", "name": "a-report", "isPrimary": False, "tags": []}


def test_an_access_list_has_one_entry_per_line() -> None:
    assert access_list(" 192.0.2.0/24 the office \r\n\r\n2001:db8::1\r\n") == [
        {"source": "192.0.2.0/24", "description": "the office"},
        {"source": "2001:db8::1", "description": ""},
    ]


@pytest.mark.parametrize("text", ["office", "192.0.2.0/33", "192.0.2", "0.0.0.0/0, 10.0.0.0/8"])
def test_a_bad_address_is_named(text: str) -> None:
    with pytest.raises(RefusedError, match=r"is not an address or range"):
        access_list(text)


def test_tags_keep_further_equals_signs() -> None:
    assert tags("team = data\nquery=a=b\nurgent") == [
        {"key": "team", "value": "data"},
        {"key": "query", "value": "a=b"},
        {"key": "urgent", "value": ""},
    ]


def test_a_number_is_whole_or_missing() -> None:
    assert (number({"hours": "12"}, "hours"), number({"hours": ""}, "hours")) == (12, None)
    with pytest.raises(RefusedError, match=r"hours: '1\.5' is not a whole number"):
        number({"hours": "1.5"}, "hours")


def test_a_changed_list_is_sent_as_its_difference() -> None:
    old, kept, new = {"key": "a"}, {"key": "b"}, {"key": "c"}
    assert difference([old, kept], [kept, new]) == {"add": [new], "remove": [old]}


def test_the_primary_leads_its_warehouse() -> None:
    [found] = warehouses([SECONDARY, PRIMARY])
    assert [each["name"] for each in found] == ["events", "a-report"]


@pytest.mark.parametrize(
    ("search", "found"),
    [("", True), ("EVENTS", True), ("team=data running", True), ("events stopped", False)],
)
def test_a_search_needs_every_word(search: str, found: bool) -> None:
    assert matches(PRIMARY, search) is found


def test_a_schedule_over_midnight_and_the_end_of_the_week_wraps() -> None:
    night = {"name": "night", "weekdays": [6], "startHourUtc": 22, "endHourUtc": 2}
    taken = {
        (weekday, hour)
        for hour, row in enumerate(week([night]))
        for weekday, names in enumerate(row)
        if names
    }
    assert taken == {(6, 22), (6, 23), (0, 0), (0, 1)}


@pytest.mark.parametrize(
    ("target", "path"),
    [
        ("/organizations/1", "/organizations/1"),
        ("//elsewhere.example", "/"),
        ("/\\elsewhere.example", "/"),
        ("https://elsewhere.example", "/"),
    ],
)
def test_signing_in_never_leads_to_another_site(target: str, path: str) -> None:
    assert own_path(target) == path


def test_terraform_text_escapes_templates() -> None:
    shown = service_resource(PRIMARY | {"name": "${env} logs"})
    assert shown.splitlines()[:2] == [
        'resource "clickhouse_service" "env_logs" {',
        '  name           = "$${env} logs"',
    ]
    assert "warehouse_id" not in shown
