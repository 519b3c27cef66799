"""Walks every GET route of the API and the console, so that a new one cannot be forgotten."""

import re
from collections.abc import Iterator
from pathlib import Path
from uuid import UUID

import pytest
from lightkube import Client
from pydantic.alias_generators import to_snake
from sqlalchemy import update

from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.operations.cluster import SERVICE, Cluster
from clickhouse_byoc.server.api.openapi.document import operation_id
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.organization import Activity
from tests.cli.play import Play
from tests.server.access_requests import NEW as ACCESS_REQUEST
from tests.server.conftest import delete_objects
from tests.server.console.addresses import ADDRESSES, HOME
from tests.server.console.busy_organization import (
    FIXED_SIZE,
    BusyOrganization,
    add_costs,
    add_service,
    busy_organization,
)
from tests.server.identity.holders import SERVICE as ON_SERVICES
from tests.server.identity.holders import new_role, policy, result
from tests.server.identity.people import change_roles, join, key_of
from tests.server.openapi.answer_check import document

pytestmark = pytest.mark.cluster

NAME = "Payroll"
"""The names of both hidden services and of their objects contain it."""
QUERY = "from_date={today}&to_date={today}&provider=aws&query_id=1&shape=1"
OPERATIONS = [
    re.sub(r"\{\w+\}", lambda name: to_snake(name[0]), path) + f"?{QUERY}"
    for path, operations in document()["paths"].items()
    if "get" in operations
]
BILLS = (
    "/v1" + HOME + "/byocInfrastructure/{infrastructure_id}/bill",
    HOME + "/usage/{infrastructure_id}",
)
SEARCHES = [
    *(
        f"{bill}?{query}"
        for bill in BILLS
        for query in ("warehouse={warehouse}", "service=unknown")
    ),
    HOME + "/services?search=pay",
    HOME + "/activity?search=pay",
]
ROLES = re.compile(r"/(roles|activities|activity)\b")
"""The policy that hides a service has its ID."""


class Ids(dict[str, str]):
    def __missing__(self, _: str) -> str:
        return str(UUID(int=1))


@pytest.fixture(scope="module")
def busy(
    tmp_path_factory: pytest.TempPathFactory, empty_database: Path, kube_client: Client
) -> Iterator[BusyOrganization]:
    with busy_organization(tmp_path_factory.mktemp("busy"), empty_database, kube_client) as filled:
        yield filled
    delete_objects(kube_client)


def add_hidden(busy: BusyOrganization, play: Play, **fields: object) -> dict:
    """Returns a service with costs, an access request and activities."""
    api, place = busy.api, busy.ids["infrastructure_id"]
    service = add_service(api, play, "Running", **FIXED_SIZE | fields)
    add_costs(api, UUID(place), [service])
    asked = ACCESS_REQUEST | {"infrastructureId": place, "serviceId": service["id"]}
    request = result(api.client.post(f"{api.organization}/accessRequests", json=asked))
    return service | {"request": request["id"]}


