"""The operations of ClickPipes."""

from __future__ import annotations

import json
from typing import Any

import pytest

from clickhouse_byoc.operations.pipes.pipes import Pipes
from tests.deployment_facts import deployment_facts
from tests.fake_pipe_check import ABSENT
from tests.infra.config.documents import changed, without
from tests.server.identity.holders import new_key, result
from tests.server.pipes.bodies import BROKERS, BUCKET, FILES, KAFKA, LOGIN, TABLE
from tests.server.pipes.conftest import Site
from tests.server.services_client import NEW

pytestmark = pytest.mark.cluster

MAPPING = {"sourceSchemaName": "public", "sourceTable": "orders", "targetTable": "orders"}
DATABASE = {
    "host": "192.0.2.7",
    "database": "shop",
    "disableTls": True,
    "credentials": LOGIN,
    "tableMappings": [MAPPING],
}
POSTGRES = {
    "name": "Shop",
    "source": {"postgres": DATABASE},
    "destination": {"database": "default"},
}


def test_a_pipe_is_answered_as_it_was_sent_but_without_credentials(site: Site) -> None:
    made = site.call("POST", body=KAFKA | {"scaling": {"replicas": 3}})
    assert made["source"] == {"kafka": BROKERS | {"consumerGroup": f"clickpipes-{made['id']}"}}
    assert (made["state"], made["scaling"]["replicas"]) == ("Provisioning", 3)
    assert site.call("GET") == [site.call("GET", f"/{made['id']}")] == [made]
    [pipe] = site.pipes()
    assert (pipe.source.brokers, pipe.source.tls) == (("192.0.2.1:9096", "b2.corp:9096"), True)
    assert site.credentials(pipe) == LOGIN
    activities = result(site.api.client.get(f"{site.api.organization}/activities"))
    assert "clickpipe_create" in [each["type"] for each in activities]
    assert "hunter2" not in json.dumps([made, activities, Pipes(cluster=site.cluster).documents()])
    assert "already has a pipe Orders" in site.call("POST", body=KAFKA, status=409)


def test_a_change_of_the_object_shows_in_the_api(site: Site) -> None:
    made = site.call("POST", body=KAFKA)
    change = {"source": {"kafka": {"brokers": ["192.0.2.9:9092"], "tls": False}}}
    Pipes(cluster=site.cluster).update(made["objectName"], change)
    shown = site.call("GET", f"/{made['id']}")["source"]["kafka"]
    assert shown["brokers"] == "PLAINTEXT://192.0.2.9:9092"
    rotated = {"source": {"kafka": {"credentials": LOGIN | {"password": "new"}}}}
    assert site.call("PATCH", f"/{made['id']}", rotated)["source"]["kafka"] == shown
    [pipe] = site.pipes()
    assert (pipe.source.tls, site.credentials(pipe)["password"]) == (False, "new")


def test_a_role_is_replaced_by_a_key(site: Site) -> None:
    path = "/" + site.call("POST", body=BUCKET)["id"]
    key = {"authentication": "IAM_USER", "accessKey": {"accessKeyId": "ID", "secretKey": "s"}}
    shown = site.call("PATCH", path, {"source": {"objectStorage": key}})["source"]["objectStorage"]
    assert shown == {"url": FILES["url"], "format": "CSV", "authentication": "IAM_USER"}
    assert site.credentials(site.pipes()[0]) == {"access_key_id": "ID", "secret_access_key": "s"}
    moved = {"source": {"objectStorage": {"url": "s3://other/*.csv"}}}
    assert "source.objectStorage: url is fixed" in site.call("PATCH", path, moved, 400)
    assert "kind is fixed" in site.call("PATCH", path, {"source": KAFKA["source"]}, 400)


def test_the_state_never_shows_the_end_of_an_earlier_command(site: Site) -> None:
    path = f"/{site.call('POST', body=KAFKA)['id']}"

    def command(word: str) -> str:
        return site.call("PATCH", f"{path}/state", {"command": word})["state"]

    site.report(site.pipes()[0], phase="Failed", message="A view fails.", lagMessages=7)
    assert site.call("GET", path)["progress"] == {"message": "A view fails.", "lagMessages": 7}
    assert command("start") == "Provisioning"
    site.report(site.pipes()[0], phase="Running")
    assert [command("start"), command("stop")] == ["Running", "Stopping"]
    site.report(site.pipes()[0], phase="Stopped")
    assert [command("stop"), command("start")] == ["Stopped", "Provisioning"]
    assert "does not read PostgreSQL" in site.call(
        "PATCH", f"{path}/state", {"command": "resync"}, 400
    )


