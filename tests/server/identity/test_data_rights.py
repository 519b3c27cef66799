"""Limits on a service also hold for its data in other services, and for its warehouse."""

import pytest

from clickhouse_byoc.contract.names import DRILL_OF, NAMESPACE
from clickhouse_byoc.operations.cluster import WAREHOUSE
from clickhouse_byoc.server.identity.permissions import DATA_PERMISSIONS, Permission
from tests.server.conftest import Api
from tests.server.identity.holders import new_key, new_role, policy, result
from tests.server.services_client import NEW, Client
from tests.server.services_client import client as client

pytestmark = pytest.mark.cluster


def limited_key(api: Api, permission: Permission, service: dict, *roles: str, allow: bool = False):
    on, named = f"instance/{service['id']}", [] if permission.is_tag else [permission.value]
    tags = {"tags": {"roleV2": permission.value}} if permission.is_tag else {}
    new_role(api, permission.name, policy(api, *named, on=on, allow=allow) | tags)
    return new_key(api, *roles, permission.name).auth


def backup_of(client: Client, service: dict) -> dict:
    return {"backupId": client.call("POST", f"/{service['id']}/backups", {})["id"]}


def create(api: Api, auth: tuple[str, str], **fields: object):
    body = NEW | {"name": "copy", "hasTransparentDataEncryption": False} | fields
    return api.client.post(f"{api.organization}/services", json=body, auth=auth)


def test_a_new_service_gives_no_right_on_data_that_was_denied(client: Client) -> None:
    api, payroll = client.api, client.create()
    ways = (backup_of(client, payroll), {"dataWarehouseId": payroll["dataWarehouseId"]})
    for permission in DATA_PERMISSIONS:
        auth = limited_key(api, permission, payroll, "Developer")
        for way in ways:
            refused = create(api, auth, **way)
            assert refused.status_code == 403
            assert f"{permission.value} is required on the service" in refused.json()["error"]
    auth = limited_key(api, Permission.VIEW_BACKUPS, payroll, "Developer")
    assert create(api, auth, **ways[0]).status_code == 403
    result(
        create(api, limited_key(api, Permission.DELETE_SERVICE, payroll, "Developer"), **ways[1])
    )


def test_a_denial_outlasts_its_service(client: Client) -> None:
    api, payroll = client.api, client.create()
    backup = backup_of(client, payroll)
    auth = limited_key(api, Permission.SQL_READ, payroll, "Developer")
    client.call("DELETE", f"/{payroll['id']}?force=true")
    assert create(api, auth, **backup).status_code == 403
    assert create(api, new_key(api, "Developer").auth, **backup).status_code != 403


def test_the_copy_of_a_drill_has_the_limits_of_its_original(client: Client) -> None:
    api, payroll, copy = client.api, client.create(), client.create(name="copy")
    drill = client.cluster.get(WAREHOUSE, "copy", NAMESPACE)
    client.cluster.delete(WAREHOUSE, "copy", NAMESPACE)
    meta = {"name": "copy", "namespace": NAMESPACE, "annotations": {DRILL_OF: "web-shop"}}
    spec = drill["spec"] | {"restoreFrom": {"backup": "good", "drill": True}}
    client.cluster.create(WAREHOUSE, drill | {"metadata": meta, "spec": spec})
    path = f"{api.organization}/services/{copy['id']}"
    auth = limited_key(api, Permission.MANAGE_SERVICE, payroll, "Developer")
    assert api.client.patch(f"{path}/password", json={}, auth=auth).status_code == 403
    result(api.client.get(path, auth=new_key(api, "Member").auth))
    auth = limited_key(api, Permission.VIEW_SERVICE, payroll, "Developer")
    assert result(api.client.get(f"{api.organization}/services", auth=auth)) == []


@pytest.mark.parametrize(
    ("permission", "method", "path"),
    [
        (Permission.MANAGE_SERVICE, "PATCH", "password"),
        (Permission.SQL_ADMIN, "POST", "databaseUsers"),
    ],
)
def test_passwords_of_a_warehouse_need_the_right_on_its_primary(
    client: Client, permission: Permission, method: str, path: str
) -> None:
    api, payroll = client.api, client.create()
    joining = {"dataWarehouseId": payroll["dataWarehouseId"], "isReadonly": True}
    reports = client.create(name="reports", **joining)
    auth = limited_key(api, permission, reports, "Member", allow=True)
    target = f"{api.organization}/services/{reports['id']}/{path}"
    refused = api.client.request(method, target, json={"name": "me"}, auth=auth)
    assert f"{permission.value} is required on the primary" in refused.json()["error"]


def test_a_deleted_key_leaves_its_query_endpoint(client: Client) -> None:
    api, path = client.api, f"/{client.create()['id']}/serviceQueryEndpoint"
    old, new = new_key(api, "Member"), new_key(api, "Member")
    client.call("POST", path, {"roles": ["sql_console_read_only"], "openApiKeys": [old.id, new.id]})
    result(api.client.delete(f"{api.organization}/keys/{old.id}"))
    assert client.call("GET", path)["openApiKeys"] == [new.id]
