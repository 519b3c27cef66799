"""No scope leads to user tables, whichever way its rules are written."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from itertools import product

import pytest

from clickhouse_byoc.contract.access_scopes import (
    IN_SQL,
    PERMISSIONS,
    ROLE_NAMES,
    Permission,
    Scope,
    roles_for,
)
from clickhouse_byoc.contract.names import GROUP, NAMESPACE
from clickhouse_byoc.contract.system_tables import SYSTEM_TABLES

READING = ("get", "list", "watch")
WRITING = ("create", "update", "patch", "delete", "deletecollection")
ANY = (*READING, *WRITING)
CHANGING = ("create", "update", "patch")
RBAC = "rbac.authorization.k8s.io"


@dataclass(frozen=True, kw_only=True)
class Way:
    """Something that would lead to user tables."""

    why: str
    group: str
    resources: tuple[str, ...]
    verbs: tuple[str, ...]


WAYS = (
    Way(why="passwords", group="", resources=("secrets",), verbs=ANY),
    Way(
        why="commands in pods and connections to them",
        group="",
        resources=(
            "pods/exec",
            "pods/attach",
            "pods/portforward",
            "pods/ephemeralcontainers",
            "pods/proxy",
            "services/proxy",
            "nodes/proxy",
        ),
        verbs=ANY,
    ),
    Way(
        why="pods of one's own, which mount Secrets and volumes",
        group="",
        resources=("pods", "pods/resize", "replicationcontrollers", "podtemplates"),
        verbs=CHANGING,
    ),
    Way(
        why="kinds that create pods",
        group="apps",
        resources=("deployments", "statefulsets", "daemonsets", "replicasets"),
        verbs=CHANGING,
    ),
    Way(
        why="kinds that create pods", group="batch", resources=("jobs", "cronjobs"), verbs=CHANGING
    ),
    Way(
        why="objects from which the controller creates pods and copies of data",
        group=GROUP,
        resources=("warehouses", "services", "backups"),
        verbs=WRITING,
    ),
    Way(
        why="copies of volumes",
        group="",
        resources=("persistentvolumeclaims", "persistentvolumes"),
        verbs=CHANGING,
    ),
    Way(
        why="copies of volumes",
        group="snapshot.storage.k8s.io",
        resources=("volumesnapshots",),
        verbs=CHANGING,
    ),
    Way(why="the servers' users and settings", group="", resources=("configmaps",), verbs=CHANGING),
    Way(why="tokens of other accounts", group="", resources=("serviceaccounts/token",), verbs=ANY),
    Way(
        why="more permissions",
        group=RBAC,
        resources=("roles", "rolebindings", "clusterroles", "clusterrolebindings"),
        verbs=(*WRITING, "bind", "escalate"),
    ),
    Way(
        why="another identity",
        group="",
        resources=("users", "groups", "serviceaccounts"),
        verbs=("impersonate",),
    ),
)
LOGS = Way(why="logs with statements", group="", resources=("pods/log",), verbs=READING)


def allows(permission: Permission, group: str, resource: str, verb: str) -> bool:
    """As the API server matches a rule: a star stands for everything, `*/log` for one subresource
    of everything."""
    subresource = resource.partition("/")[2]
    named = {"*", resource} | ({f"*/{subresource}"} if subresource else set())
    return (
        permission.group in ("*", group)
        and permission.resource in named
        and bool({"*", verb} & set(permission.reasons))
    )


def ways_out(permissions: Iterable[Permission]) -> list[str]:
    return [
        f"{permission.scope} may {verb} {resource}: {way.why}"
        for permission, way in product(permissions, (*WAYS, LOGS))
        if way is not LOGS or {NAMESPACE, "byoc-ingress"} & set(permission.namespaces)
        for resource, verb in product(way.resources, way.verbs)
        if allows(permission, way.group, resource, verb)
    ]


def test_no_scope_leads_to_user_tables() -> None:
    assert ways_out(PERMISSIONS) == []


PODS = next(each for each in PERMISSIONS if (each.group, each.resource) == ("", "pods"))
WRONG = {
    "everything": replace(PODS, group="*", resource="*", reasons={"*": ""}),
    "every resource read": replace(PODS, resource="*"),
    "every verb on pods": replace(PODS, reasons={"*": ""}),
    "a subresource of everything": replace(PODS, resource="*/exec", reasons={"create": ""}),
    "Secrets by name": replace(PODS, resource="secrets", reasons={"get": ""}),
    "a new CronJob": replace(PODS, group="batch", resource="cronjobs", reasons={"create": ""}),
    "another image for a service": replace(
        PODS, group=GROUP, resource="services", reasons={"patch": ""}
    ),
    "the log of a server": replace(PODS, resource="pods/log", reasons={"get": ""}),
}


@pytest.mark.parametrize("wrong", WRONG.values(), ids=WRONG)
def test_the_proof_notices(wrong: Permission) -> None:
    assert ways_out([wrong])


def test_what_is_written_is_little() -> None:
    written = {
        (each.resource, verb, NAMESPACE in each.namespaces)
        for each in PERMISSIONS
        for verb in set(each.reasons) - set(READING)
    }
    assert written == {("pods", "delete", False), ("pods/eviction", "create", True)}


def test_each_permission_and_table_has_a_reason() -> None:
    for permission in PERMISSIONS:
        assert all(len(reason) > 10 for reason in permission.reasons.values())
    assert all(len(table.reason) > 5 for table in SYSTEM_TABLES)


def test_every_scope_gives_something() -> None:
    assert {*ROLE_NAMES, *IN_SQL} == set(Scope)
    assert {table.scope for table in SYSTEM_TABLES} == IN_SQL


def test_access_to_a_service_stays_in_the_namespace_of_warehouses() -> None:
    everything = frozenset(Scope)
    assert {role.namespace for role in roles_for(everything, service=True)} == {NAMESPACE}
    assert len(roles_for(everything, service=False)) > len(roles_for(everything, service=True))
    assert roles_for(frozenset({Scope.SYSTEM_TABLES}), service=True) == ()


TELLING = ("query", "formatted_query", "exception", "command", "log_comment", "partition", "name")
"""Columns that contain values of rows."""


def test_no_column_contains_a_value_of_a_row() -> None:
    harmless = {("errors", "name"), ("disks", "name")}
    for table in SYSTEM_TABLES:
        if table.scope is Scope.SYSTEM_TABLES:
            assert table.columns, f"{table.name}: every column is open"
        open_ones = {(table.name, column) for column in table.columns if column in TELLING}
        assert open_ones <= harmless
