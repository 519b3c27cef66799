"""Compares warehouses, services and pipes with what their code declares: see decision 0191."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from clickhouse_byoc.contract.declared.keys import KEYS, Values, find_key, request_keys, section_of
from clickhouse_byoc.contract.declared.lines import REAPPLY
from clickhouse_byoc.contract.declared.record import (
    KeyChange,
    changed_keys,
    find_drift,
    reapply,
    stored_values,
    value_text,
    values_of,
)
from clickhouse_byoc.contract.declared.specs import new_spec, read_values
from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.pipes.objects import service_name_of
from clickhouse_byoc.contract.stored_spec import stored_spec
from clickhouse_byoc.contract.users import UserAccess, declared_name_problem
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import PIPE, SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.operations.existing_objects import existing_object
from clickhouse_byoc.warehouses.server.user_listing import DatabaseUser

KINDS = {kind.name: kind for kind in (WAREHOUSE, SERVICE, PIPE)}
BASIS = (
    *("access", "memoryGib", "disk", "storageProfile", "version"),
    *("source.bucket.url", "source.kafka.topics", "source.postgres.host"),
)
"""The defaults of other keys depend on these."""


@dataclass(frozen=True, kw_only=True)
class Reapplication:
    live: Document
    wanted: Document
    changes: Sequence[KeyChange]
    left: Sequence[KeyChange]
    """These keys differ from the code too, but are fixed at creation."""


def subject_of(document: ReadOnlyDocument) -> str:
    return f"{document['kind'].lower()} {document['metadata']['name']}"


def identify(document: ReadOnlyDocument) -> tuple[str, str]:
    return document["kind"], document["metadata"]["name"]


def read_objects(cluster: Cluster, namespace: str, warehouse: str | None = None) -> list[Document]:
    """Returns the warehouses, the services and the pipes: all, or those of one warehouse."""
    services, pipes = cluster.list(SERVICE, namespace), cluster.list(PIPE, namespace)
    if warehouse is None:
        return [*cluster.list(WAREHOUSE, namespace), *services, *pipes]
    own = {e["metadata"]["name"]: e for e in services if warehouse_name_of(e) == warehouse}
    loading = (each for each in pipes if service_name_of(each) in own)
    return [existing_object(cluster, WAREHOUSE, warehouse, namespace), *own.values(), *loading]


def find_objects(
    cluster: Cluster, namespace: str, names: Iterable[tuple[str, str]]
) -> list[Document]:
    """Returns the objects that exist, given kinds and names. The role for plans may not list."""
    found = (cluster.find(KINDS[kind], name, namespace) for kind, name in names if kind in KINDS)
    return list(filter(None, found))


def plan_reapplication(documents: Sequence[Document]) -> list[Reapplication]:
    pairs = ((live, reapply(live)) for live in documents if find_drift(live))
    return [
        Reapplication(
            live=live, wanted=wanted, changes=changed_keys(live, wanted), left=find_drift(wanted)
        )
        for live, wanted in pairs
    ]


def carry_out(cluster: Cluster, plan: Reapplication) -> None:
    """Fails if the spec has changed since the plan, whose values a person has confirmed."""
    kind, metadata = KINDS[plan.live["kind"]], plan.live["metadata"]
    cluster.replace_spec(kind, metadata, stored_spec(plan.live), stored_spec(plan.wanted))


def departure_note(patch: ReadOnlyDocument, changed: ReadOnlyDocument) -> str:
    """Returns one line if the patch has set a declared key to another value than the code has."""
    kind, spec = changed.get("kind", ""), stored_spec(patch)
    if kind not in KEYS or not spec:
        return ""
    found = ((each, find_key(kind, each.key)) for each in find_drift(changed))
    keys = [f"{e.key}: {value_text(e.new)}" for e, key in found if key and is_set(spec, key[1])]
    if not keys:
        return ""
    return (
        f"The code of the deployment declares {', '.join(keys)}. Your change stays until the code's"
        f" value changes, or someone runs `{REAPPLY}`."
    )


def is_set(patch: ReadOnlyDocument, path: Sequence[str]) -> bool:
    """A patch that removes a section sets all of its fields."""
    name, *rest = path
    return name in patch and (not rest or patch[name] is None or is_set(patch[name], rest))


def export_section(documents: Sequence[Document], users: Sequence[DatabaseUser] = ()) -> Document:
    """Returns the entry of `byoc:warehouses` for the objects of one warehouse, which comes first.
    It adopts those of its database `users` that are not declared yet and have a level."""
    warehouse, *others = documents
    section, services = entry_of(warehouse), [e for e in others if e["kind"] == "Service"]
    entries = {each.name: adopting_entry(each) for each in users if is_declarable(each)}
    entries |= section.pop("users", {})
    if entries:
        section["users"] = [{"name": name, **entry} for name, entry in sorted(entries.items())]
    section["services"] = []
    for service in sorted(services, key=lambda each: values_of(each)["role"] != "primary"):
        entry = entry_of(service)
        pipes = [entry_of(each) for each in others if service_name_of(each) == entry["name"]]
        section["services"].append(entry | ({"pipes": pipes} if pipes else {}))
    return section


def read_database_users(cluster: Cluster, documents: Sequence[Document]) -> list[DatabaseUser]:
    """Asks a service among the objects that runs, and wakes none."""
    from clickhouse_byoc.operations.services.users import Users  # loads the SQL client
    from clickhouse_byoc.operations.services.view import service_view

    for view in (service_view(each) for each in documents if each["kind"] == "Service"):
        if view.ready_replicas:
            return Users(cluster=cluster, view=view).all()
    raise OperationError("No service of the warehouse is running.")


def is_declarable(user: DatabaseUser) -> bool:
    return user.access in tuple(UserAccess) and not declared_name_problem(user.name)


def adopting_entry(user: DatabaseUser) -> Document:
    databases = {"databases": list(user.databases)} if user.databases else {}
    return {"access": str(user.access), **databases, "adopt": True}


def entry_of(document: ReadOnlyDocument) -> Document:
    """Leaves out each key whose value a new object gets anyway."""
    kind, values = document["kind"], stored_values(document)
    basis: Values = {name: values[name] for name in BASIS if name in values}
    plain, based = (read_values(kind, new_spec(kind, each)) for each in ({}, basis))
    usual = based | {name: plain.get(name) for name in basis}
    own = {name: value for name, value in values.items() if value != usual.get(name)}
    if "scaling.horizontal" in values:
        own.pop("replicas", None)
    for name in ("warehouse", "service", *request_keys(kind)):
        own.pop(name, None)
    return {"name": document["metadata"]["name"], **section_of(kind, own)}
