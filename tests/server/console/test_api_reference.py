"""The pages that show the OpenAPI document."""

from __future__ import annotations

import json
import shlex
import subprocess

from pydantic import TypeAdapter

from clickhouse_byoc.server.api.openapi.document import offered_operations
from clickhouse_byoc.server.app import SERVED
from clickhouse_byoc.server.console.api_reference import operations_of
from tests.server.conformity.document import key_of
from tests.server.conftest import Api
from tests.server.console.fake_browser import FakeBrowser
from tests.server.listening import listening
from tests.server.openapi.answer_check import document


def test_every_operation_is_listed_and_has_a_page(browser: FakeBrowser) -> None:
    links = set(browser.open("/api").links)
    for each in operations_of(document()):
        assert f"{browser.home}/api/{each.id}" in links
    text = browser.open("/api/createService").text
    for expected in ("control-plane:organization:create-service", "minReplicaMemoryGb", "Addition"):
        assert expected in text
    browser.open("/api/nothing")
    assert browser.response.status_code == 404


def test_a_search_finds_words_and_fields(browser: FakeBrowser) -> None:
    def found(query: str) -> set[str]:
        links = browser.open(f"/api?{query}").links
        return {each.rpartition("/")[2] for each in links if "/api/" in each}

    assert found("search=delete+BACKUP") >= {"deleteBackup"}
    assert found("search=create+backup") >= {"startBackup"}
    assert "listServices" not in found("search=backup")
    assert found("search=keySecret") == {"createApiKey"}
    assert "listBackups" in found("search=backup") - found("search=backup&added=true")
    assert found("search=%3Cnothing") == set()


def test_an_example_of_a_page_leads_to_its_operation(browser: FakeBrowser) -> None:
    [link] = [each for each in browser.open("/infrastructure").links if "/api/find" in each]
    browser.open(link)
    assert browser.response.url.path.endswith("/api/getOrganization")


def test_the_server_accepts_the_body_of_every_example() -> None:
    routes = {key_of(each.method, each.path): each.route for each in offered_operations(SERVED)}
    for each in operations_of(document()):
        if body := routes[key_of(each.method, each.path)].body_field:
            sent = shlex.split(each.curl("", {}))[-1]
            TypeAdapter(body.field_info.annotation).validate_json(sent)


def test_an_example_runs_in_a_shell(api: Api) -> None:
    [operation] = [each for each in operations_of(document()) if each.id == "createApiKey"]
    key = f"KEY_ID={api.founded.key_id} KEY_SECRET={api.founded.key_secret}"
    with listening(api) as url:
        curl = operation.curl(url, {"organizationId": str(api.founded.organization_id)})
        done = subprocess.run(["sh"], input=f"{key}\n{curl}", capture_output=True, text=True)
    assert json.loads(done.stdout)["result"]["key"]["name"] == "pipeline"
