"""Time-limited access on a genuine API server, with the roles and policies of the deployment."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace
from typing import Any

import httpx2
import pytest
from lightkube import Client, KubeConfig
from lightkube.resources.networking_v1 import NetworkPolicy

from clickhouse_byoc.components.kubernetes.platform.controller_rights import (
    ACCESS_RIGHTS,
    TAILNET_RIGHTS,
)
from clickhouse_byoc.contract.access_policy import Mode
from clickhouse_byoc.contract.access_scopes import Scope
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import ACCESS_NAMESPACE, NAMESPACE, SYSTEM_NAMESPACE
from clickhouse_byoc.controller.cluster import Key, Login, Peer
from clickhouse_byoc.controller.kubernetes.cached_client import ACCESS_KINDS, CachedKube
from clickhouse_byoc.controller.kubernetes.client import KubeError
from clickhouse_byoc.controller.reconcile.access import reconcile_access
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.object_cache.informer import Scope as Watched
from clickhouse_byoc.operations.access.requests import AccessRequests
from clickhouse_byoc.operations.cluster import ACCESS_REQUEST, EVENT, POD, SECRET
from clickhouse_byoc.operations.cluster import Cluster as Operations
from clickhouse_byoc.operations.kubeconfig import cluster_from_text
from clickhouse_byoc.server.api.problems import Problem, to_api_error
from tests.components.kubernetes.cluster import Cluster
from tests.controller.memory_access import MemoryAccessSql, access_tools
from tests.kube_api import KubeApi
from tests.waiting import wait_for

pytestmark = pytest.mark.cluster

JANE, COLLEAGUE, OWNER = "jane@vendor.example", "joe@vendor.example", "owner@customer.example"
REQUESTERS, APPROVERS = ["byoc:access-requesters"], ["byoc:access-approvers"]
IN_CLUSTER = frozenset({Scope.METRICS, Scope.KUBERNETES_READ, Scope.KUBERNETES_WRITE})
VERBS = {"POST": "create", "PATCH": "patch", "DELETE": "delete"}
HOUR = timedelta(hours=1)


@dataclass(frozen=True)
class OneWarehouse:
    """What the pass reads of services, which are no part of this test."""

    found = Warehouse(name="lake", namespace=NAMESPACE, uid="1", system_tables_granted=True)

    def warehouse(self, key: Key) -> Any:
        return (self.found, None) if key.name == "lake" else None

    def service(self, key: Key) -> Any:
        return SimpleNamespace(name=key.name, warehouse="lake"), None

    def services_of(self, warehouse: Key) -> list[Any]:
        return [SimpleNamespace(name="main", warehouse="lake")]

    def observe(self, service: Any) -> list[Any]:
        return []

    def login(self, warehouse: Warehouse) -> Login:
        return Login(user="byoc_operator", password="secret")

    def peers(self, services: list[Any]) -> list[Peer]:
        return [Peer(rid="a", service="main", address="127.0.0.1")]


@dataclass
class Controller:
    """Passes with exactly the permissions of the deployment's controller."""

    kube: CachedKube
    calls: set[tuple[str, str, str]] = field(default_factory=set)
    sql: MemoryAccessSql = field(default_factory=MemoryAccessSql)
    ahead: timedelta = timedelta(0)

    def clock(self) -> datetime:
        return datetime.now(UTC) + self.ahead

    def note(self, request: httpx2.Request) -> None:
        """Namespace, resource and verb, as RBAC sees them."""
        parts = request.url.path.partition("/namespaces/")[2].split("/")
        namespace, resource, name, subresource = [*parts, "", "", ""][:4]
        reading = "get" if name else "watch" if "watch" in request.url.params else "list"
        verb = VERBS.get(request.method, reading)
        self.calls.add((namespace, "/".join(filter(None, (resource, subresource))), verb))

    def one_pass(self, *, tailnet: bool = True) -> None:
        world: Any = SimpleNamespace(
            access=access_tools(self.kube, self.clock, self.sql, tailnet=tailnet),
            cluster=OneWarehouse(),
            clock=self.clock,
        )
        reconcile_access(Key(SYSTEM_NAMESPACE, "access"), world)


