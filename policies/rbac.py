"""Permissions in Kubernetes, one rule at a time."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Check, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at

GROUP = "kubernetes:rbac.authorization.k8s.io/v1"
CLUSTER_ROLE = f"{GROUP}:ClusterRole"
ROLES = (f"{GROUP}:Role", CLUSTER_ROLE)
BINDINGS = (f"{GROUP}:RoleBinding", f"{GROUP}:ClusterRoleBinding")
EVERYTHING = "*"


@dataclass(frozen=True, kw_only=True)
class RoleRule:
    groups: frozenset[str]
    resources: frozenset[str]
    verbs: frozenset[str]
    names: frozenset[str]
    """The only objects it applies to; if empty, all of the type."""

    def allows(self, resource: str, *verbs: str) -> list[str]:
        """The verbs that it allows on a resource; a wildcard includes all of them."""
        if not {resource, EVERYTHING} & self.resources:
            return []
        return [verb for verb in verbs if {verb, EVERYTHING} & self.verbs]


def grants_of(props: Props) -> Iterator[RoleRule]:
    for rule in as_list(props.get("rules")):
        yield RoleRule(
            groups=frozenset(as_list(rule.get("apiGroups"))),
            resources=frozenset(as_list(rule.get("resources"))),
            verbs=frozenset(as_list(rule.get("verbs"))),
            names=frozenset(as_list(rule.get("resourceNames"))),
        )


def deny_rule(
    name: str,
    resource: str,
    verbs: tuple[str, ...],
    *,
    severity: Severity,
    summary: str,
    says: str,
    controls: tuple[str, ...] = (),
    allowed_by_name: tuple[str, ...] = (),
) -> Rule:
    """No role allows any of these verbs on the resource, except `allowed_by_name` on objects that
    the rule lists in resourceNames."""
    return Rule(
        name=f"kubernetes-rbac-no-{name}",
        severity=severity,
        summary=summary,
        remedy=f"Remove these verbs on {resource} from the role's rules: {', '.join(verbs)}.",
        resource_types=ROLES,
        frameworks=(*LEAST_PRIVILEGE, *controls),
        check=per_grant(resource, verbs, says, allowed_by_name),
    )


def per_grant(
    resource: str, verbs: tuple[str, ...], says: str, allowed_by_name: tuple[str, ...] = ()
) -> Check:
    """No rule allows any of these verbs; {verbs} in `says` is replaced by those it allows."""

    def check(props: Props) -> Iterator[str]:
        for rule in grants_of(props):
            denied = [verb for verb in verbs if not (rule.names and verb in allowed_by_name)]
            if found := rule.allows(resource, *denied):
                yield says.format(verbs=", ".join(found))

    return check


def subjects_of(props: Props) -> Iterator[Mapping[str, Any]]:
    yield from as_list(at(props, "subjects"))


def no_subject(wrong: Callable[[Mapping[str, Any]], bool], says: str) -> Check:
    def check(props: Props) -> Iterator[str]:
        for subject in subjects_of(props):
            if wrong(subject):
                yield says.format(name=subject["name"])

    return check
