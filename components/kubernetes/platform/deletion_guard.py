"""Admission policies that refuse the deletions with which data would be lost by accident.

They depend on what they protect, so the engine deletes them first when it destroys the deployment.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from clickhouse_byoc.components.kubernetes.labels import PART_OF_LABEL
from clickhouse_byoc.components.kubernetes.names import PART_OF, Namespace, ServiceAccount
from clickhouse_byoc.components.kubernetes.platform.args import AdmissionArgs
from clickhouse_byoc.contract.names import (
    COPY_LABEL,
    DELETE_ANYWAY,
    DEPLOYMENT_GUARD,
    REPLICA_LABEL,
    VOLUME_GUARD,
)

CONTROLLER = f"system:serviceaccount:{Namespace.SYSTEM}:{ServiceAccount.CONTROLLER}"
GARBAGE_COLLECTOR = (
    "system:serviceaccount:kube-system:generic-garbage-collector",
    "system:kube-controller-manager",
)
"""The collector has the second name in a cluster whose controllers share one identity."""


def deletion_guards(
    crds: Iterable[Mapping[str, Any]], *, is_guest: bool = False
) -> tuple[AdmissionArgs, ...]:
    names = sorted(each["metadata"]["name"] for each in crds)
    return deployment_guard(names, is_guest=is_guest), volume_guard()


def deployment_guard(crds: list[str], *, is_guest: bool) -> AdmissionArgs:
    """The name is read from the object, because the request for a collection has none. The policy
    of a guest is not even evaluated for the objects of others."""
    own = {"object_selector": {"match_labels": {PART_OF_LABEL: PART_OF}}} if is_guest else {}
    rules = [
        deletions("", "namespaces"),
        deletions("apiextensions.k8s.io", "customresourcedefinitions"),
    ]
    protected = [Namespace.CLICKHOUSE.value, *crds]
    refusal = {
        "expression": f"!(oldObject.metadata.name in {protected!r})",
        "message": "this would delete warehouses or what belongs to them; to delete the"
        " deployment, run `byoc destroy`",
        "reason": "Forbidden",
    }
    return AdmissionArgs(
        name=DEPLOYMENT_GUARD,
        policy={
            "failure_policy": "Fail",
            "match_constraints": {"resource_rules": rules, **own},
            "validations": [refusal],
        },
        binding={"policy_name": DEPLOYMENT_GUARD, "validation_actions": ["Deny"]},
    )


def volume_guard() -> AdmissionArgs:
    """The claims of Keeper, and those that were kept after their replica, have no replica label."""
    rules = [deletions("", "persistentvolumeclaims", "secrets", "configmaps")]
    anyway = f"; to delete it anyway, first annotate it with {DELETE_ANYWAY}=true"
    accidental = (
        f"!(request.userInfo.username in {[CONTROLLER, *GARBAGE_COLLECTOR]!r})"
        f" && !{has('annotations', DELETE_ANYWAY)}"
    )
    ending = "namespaceObject.status.phase == 'Terminating'"
    is_claim = "request.resource.resource == 'persistentvolumeclaims'"
    refusals = {
        f"{is_claim} && {has('labels', REPLICA_LABEL)}": (
            "this volume is a replica, and may have rows that no other one has: use"
            " `byoc replica discard`"
        ),
        has("labels", COPY_LABEL): "the controller repairs its warehouse from this copy",
    }
    validations = [
        {"expression": f"!({refused}) || {ending}", "message": why + anyway, "reason": "Forbidden"}
        for refused, why in refusals.items()
    ]
    namespace = {"match_labels": {"kubernetes.io/metadata.name": Namespace.CLICKHOUSE.value}}
    return AdmissionArgs(
        name=VOLUME_GUARD,
        policy={
            "failure_policy": "Fail",
            "match_constraints": {"resource_rules": rules, "namespace_selector": namespace},
            "match_conditions": [{"name": "may-be-an-accident", "expression": accidental}],
            "validations": validations,
        },
        binding={"policy_name": VOLUME_GUARD, "validation_actions": ["Deny"]},
    )


def deletions(group: str, *resources: str) -> dict[str, list[str]]:
    return {
        "api_groups": [group],
        "api_versions": ["v1"],
        "operations": ["DELETE"],
        "resources": list(resources),
    }


def has(section: str, key: str) -> str:
    return f"(has(oldObject.metadata.{section}) && '{key}' in oldObject.metadata.{section})"
