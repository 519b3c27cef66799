"""The code of each release writes a database, and this release goes on with it."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from starlette.testclient import TestClient

from clickhouse_byoc.server.database.upgrade import upgrade
from tests.server.conftest import no_cluster, open_plane
from tests.server.identity.holders import result
from tests.server.identity.invitations import JOIN, token_of
from tests.server.shared_routes import app_of
from tests.upgrade.released import RELEASES, Release, extract

WITH_SERVER = RELEASES[1:]
PROGRAM = """
import json, os, sys
from pathlib import Path
from starlette.testclient import TestClient
from PACKAGE.server import app
from PACKAGE.server.database.upgrade import upgrade
from TESTS.server.conftest import found, open_plane

assert Path(app.__file__).is_relative_to(Path.cwd()), app.__file__
plane = open_plane(Path(sys.argv[1]), None)
upgrade(plane.database)
first = found(plane)
home = f"/v1/organizations/{first.organization_id}"
ada, grace = TestClient(app.create_app(plane)), TestClient(app.create_app(plane))
ada.auth = (first.key_id, first.key_secret)

def post(client, path, **body):
    return client.post(path, json=body).raise_for_status().json()["result"]

token = post(ada, f"{home}/invitations", email="grace@acme.example", role="admin")["link"]
session = post(grace, "/auth/join", token=token.partition("token=")[2], **json.loads(sys.argv[2]))
grace.headers["X-Form-Token"] = session["formToken"]
token = post(ada, f"{home}/invitations", email="alan@acme.example", role="admin")["link"]
alan = TestClient(ada.app)
left = post(alan, "/auth/join", token=token.partition("token=")[2], **json.loads(sys.argv[2]))
alan.headers["X-Form-Token"] = left["formToken"]
left_key = post(alan, f"{home}/keys", name="left", roles=["admin"])
ada.delete(f"{home}/members/{left['userId']}").raise_for_status()
Path(sys.argv[1], "made.json").write_text(json.dumps({
    "home": home,
    "first": [first.key_id, first.key_secret],
    "left": [left_key["keyId"], left_key["keySecret"]],
    "grace": session["userId"],
    "key": post(grace, f"{home}/keys", name="laptop", roles=["admin"]),
    "by_ada": post(ada, f"{home}/invitations", email="new@acme.example", role="admin"),
    "by_grace": post(grace, f"{home}/invitations", email="grace@home.example", role="admin"),
}))
"""


@pytest.mark.parametrize("release", WITH_SERVER, ids=lambda release: release.commit[:8])
def test_keys_and_invitations_work_and_have_creators(release: Release, tmp_path: Path) -> None:
    extract(release, code := tmp_path / "code")
    package = "clickhouse_byoc" if (code / "clickhouse_byoc" / "server").is_dir() else "control"
    tests = "tests" if (code / "tests" / "server").is_dir() else "tests.control"
    program = PROGRAM.replace("PACKAGE", package).replace("TESTS", tests)
    argv = [sys.executable, "-c", program, str(tmp_path), json.dumps(JOIN)]
    subprocess.run(argv, cwd=code, env=os.environ | {"PYTHONPATH": str(code)}, check=True)
    made = json.loads((tmp_path / "made.json").read_text())
    plane, home = open_plane(tmp_path, no_cluster), made["home"]
    upgrade(plane.database)
    with TestClient(app_of(plane)) as client:
        login = (made["key"]["keyId"], made["key"]["keySecret"])
        keys = result(client.get(f"{home}/keys", auth=login))
        creators = {each["name"]: each["createdBy"] for each in keys}
        assert creators == {
            "first key": "ada@acme.example",
            "laptop": "grace@acme.example",
            "left": "alan@acme.example",
        }
        for name, status in (("first", 200), ("left", 401)):
            assert client.get(home, auth=tuple(made[name])).status_code == status
        result(client.delete(f"{home}/members/{made['grace']}", auth=login))
        for invitation, status in (("by_grace", 404), ("by_ada", 200)):
            body = JOIN | {"token": token_of(made[invitation])}
            assert client.post("/auth/join", json=body).status_code == status