def test_a_pipe_from_blob_storage_keeps_its_connection_string_in_the_secret(site: Site) -> None:
    files = {"type": "azureblobstorage", "azureContainerName": "events", "path": "2026/*.csv"}
    files |= {"format": "CSV", "authentication": "CONNECTION_STRING"}
    login = {"connectionString": "AccountName=acme;AccountKey=hunter2"}
    body = BUCKET | {"source": {"objectStorage": files | login}}
    for field, value, words in (
        ("connectionString", "https://acme.example.com/hunter2", "is not valid"),
        ("connectionString", "", "needs the credentials connection_string"),
        ("path", "", "azureContainerName and path"),
    ):
        wrong = changed(f"source.objectStorage.{field}", value, body)
        error = site.call("POST", body=wrong, status=400)
        assert words in error and "hunter2" not in error
    made = site.call("POST", body=body)
    assert made["source"] == {"objectStorage": files}
    renewed = {"source": {"objectStorage": {"connectionString": "AccountName=acme;AccountKey=new"}}}
    assert site.call("PATCH", f"/{made['id']}", renewed)["source"] == made["source"]
    [pipe] = site.pipes()
    assert (pipe.source.url, bool(pipe.credentials_secret)) == ("az://events/2026/*.csv", True)


def test_a_database_pipe_has_the_states_of_its_kind(site: Site) -> None:
    made = site.call("POST", body=POSTGRES | {"startPaused": True})
    assert (made["state"], made["destination"]) == ("Pausing", {"database": "default"})
    site.report(site.pipes()[0], phase="Stopped")
    assert site.call("GET", f"/{made['id']}")["state"] == "Paused"
    assert site.call("PATCH", f"/{made['id']}/state", {"command": "start"})["state"] == "Setup"


def test_tables_are_added_and_removed_and_loaded_again(site: Site) -> None:
    path = f"/{site.call('POST', body=POSTGRES)['id']}"
    site.call("PATCH", f"{path}/state", {"command": "resync"})
    token, items = site.pipes()[0].source.resync_token, MAPPING | {"sourceTable": "items"}
    change = {"tableMappingsToAdd": [items], "tableMappingsToRemove": [MAPPING]}
    shown = site.call("PATCH", path, {"source": {"postgres": change}})["source"]["postgres"]
    assert shown == without("credentials", DATABASE) | {"tableMappings": [items]}
    [pipe] = site.pipes()
    assert [each.table for each in pipe.source.tables] == ["items"]
    assert pipe.source.resync_token == token != ""


def test_new_columns_replace_the_mappings_as_terraform_expects(site: Site) -> None:
    """It leaves out an empty list, and creates with a final slash."""
    mapped = KAFKA | {"fieldMappings": [{"sourceField": "_offset", "destinationField": "id"}]}
    path = f"/{site.call('POST', '/', mapped)['id']}"
    assert site.call("PATCH", path, {"name": "Sales"})["fieldMappings"] == mapped["fieldMappings"]
    assert site.call("PATCH", path, {"destination": TABLE})["fieldMappings"] == []


def test_put_replaces_all_settings(site: Site) -> None:
    body = KAFKA | {"settings": {"streaming_max_insert_wait_ms": 900}}
    path = f"/{site.call('POST', body=body)['id']}/settings"
    assert site.call("GET", path) == body["settings"] | {"kafka_read_committed": True}
    assert site.call("PUT", path, {"kafka_read_committed": False}) == {
        "kafka_read_committed": False
    }
    assert site.pipes()[0].settings == (("kafka_read_committed", False),)


def test_a_pipe_that_cannot_work_is_not_stored(site: Site) -> None:
    for body in (BUCKET, KAFKA, POSTGRES):
        mistyped = changed("destination.database", ABSENT, body)
        assert "no database absent" in site.call("POST", body=mistyped, status=400)
    assert site.pipes() == []


