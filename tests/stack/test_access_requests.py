"""Time-limited access on the running stack: asked for, approved, used and ended."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

import pytest
from clickhouse_connect.driver.exceptions import DatabaseError
from lightkube.models.meta_v1 import ObjectMeta
from lightkube.models.rbac_v1 import RoleRef, Subject
from lightkube.resources.core_v1 import ServiceAccount
from lightkube.resources.rbac_authorization_v1 import RoleBinding

from clickhouse_byoc.controller.kubernetes.client import KubeClient
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.access.requests import kubeconfig
from clickhouse_byoc.operations.cluster import POD, SECRET, Cluster
from clickhouse_byoc.operations.kubeconfig import cluster_from_text
from tests.stack.checkout import Answer, Checkout
from tests.stack.sql import NAMESPACE, cell, connect, service_address

PEOPLE = {"jane": "access-requesters", "owner": "access-approvers"}
SYSTEM, HOME = "byoc-system", "default"
RBAC = "rbac.authorization.k8s.io"
HOUR = timedelta(hours=1)


@pytest.fixture(scope="module")
def people(stack: Checkout, tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Path]]:
    """A kubeconfig for each person; service accounts stand in for IAM roles."""
    client, folder = stack.kube(), tmp_path_factory.mktemp("people")
    files = {}
    for name, role in PEOPLE.items():
        client.create(ServiceAccount(metadata=ObjectMeta(name=name, namespace=HOME)))
        binding = RoleBinding(
            metadata=ObjectMeta(name=name, namespace=SYSTEM),
            roleRef=RoleRef(apiGroup=RBAC, kind="Role", name=role),
            subjects=[Subject(kind="ServiceAccount", name=name, namespace=HOME)],
        )
        client.create(binding)
        files[name] = folder / name
        token, _ = KubeClient(client).request_token(HOME, name, lifetime=HOUR)
        files[name].write_text(kubeconfig(Cluster(client).address(), token))
    yield files
    for name in PEOPLE:
        client.delete(RoleBinding, name, namespace=SYSTEM)
        client.delete(ServiceAccount, name, namespace=HOME)


def test_access_works_from_its_approval_to_its_end(
    stack: Checkout, people: dict[str, Path], tmp_path: Path
) -> None:
    def access(person: str, *words: str) -> Answer:
        byoc = str(stack.folder / ".venv" / "bin" / "byoc")
        env = stack.env | {"KUBECONFIG": str(people[person])}
        return stack.run(byoc, "access", *words, env=env)

    scopes = ("--scope", "systemTables", "--scope", "kubernetesRead")
    asked = access("jane", "request", "primary", *scopes, "--reason", "slow", "--json").ok()
    name = json.loads(asked.out)["name"]
    access("owner", "approve", name).ok()
    files = {"--kubeconfig": tmp_path / "kube", "--sql": tmp_path / "sql"}
    words = [str(word) for option in files.items() for word in option]
    shown = access("jane", "credentials", name, *words).ok()

    sql = json.loads(files["--sql"].read_text())
    assert sql["password"] not in shown.out + shown.err
    session = cluster_from_text(files["--kubeconfig"].read_text(), name)
    assert session.list(POD, NAMESPACE)
    with pytest.raises(OperationError, match="forbidden"):
        session.list(SECRET, NAMESPACE)
    address, login = service_address(stack, "primary"), (sql["user"], sql["password"])
    database = connect(stack, address, login=login)
    assert cell(database, "SELECT count() FROM system.parts") > 0
    for closed in ("SELECT query FROM system.query_log", "SELECT * FROM default.anything"):
        with pytest.raises(DatabaseError, match=r"privileges|UNKNOWN_TABLE"):
            database.query(closed)

    access("owner", "end", name, "--reason", "solved").ok()
    with pytest.raises(OperationError):
        session.list(POD, NAMESPACE)
    with pytest.raises(DatabaseError, match="Authentication failed"):
        connect(stack, address, login=login)
    log = access("owner", "sessions", name).ok().out
    assert "ended it: solved" in log
