"""Connects to a deployment's cluster with the stack's kubeconfig or KUBECONFIG."""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.cli import kube_token
from clickhouse_byoc.cli.local_environment import (
    enter_local_environment,
    find_local_environment,
    stack_of,
)
from clickhouse_byoc.operations.deployments.environment import DEPLOYMENT_VARIABLE

if TYPE_CHECKING:
    from clickhouse_byoc.contract.documents import Document
    from clickhouse_byoc.operations.access.requests import AccessRequests
    from clickhouse_byoc.operations.backups.backups import Backups
    from clickhouse_byoc.operations.cluster import Cluster
    from clickhouse_byoc.operations.pipes.pipes import Pipes
    from clickhouse_byoc.operations.services.services import Services
    from clickhouse_byoc.operations.warehouses.warehouses import Warehouses


def services_of(stack: str | None, namespace: str) -> Services:
    from clickhouse_byoc.cli.output import say
    from clickhouse_byoc.operations.services.services import Services

    return Services(cluster=connect(stack), namespace=namespace, warn=say)


def warehouses_of(stack: str | None, namespace: str) -> Warehouses:
    from clickhouse_byoc.operations.warehouses.warehouses import Warehouses

    return Warehouses(cluster=connect(stack), namespace=namespace)


def backups_of(stack: str | None, namespace: str) -> Backups:
    from clickhouse_byoc.operations.backups.backups import Backups

    return Backups(cluster=connect(stack), namespace=namespace)


def pipes_of(stack: str | None, namespace: str) -> Pipes:
    from clickhouse_byoc.operations.pipes.pipes import Pipes

    return Pipes(cluster=connect(stack), namespace=namespace)


def access_requests_of(stack: str | None) -> AccessRequests:
    from clickhouse_byoc.operations.access.requests import AccessRequests

    return AccessRequests(cluster=connect(stack))


def connect(stack: str | None) -> Cluster:
    """Connects to the cluster of the named stack or deployment.

    Without a name, it tries KUBECONFIG, then the local cloud, then the selected stack.
    """
    cluster = find_cluster(stack)
    cluster.after_patch = note_departure
    return cluster


def note_departure(patch: Document, changed: Document) -> None:
    from clickhouse_byoc.cli.output import say
    from clickhouse_byoc.operations.declared import departure_note

    if note := departure_note(patch, changed):
        say(note)


def find_cluster(stack: str | None) -> Cluster:
    if os.environ.get(DEPLOYMENT_VARIABLE):
        return cluster_of_stack(stack)
    local = find_local_environment(Path.cwd())
    if local and stack in (None, stack_of(local)) and (stack or not os.environ.get("KUBECONFIG")):
        enter_local_environment(local)
        return cluster_from_file()
    if stack is None and os.environ.get("KUBECONFIG"):
        return cluster_from_file()
    return cluster_of_stack(stack)


def cluster_from_file() -> Cluster:
    from clickhouse_byoc.common.kubeconfig import select_context
    from clickhouse_byoc.operations.kubeconfig import cluster_in

    return cluster_in(select_context(os.environ, context=None), None)


def cluster_of_stack(stack: str | None) -> Cluster:
    from clickhouse_byoc.operations.deployments.deployment import no_cluster

    found = read_stack(stack)
    if found.kubeconfig is None:
        raise no_cluster(found.name)
    return connect_with_token(found.kubeconfig, found.name)


@dataclass(frozen=True, kw_only=True)
class RecordedStack:
    name: str
    state: dict[str, Any]
    kubeconfig: str | None
    """None if the stack has no cluster yet."""


def read_stack(stack: str | None, modules: Sequence[str] = ()) -> RecordedStack:
    """Imports `modules` and what `connect_with_token` needs while Pulumi exports the state, because
    both take about equally long.
    """
    from concurrent.futures import ThreadPoolExecutor

    from clickhouse_byoc.cli.stack import choose_and_export
    from clickhouse_byoc.operations.deployments.deployment import kubeconfig_of
    from clickhouse_byoc.operations.deployments.library_stacks import component_state

    with ThreadPoolExecutor(1) as thread:
        export = thread.submit(choose_and_export, stack)
        for module in ("clickhouse_byoc.operations.kubeconfig", *modules):
            import_module(module)
        kube_token.preload(Path.cwd(), stack)
    project, name, state = export.result()
    kubeconfig = kubeconfig_of(project, name, os.environ, state)
    state = component_state(name, state, os.environ) or state
    return RecordedStack(name=name, state=state, kubeconfig=kubeconfig)


def connect_with_token(kubeconfig: str, stack: str) -> Cluster:
    from clickhouse_byoc.operations.kubeconfig import cluster_from_text

    cluster = cluster_from_text(kubeconfig, stack)
    if token := kube_token.first_token(kubeconfig):
        cluster.start_with(token)
    return cluster