def test_a_role_is_refused_where_servers_cannot_assume_one(site: Site) -> None:
    with deployment_facts(site.cluster, {"cloud": "azure"}):
        assert "cannot assume" in site.call("POST", body=BUCKET, status=400)
    assert site.pipes() == []


REFUSED: tuple[tuple[dict[str, Any], str, Any, str], ...] = (
    *((KAFKA, f"source.{name}", {"a": 1}, "not supported") for name in ("kinesis", "mysql")),
    (KAFKA, "source.kafka.exactlyOnce", True, "at least once"),
    (KAFKA, "source.kafka.format", "Protobuf", "not supported"),
    (KAFKA, "source.kafka.authentication", "IAM_ROLE", "not supported"),
    (KAFKA, "source.kafka.offset.strategy", "from_timestamp", "not supported"),
    (KAFKA, "source.kafka.reversePrivateEndpointIds", ["a"], "byoc:destinations"),
    (KAFKA, "source.kafka.brokers", "PLAINTEXT://192.0.2.1:9092,192.0.2.2:9092", "all or none"),
    (KAFKA, "source.kafka.credentials.username", ["hunter2"], "string"),
    (KAFKA, "settings.clickhouse_max_threads", 8, "not supported"),
    (KAFKA, "destination.roles", ["reader"], "not supported"),
    (BUCKET, "source.objectStorage.queueUrl", "https://queue.example.com", "any order"),
    (BUCKET, "source.objectStorage.serviceAccountKey", "hunter2", "HMAC"),
    (BUCKET, "source.objectStorage.iamRole", "arn:aws:iam::111111111111:role/x", "AccessRole"),
    (POSTGRES, "source.postgres.tableMappings.0.tableEngine", "Null", "not supported"),
)


def test_what_is_not_supported_is_refused_by_its_field(site: Site) -> None:
    for body, field, value, words in REFUSED:
        error = site.call("POST", body=changed(field, value, body), status=400)
        assert field in error and words in error and "hunter2" not in error, error
    for field, value in (("brokers", "198.51.100.1:9096"), ("brokers", "b1.corp:9000")):
        outside = changed(f"source.kafka.{field}", value, KAFKA)
        assert "byoc:destinations" in site.call("POST", body=outside, status=400)
    assert site.pipes() == []


def test_a_pipe_is_reached_only_through_its_service_and_with_the_permission(site: Site) -> None:
    api, pipe_id = site.api, site.call("POST", body=BUCKET)["id"]
    other = result(api.client.post(f"{api.organization}/services", json=NEW | {"name": "other"}))
    elsewhere = f"{api.organization}/services/{other['service']['id']}/clickpipes"
    assert result(api.client.get(elsewhere)) == []
    assert api.client.delete(f"{elsewhere}/{pipe_id}").status_code == 404
    own = f"{api.organization}/services/{site.service_id}/clickpipes"
    assert api.client.get(own, auth=new_key(api, "Member").auth).status_code == 403
    site.call("DELETE", f"/{pipe_id}")
    site.call("GET", f"/{pipe_id}", status=404)


def test_the_progress_names_overwritten_files_and_its_time(site: Site) -> None:
    made = site.call("POST", body=BUCKET)
    status = {"filesOverwritten": 1, "overwrittenFiles": ["a.csv"]}
    status |= {"measuredAt": "2026-01-05T10:00:00.000Z"}
    site.report(site.pipes()[0], phase="Running", **status)
    assert site.call("GET", f"/{made['id']}")["progress"] == status


def test_a_retry_restarts_a_bucket_pipe_and_is_refused_for_a_database(site: Site) -> None:
    assert site.call("POST", f"/{site.call('POST', body=BUCKET)['id']}/retry") == {}
    assert site.pipes()[0].restart_token
    activities = result(site.api.client.get(f"{site.api.organization}/activities"))
    assert "clickpipe_retry" in [each["type"] for each in activities]
    database = site.call("POST", body=POSTGRES)
    assert "no rejected files" in site.call("POST", f"/{database['id']}/retry", status=400)