def test_a_hidden_service_is_in_no_answer_and_on_no_page(
    busy: BusyOrganization, kube_client: Client
) -> None:
    """One has its own warehouse. The other is a secondary in the warehouse of a visible one."""
    api, play, home = busy.api, Play(client=kube_client), busy.api.organization
    shop = result(api.client.get(f"{home}/services/{busy.ids['service_id']}"))
    alone = add_hidden(busy, play, name=NAME)
    result(api.client.post(f"{home}/services/{alone['id']}/backups"))
    with api.plane.database.write() as session:  # as earlier releases recorded it
        earlier = Activity.type == "access_request_create"
        session.execute(update(Activity).where(earlier).values(service_id=None))
    joining = {"dataWarehouseId": shop["dataWarehouseId"], "isReadonly": True}
    hidden = (alone, add_hidden(busy, play, name=f"{NAME} reports", **joining))
    recorded = result(api.client.get(f"{home}/activities?service_id={alone['id']}"))
    ids = Ids(
        busy.ids,
        today=str(now().date()),
        warehouse=shop["warehouseName"],
        activity_id=recorded[-1]["id"],
        operation=operation_id("Create a service"),
    )
    secrets = [alone["dataWarehouseId"], *(each["id"] for each in hidden)]
    person = join(api, "limited@acme.example")

    def leaks(addresses: list[str]) -> set[str]:
        found = set()
        for address in addresses:
            answer = person.get(address.format_map(ids), follow_redirects=False)
            assert answer.status_code < 500, address
            assert "no access to this organization" not in answer.text, address
            words = [NAME.lower(), *([] if ROLES.search(address) else secrets)]
            if any(each in answer.text.lower() for each in words):
                found.add(address)
        return found

    assert len(leaks(OPERATIONS)) >= 10, "An administrator sees them."
    assert leaks(SEARCHES) >= {f"{bill}?warehouse={{warehouse}}" for bill in BILLS}
    view = f"{ON_SERVICES}:view"
    others = {each["metadata"]["uid"] for each in Cluster(kube_client).list(SERVICE, NAMESPACE)}
    general = [f"control-plane:organization:{each}" for each in ("manage", "create-api-keys")]
    allowed = [policy(api, view, on=f"instance/{each}") for each in others - set(secrets)]
    new_role(api, "Others", policy(api, *general), *allowed)
    new_role(
        api, "Denial", *(policy(api, view, on=f"instance/{e['id']}", allow=False) for e in hidden)
    )
    key = key_of(api, person)
    change_roles(api, person, "Admin", "Denial")
    path = f"{home}/services/{shop['id']}"
    for refused in (
        person.delete(f"{path}?force=true"),
        person.patch(f"{path}/state", json={"command": "stop"}),
        person.patch(path, json={"name": NAME}),
    ):
        assert refused.status_code == 409 and NAME.lower() not in refused.text, refused.text
    everything = [*OPERATIONS, *ADDRESSES, *SEARCHES]
    general_ones = [each for each in everything if "{service_id}" not in each]
    for roles, addresses in ((("Admin", "Denial"), everything), (("Others",), general_ones)):
        change_roles(api, person, *roles)
        assert leaks(addresses) == set()
        for path in (f"/usageCost?{QUERY}", "/activities", "/services"):
            text = key.get(home + path.format_map(ids)).text
            assert shop["id"] in text and NAME not in text
        bill, request = BILLS[0].format_map(ids), f"{home}/accessRequests/{alone['request']}"
        assert shop["warehouseName"] in key.get(bill).text
        assert (
            shop["dataWarehouseId"]
            in key.get(f"{home}/usageCost/summary?{QUERY}".format_map(ids)).text
        )
        assert "access_request_create" in key.get(f"{home}/activities").text
        for answer in (
            person.get(f"{bill}?service={alone['objectName']}"),
            person.get(f"{bill}?warehouse={alone['warehouseName']}"),
            person.get(f"{home}/services/{alone['id']}"),
            person.get(f"{request}/credentials"),
            person.post(f"{request}/approve", json={}),
        ):
            assert answer.status_code == 404, answer.text
        refused = person.delete(f"{home}/byocInfrastructure/{ids['infrastructure_id']}")
        assert "(hidden)" in refused.text and NAME.lower() not in refused.text


def test_no_answer_and_no_page_may_be_stored(busy: BusyOrganization) -> None:
    person, home = join(busy.api, "reader@acme.example"), busy.api.organization
    for path in (
        home,
        f"{home}/services",
        f"{home}/nothing",
        f"{home[3:]}/access",
        "/auth/session",
    ):
        assert person.get(path).headers.get_list("cache-control") == ["no-store"]
    script = re.search(r'"(/static/console.js[^"]+)"', person.get("/sign-in").text)[1]
    assert "immutable" in person.get(script).headers["cache-control"]