@pytest.fixture(scope="module")
def controller(cluster: Cluster, kube_api: KubeApi) -> Iterator[Controller]:
    document = KubeConfig.from_file(kube_api.kubeconfig)
    token = cluster.token(SYSTEM_NAMESPACE, "controller")
    for user in document.users.values():
        user.token, user.client_cert, user.client_cert_data = token, None, None
    client = Client(config=document, http2=False)
    watched = [Watched(kind=kind, namespace=SYSTEM_NAMESPACE) for kind in ACCESS_KINDS]
    made = Controller(kube=CachedKube(client, watched, lambda: made.clock()))
    for http in (client._client._client, made.kube.http):
        http.event_hooks["request"].append(made.note)
    made.kube.start()
    assert made.kube.wait_until_synced(timedelta(seconds=30))
    yield made
    made.kube.stop()


@pytest.fixture(scope="module")
def people(cluster: Cluster, kube_api: KubeApi) -> Callable[[str, list[str]], AccessRequests]:
    config = KubeConfig.from_file(kube_api.kubeconfig)
    administrator = Operations(Client(config=config))

    def person(name: str, groups: list[str]) -> AccessRequests:
        return AccessRequests(cluster=administrator.acting_as(name, groups))

    return person


@pytest.fixture(scope="module")
def jane(people: Any) -> AccessRequests:
    return people(JANE, REQUESTERS)


@pytest.fixture(scope="module")
def owner(people: Any) -> AccessRequests:
    return people(OWNER, APPROVERS)


def passes_until(controller: Controller, requests: AccessRequests, name: str, phase: str) -> None:
    def reached() -> bool:
        controller.one_pass()
        return requests.get(name).phase == phase

    wait_for(reached, within_s=30, what=f"{name} {phase}")


def test_access_is_asked_for_approved_used_and_ended(
    controller: Controller, jane: AccessRequests, owner: AccessRequests, people: Any
) -> None:
    jane.request(IN_CLUSTER, "a node is full", HOUR, name="story")
    passes_until(controller, jane, "story", "Pending")
    owner.approve("story", "go ahead")
    passes_until(controller, jane, "story", "Active")

    text = jane.credentials("story").kubeconfig
    assert text is not None
    session = cluster_from_text(text, "story")
    assert session.user() == f"system:serviceaccount:{ACCESS_NAMESPACE}:story"
    for namespace in (NAMESPACE, SYSTEM_NAMESPACE):
        assert session.list(POD, namespace) == []
        session.list(EVENT, namespace)
        with pytest.raises(OperationError, match="forbidden"):
            session.list(SECRET, namespace)
    for other in (people(COLLEAGUE, REQUESTERS), owner):
        with pytest.raises(OperationError, match="forbidden"):
            other.credentials("story")

    owner.end("story", "solved")
    passes_until(controller, jane, "story", "Ended")
    with pytest.raises(OperationError):
        session.list(POD, NAMESPACE)
    assert [event.by for event in jane.get("story").log] == [JANE, OWNER, "controller", OWNER]


def test_the_controller_needs_each_of_its_permissions_and_no_other(
    controller: Controller, jane: AccessRequests, owner: AccessRequests
) -> None:
    """Every call is made with its permissions, so it has enough; each permission is used, so it
    has no more. `bind` is no call: without it, the API server refuses the bindings."""
    jane.request(IN_CLUSTER | {Scope.SYSTEM_TABLES}, "all", HOUR, service="main", name="service")
    jane.request(IN_CLUSTER, "all", HOUR, name="everything")
    for name in ("service", "everything"):
        owner.approve(name)
        passes_until(controller, jane, name, "Active")
        owner.end(name)
        passes_until(controller, jane, name, "Ended")
    granted = {
        (str(namespace), right.resource, verb)
        for right in (*ACCESS_RIGHTS, *TAILNET_RIGHTS)
        for namespace in right.namespaces
        for verb in right.reasons
        if verb != "bind"
    }
    for_warehouses_too = {(NAMESPACE, "services", "get")}
    assert controller.calls - for_warehouses_too == granted


