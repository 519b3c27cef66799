"""Requests to create or change a service, and the documents that they produce."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.limits import CLI_REPLICAS, MIN_MEMORY_GIB
from clickhouse_byoc.contract.names import API_VERSION
from clickhouse_byoc.contract.objects import draft_service
from clickhouse_byoc.contract.outline import outline_from
from clickhouse_byoc.contract.routing import Routing, initial_routing
from clickhouse_byoc.contract.scaling import Mode, Policy
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.services.allowlist import Network, allowlist
from clickhouse_byoc.operations.services.scaling import Scaling, scaling_change

MODES, POLICIES = tuple(each.value for each in Mode), tuple(each.value for each in Policy)


@dataclass(frozen=True, kw_only=True)
class Memory:
    """Memory per replica in GiB. None leaves a value unchanged."""

    now: int | None = None
    smallest: int | None = None
    largest: int | None = None

    def scaling(self, replicas: int | None, idle_minutes: int | None = None) -> Scaling:
        return Scaling(
            present_replicas=replicas,
            present_gib=self.now,
            min_gib=self.smallest,
            max_gib=self.largest,
            keeps_mode=True,
            sleeps=None if idle_minutes is None else True,
            idle_minutes=idle_minutes,
        )


def resize_request(replicas: int | None, memory: Memory) -> Scaling:
    if replicas is None and memory == Memory():
        raise InvalidRequestError(
            "Nothing to change.", "Set the number of replicas, their memory or its limits."
        )
    return memory.scaling(replicas)


@dataclass(frozen=True, kw_only=True)
class NewService:
    name: str
    warehouse: str
    role: str | None = None
    read_only: bool = False
    replicas: int | None = None
    memory: Memory = field(default_factory=Memory)
    idle_minutes: int | None = None
    allow: Sequence[str] = ()
    """If empty, every client of the load balancers may connect."""
    tls: Document | None = None
    mysql: bool = False
    zone_safe_inserts: bool | None = None
    own_merges: bool = False
    routing: Routing | None = None
    policy: str | None = None


def service_document(new: NewService, role: str, namespace: str) -> Document:
    check_choice(role, tuple(CLI_REPLICAS), "role")
    scaling = new.memory.scaling(new.replicas or CLI_REPLICAS[role], new.idle_minutes)
    scaling = replace(scaling, policy=check_choice(new.policy, POLICIES, "autoscaling policy"))
    spec = new_spec(new.warehouse, role, scaling, read_only=new.read_only, routing=new.routing)
    if new.allow:
        spec["allowlist"] = allowlist(Network(source=each) for each in new.allow)
    if new.tls is not None:
        spec["tls"] = new.tls
    if new.mysql:
        spec["mysql"] = True
    if new.zone_safe_inserts is not None:
        spec["zoneSafeInserts"] = new.zone_safe_inserts
    if new.own_merges:
        spec["ownMerges"] = True
    return object_document("Service", new.name, namespace, spec)


def new_spec(
    warehouse: str, role: str, scaling: Scaling, *, read_only: bool, routing: Routing | None = None
) -> Document:
    """The smallest service, scaled as requested."""
    spec = {
        "warehouse": warehouse,
        "role": role,
        "access": "readOnly" if read_only else "readWrite",
        "routing": (routing or initial_routing(read_only=read_only)).value,
        "replicas": CLI_REPLICAS[role],
        "memory": dict.fromkeys(("minGib", "maxGib", "gib"), MIN_MEMORY_GIB),
    }
    return apply_patch(spec, scaling_change(draft_service(spec), scaling))


def object_document(kind: str, name: str, namespace: str, spec: Document) -> Document:
    meta = {"name": name, "namespace": namespace}
    return {"apiVersion": API_VERSION, "kind": kind, "metadata": meta, "spec": spec}


def apply_patch(document: Mapping[str, Any], patch: Mapping[str, Any]) -> Document:
    """The result of a merge patch (RFC 7386), without the sections that it would add empty."""
    found = dict(document)
    for name, value in patch.items():
        if value is None:
            found.pop(name, None)
        elif not isinstance(value, Mapping):
            found[name] = value
        elif (section := apply_patch(found.get(name) or {}, value)) or name in found:
            found[name] = section
    return found


def role_for(siblings: Sequence[Mapping[str, Any]]) -> str:
    """The first service of a warehouse is its primary."""
    return "secondary" if any(outline_from(each).is_primary for each in siblings) else "primary"


def tls_of(secret: str | None, hosts: Sequence[str]) -> Document | None:
    if secret is None:
        if hosts:
            raise InvalidRequestError(
                "TLS host names need a certificate.", "Also set the Secret with the certificate."
            )
        return None
    return {"secret": secret, "hosts": [host.lower() for host in hosts]}


def tls_change(secret: str | None, hosts: Sequence[str], *, off: bool) -> Document:
    """A merge patch that replaces all host names."""
    tls = tls_of(secret, hosts)
    if off == (tls is not None):
        raise InvalidRequestError(
            "Exactly one of a certificate and turning TLS off is required.",
            "Set the Secret of a certificate, or turn TLS off.",
        )
    return {"spec": {"tls": tls}}


@dataclass(frozen=True, kw_only=True)
class Sizing:
    """Changes to autoscaling. None leaves a setting unchanged."""

    mode: str | None = None
    policy: str | None = None
    replicas: str | None = None
    """MIN:MAX, or off."""
    rules: Sequence[Document] | None = None
    without_rules: bool = False

    def scaling(self) -> Scaling:
        if self == Sizing():
            raise InvalidRequestError(
                "Nothing to change.", "Set a mode, a policy, a range of replicas or a schedule."
            )
        if self.rules is not None and self.without_rules:
            raise InvalidRequestError(
                "Cannot set and remove the schedule at the same time.", "Use only one of them."
            )
        least, most = replica_range(self.replicas)
        return Scaling(
            mode=check_choice(self.mode, MODES, "autoscaling mode"),
            keeps_mode=True,
            policy=check_choice(self.policy, POLICIES, "autoscaling policy"),
            horizontal=None if self.replicas is None else self.replicas != "off",
            min_replicas=least,
            max_replicas=most,
            schedule=() if self.without_rules else self.rules,
        )


def check_choice(value: str | None, values: Sequence[str], field_name: str) -> str | None:
    if value is not None and value not in values:
        raise InvalidRequestError(
            f"{value!r} is not a valid {field_name}.", f"Use one of {', '.join(values)}."
        )
    return value


def replica_range(text: str | None) -> tuple[int, int] | tuple[None, None]:
    if text is None or text == "off":
        return None, None
    least, _, most = text.partition(":")
    if not (least.isdecimal() and most.isdecimal() and 0 < int(least) <= int(most)):
        raise InvalidRequestError(
            f"{text!r} is not a valid range of replicas.", "Use two numbers such as 2:8, or off."
        )
    return int(least), int(most)
