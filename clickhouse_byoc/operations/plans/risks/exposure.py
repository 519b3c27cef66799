"""Finds planned steps that allow more network access, by comparing what rules allow."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.plans.clouds import CLOUDS, merge_tables
from clickhouse_byoc.operations.plans.steps import Props, Step
from clickhouse_byoc.policies.cidrs import open_ranges, parse_network
from clickhouse_byoc.policies.openings.kubernetes import service
from clickhouse_byoc.policies.openings.opening import Opening, OpeningReader
from clickhouse_byoc.policies.shapes import UNKNOWN, as_list, at, kind_of, mappings, number

EVERYBODY = ("0.0.0.0/0", "::/0")
CILIUM_POLICIES = (
    "kubernetes:cilium.io:CiliumNetworkPolicy",
    "kubernetes:cilium.io:CiliumClusterwideNetworkPolicy",
)


def messages(step: Step) -> Iterator[str]:
    yield from removed_restrictions(step)
    reader = READERS.get(kind_of(step.type))
    if reader is None or not step.new:
        return
    was = frozenset(reader(step.old)) if step.old else frozenset()
    will = frozenset(reader(step.new))
    added = [new for new in sorted(will - was) if not any(contains(old, new) for old in was)]
    yield from map(describe_opening, added)
    for target in sorted({each.target for each in added if each.arrow == "from"}):
        sources = sorted(e.source for e in will if (e.target, e.arrow) == (target, "from"))
        if open_ranges(sources) and not set(sources) & set(EVERYBODY):
            yield f"{target} is open from **the whole internet**, in pieces"


def describe_opening(opening: Opening) -> str:
    if opening.source in EVERYBODY:
        everybody = "the whole internet" if opening.arrow == "from" else "everything"
        return f"{opening.target} is open {opening.arrow} **{everybody}** (`{opening.source}`)"
    source = (
        "an address that is not yet known" if UNKNOWN in opening.source else f"`{opening.source}`"
    )
    return f"{opening.target} is open {opening.arrow} {source}"


def contains(old: Opening, new: Opening) -> bool:
    if (old.target, old.arrow) != (new.target, new.arrow):
        return False
    wide, narrow = parse_network(old.source), parse_network(new.source)
    if wide is None or narrow is None or wide.version != narrow.version:
        return old.source == new.source
    return bool(narrow.subnet_of(wide))  # type: ignore[arg-type]


def network_policy(props: Props) -> Iterator[Opening]:
    for direction, ends, arrow in (("ingress", "from", "from"), ("egress", "to", "to")):
        for rule in mappings(at(props, f"spec.{direction}")):
            target = f"{policy_ports(rule)} {'into' if arrow == 'from' else 'out of'} its pods"
            for peer in list(mappings(rule.get(ends))) or [{"ipBlock": {"cidr": "0.0.0.0/0"}}]:
                yield Opening(target=target, source=policy_peer(peer), arrow=arrow)


def policy_ports(rule: Mapping[str, Any], default_protocol: str = "TCP") -> str:
    found = [
        f"{each.get('protocol', default_protocol).lower()} {number(each.get('port', 'any'))}"
        + (f"-{number(each['endPort'])}" if each.get("endPort") else "")
        for each in mappings(rule.get("ports"))
    ]
    return ", ".join(found) or "every port"


def policy_peer(peer: Mapping[str, Any]) -> str:
    if "ipBlock" in peer:
        return str(at(peer, "ipBlock.cidr"))
    texts = []
    for name, word in (("namespaceSelector", "namespaces"), ("podSelector", "pods")):
        if name in peer:
            labels = at(peer, f"{name}.matchLabels") or {}
            chosen = ", ".join(f"{key}={value}" for key, value in sorted(labels.items()))
            more = "" if not at(peer, f"{name}.matchExpressions") else " and expressions"
            texts.append(f"{word} {chosen or 'of any label'}{more}")
    return " / ".join(texts)


def cilium_policy(props: Props) -> Iterator[Opening]:
    """An empty rule allows nothing, and one with only ports allows every peer."""
    for spec in cilium_specs(props):
        pods = describe_value({key: spec[key] for key in spec if key.endswith("Selector")})
        for direction, arrow, way in (("ingress", "from", "into"), ("egress", "to", "out of")):
            for rule in filter(None, mappings(spec.get(direction))):
                target = f"{cilium_ports(rule)} {way} the pods of `{pods}`"
                for peer in list(cilium_peers(rule, arrow)) or [EVERYBODY[0]]:
                    yield Opening(target=target, source=peer, arrow=arrow)


def cilium_specs(props: Props) -> list[Mapping[str, Any]]:
    return [*mappings(props.get("spec")), *mappings(props.get("specs"))]


def cilium_ports(rule: Mapping[str, Any]) -> str:
    entries = list(mappings(rule.get("toPorts"))) or [{}]
    return ", ".join(policy_ports(entry, default_protocol="any") for entry in entries)


def cilium_peers(rule: Mapping[str, Any], arrow: str) -> Iterator[str]:
    """Every key that starts with `to` or `from` lists peers, except `toPorts`."""
    for key in (key for key in rule if key.startswith(arrow) and key != "toPorts"):
        kind = key.removeprefix(arrow)
        for peer in as_list(rule[key]):
            if kind == "CIDR":
                yield str(peer)
            elif kind == "Entities" and str(peer).startswith(("all", "world")):
                yield EVERYBODY[0]
            else:
                yield f"{kind} {describe_value(peer)}"


def describe_value(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value, sort_keys=True)


def removed_cilium_denials(step: Step) -> Iterator[str]:
    """A denial takes precedence over every policy that allows the connection."""
    was, will = (
        {
            f"`{key}` `{describe_value(rule)}`"
            for spec in cilium_specs(props or {})
            for key in ("ingressDeny", "egressDeny")
            for rule in mappings(spec.get(key))
        }
        for props in (step.old, step.new)
    )
    for denial in sorted(was - will):
        yield f"no longer has the rule {denial}"


def own_service(props: Props) -> Iterator[Opening]:
    for entry in mappings(at(props, "spec.allowlist")):
        yield Opening(target="the service", source=str(entry.get("cidr")))


READERS: Mapping[str, OpeningReader] = {
    **merge_tables(cloud.openings for cloud in CLOUDS),
    "kubernetes:core:Service": service,
    "kubernetes:networking.k8s.io:NetworkPolicy": network_policy,
    **dict.fromkeys(CILIUM_POLICIES, cilium_policy),
    "kubernetes:byoc.clickhouse.dev:Service": own_service,
}
EXPOSURE_CHECKS = {
    **merge_tables(cloud.exposure_checks for cloud in CLOUDS),
    **dict.fromkeys(CILIUM_POLICIES, removed_cilium_denials),
}
LIMITS = {
    **merge_tables(cloud.limits for cloud in CLOUDS),
    "kubernetes:networking.k8s.io:NetworkPolicy": "it no longer restricts its pods",
    **dict.fromkeys(CILIUM_POLICIES, "it no longer restricts its pods"),
}


def removed_restrictions(step: Step) -> Iterator[str]:
    """Restrictions that are removed or weakened."""
    kind = kind_of(step.type)
    if step.change is Change.DELETE and kind in LIMITS:
        yield f"is deleted: {LIMITS[kind]}"
    if kind in EXPOSURE_CHECKS and step.old and step.new:
        yield from EXPOSURE_CHECKS[kind](step)
    if step.new and at(step.old, "spec.allowlist") and not at(step.new, "spec.allowlist"):
        yield "**no longer has an allow-list**: it accepts whoever the load balancers admit"
    if kind.endswith(":NetworkPolicy") and step.old and step.new:
        was, will = (set(as_list(at(p, "spec.policyTypes"))) for p in (step.old, step.new))
        for type_ in sorted(was - will):
            yield f"no longer restricts {type_.lower()} of its pods"