def test_a_path_that_was_left_while_tailscale_was_off_is_closed_later(
    controller: Controller, jane: AccessRequests, owner: AccessRequests, kube_api: KubeApi
) -> None:
    client = Client(config=KubeConfig.from_file(kube_api.kubeconfig))

    def namespaces_with_a_path() -> set[str]:
        found = client.list(NetworkPolicy, namespace="*", fields={"metadata.name": "access.left"})
        return {each.metadata.namespace for each in found}

    def has_ended() -> bool:
        controller.one_pass(tailnet=False)
        return jane.get("left").phase == "Ended"

    jane.request({Scope.METRICS}, "a dashboard", HOUR, name="left")
    owner.approve("left")
    passes_until(controller, jane, "left", "Active")
    assert jane.credentials("left").monitoring["prometheus"].endswith(":9090")
    owner.end("left")
    wait_for(has_ended, within_s=30, what="the end")
    assert namespaces_with_a_path() == {"byoc-tailscale", "byoc-monitoring"}
    controller.one_pass()
    assert namespaces_with_a_path() == set()


def test_it_cannot_bind_any_other_role(controller: Controller) -> None:
    document = {
        "apiVersion": "rbac.authorization.k8s.io/v1",
        "kind": "RoleBinding",
        "metadata": {"name": "more", "namespace": SYSTEM_NAMESPACE},
        "roleRef": {
            "apiGroup": "rbac.authorization.k8s.io",
            "kind": "Role",
            "name": "access-approvers",
        },
        "subjects": [{"kind": "ServiceAccount", "name": "x", "namespace": ACCESS_NAMESPACE}],
    }
    with pytest.raises(KubeError, match="not currently held"):
        controller.kube.create(document)


REFUSED = {
    "somebody else's name": (JANE, REQUESTERS, {"end": {"by": OWNER}}, "their own user name"),
    "one's own request": (
        JANE, APPROVERS,
        {"decision": {"verdict": "Approved", "by": JANE, "at": "2026-01-01T00:00:00Z"}},
        "nobody can decide on their own request",
    ),
    "a colleague approves": (
        COLLEAGUE, REQUESTERS,
        {"decision": {"verdict": "Approved", "by": COLLEAGUE, "at": "2026-01-01T00:00:00Z"}},
        "must be allowed to approve",
    ),
    "a colleague ends it": (
        COLLEAGUE, REQUESTERS, {"end": {"by": COLLEAGUE}},
        "^Cannot change AccessRequest refused: only the requester or an approver",
    ),
    "a longer time": (JANE, REQUESTERS, {"durationSeconds": 172800}, "fixed at creation"),
    "more scopes": (JANE, REQUESTERS, {"scopes": ["kubernetesWrite"]}, "fixed at creation"),
    "another requester": (OWNER, APPROVERS, {"requester": COLLEAGUE}, "fixed at creation"),
}  # fmt: skip


@pytest.mark.parametrize(("user", "groups", "change", "says"), REFUSED.values(), ids=REFUSED)
def test_the_api_server_refuses(
    jane: AccessRequests, people: Any, user: str, groups: list[str], change: Any, says: str
) -> None:
    if jane.cluster.find(ACCESS_REQUEST, "refused", SYSTEM_NAMESPACE) is None:
        jane.request({Scope.METRICS}, "to be refused", HOUR, name="refused")
    with pytest.raises(OperationError, match=says):
        people(user, groups).change("refused", change)


def test_a_denial_by_policy_is_forbidden_in_the_api(jane: AccessRequests, people: Any) -> None:
    jane.request({Scope.METRICS}, "not theirs", HOUR, name="not-theirs")
    with pytest.raises(OperationError) as refused:
        people(COLLEAGUE, REQUESTERS).end("not-theirs")
    assert to_api_error(refused.value).problem is Problem.FORBIDDEN


def test_nobody_asks_in_another_name_or_approves_in_advance_without_permission(
    jane: AccessRequests, owner: AccessRequests
) -> None:
    spec = {"requester": OWNER, "scopes": ["metrics"], "reason": "a trick"}
    document = {
        "apiVersion": "byoc.clickhouse.dev/v1alpha1",
        "kind": "AccessRequest",
        "metadata": {"name": "trick", "namespace": SYSTEM_NAMESPACE},
        "spec": spec,
    }
    with pytest.raises(OperationError, match="must be your own user name"):
        jane.cluster.create(ACCESS_REQUEST, document)
    with pytest.raises(OperationError, match="forbidden"):
        jane.set_policy(Mode.ALWAYS)
    assert owner.set_policy(Mode.WINDOW, duration=HOUR).allowed
    assert not owner.set_policy(Mode.NEVER).allowed
