"""DNS and network policies, seen from one replica of the scratch warehouse towards another."""

# ruff: noqa: S608 - statements consist of constants and quoted literals

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from enum import StrEnum

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.hosting import POLICIES_ENFORCED, VERIFIED
from clickhouse_byoc.contract.names import (
    NAMESPACE,
    SERVICE_LABEL,
    SYSTEM_NAMESPACE,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.operations.cluster import CONFIG_MAP, Cluster
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.checks.start import DNS
from clickhouse_byoc.operations.verification.ownership import NETWORK_POLICY
from clickhouse_byoc.operations.verification.results import CheckResult, Status, Verdict, failed, ok
from clickhouse_byoc.operations.verification.scratch import Answer, Scratch
from clickhouse_byoc.operations.verification.site import Nodes, Site
from clickhouse_byoc.warehouses.server.statements import literal

OPEN, CLOSED_INBOUND, CLOSED_OUTBOUND = 9701, 9702, 9703
"""Nothing listens on these ports. A policy opens the first in both directions, and each of the
others in one, so that only the other direction can drop a connection.
"""
DNS_PORT = 53
"""Closed like `CLOSED_OUTBOUND`, unless a policy allows it to more than the cluster's resolvers."""
CONNECT_TIMEOUT_S = 4
POLICY_TIMEOUT = timedelta(seconds=60)
UNENFORCED = "connection arrives that no policy allows"
ENFORCEMENT = (
    "Check that the cluster's network plugin enforces policies, and that the policy `default-deny`"
    " exists in the namespace clickhouse: `byoc drift`."
)
OPEN_DNS = (
    "Limit the egress rules for port 53 in the namespace clickhouse to the cluster's resolvers."
    " Check `byoc:destinations` too."
)


class Reachability(StrEnum):
    ANSWERED = "answered"
    REFUSED = "refused"
    """The packet arrived at a port on which nothing listens."""
    DROPPED = "dropped"
    UNRESOLVED = "not resolved"
    UNKNOWN = "unknown"


def request_to(host: str, port: int) -> str:
    return (
        f"SELECT * FROM url({literal(f'http://{host}:{port}/ping')}, LineAsString, 'line String')"
        f" SETTINGS http_max_tries = 1, http_connection_timeout = {CONNECT_TIMEOUT_S},"
        " http_make_head_request = 0"
    )


def reachability_of(answer: Answer) -> Reachability:
    if not answer.code:
        return Reachability.ANSWERED
    patterns = {
        Reachability.UNRESOLVED: "DNS_ERROR|Not found address of host|Host not found",
        Reachability.REFUSED: "Connection refused",
        Reachability.DROPPED: "connect timed out",
    }
    found = (reach for reach, pattern in patterns.items() if re.search(pattern, answer.text))
    return next(found, Reachability.UNKNOWN)


def observe_dns(scratch: Scratch) -> dict[str, Answer]:
    """The server has not used these short names, so they are not in its cache."""
    first, second = scratch.two_replicas()
    clients = f"{scratch.name}-{scratch.name}"
    names = (f"{second.pod}.{clients}-replicas.{NAMESPACE}.svc", f"{clients}.{NAMESPACE}.svc")
    return {name: scratch.ask_replica(first, request_to(name, OPEN)) for name in names}


def judge_dns(answers: dict[str, Answer]) -> Verdict:
    """A refused or dropped connection shows that the name resolved."""
    for name, answer in answers.items():
        if reachability_of(answer) in (Reachability.UNRESOLVED, Reachability.UNKNOWN):
            return failed(f"A replica cannot resolve {name}: {answer.error}", DNS)
    return ok("A replica resolves the names of another replica and of its service.")


@dataclass(frozen=True, kw_only=True)
class Paths:
    opened: Answer
    """Shows that the run's policy is in effect, and that nothing else drops connections."""
    closed: Answer
    dns_port: Answer | None = None
    """This port is only tried outbound."""


def observe_paths(scratch: Scratch, closed_port: int) -> Paths:
    if scratch.cluster.find(NETWORK_POLICY, scratch.name, NAMESPACE) is None:
        scratch.cluster.create(NETWORK_POLICY, probe_policy(scratch.name))
    first, second = scratch.two_replicas()
    opened = scratch.poller.settle(
        lambda: scratch.ask_replica(first, request_to(second.address, OPEN)),
        lambda answer: reachability_of(answer) is Reachability.REFUSED,
        POLICY_TIMEOUT,
    )
    closed = scratch.ask_replica(first, request_to(second.address, closed_port))
    seen = Paths(opened=opened, closed=closed)
    if closed_port != CLOSED_OUTBOUND:
        return seen
    return replace(seen, dns_port=scratch.ask_replica(first, request_to(second.address, DNS_PORT)))


def probe_policy(run: str) -> Document:
    """Returns a policy that applies only between the replicas of the scratch service."""
    own = {"podSelector": {"matchLabels": {WAREHOUSE_LABEL: run, SERVICE_LABEL: run}}}

    def ports(*numbers: int) -> list[Document]:
        return [{"port": number, "protocol": "TCP"} for number in numbers]

    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": run, "namespace": NAMESPACE},
        "spec": {
            **own,
            "policyTypes": ["Ingress", "Egress"],
            "ingress": [{"from": [own], "ports": ports(OPEN, CLOSED_OUTBOUND, DNS_PORT)}],
            "egress": [{"to": [own], "ports": ports(OPEN, CLOSED_INBOUND)}],
        },
    }


def judge_paths(seen: Paths, direction: str) -> Verdict:
    if reachability_of(seen.opened) is not Reachability.REFUSED:
        return failed(
            f"A connection that a policy allows does not arrive: {seen.opened.error}",
            "Check the network plugin's pods in kube-system, and the firewall between nodes.",
        )
    for answer, problem, remedy in (
        (seen.closed, f"An {direction} {UNENFORCED}.", ENFORCEMENT),
        (seen.dns_port, "A server reaches port 53 of a host that is not a resolver.", OPEN_DNS),
    ):
        if answer is None or (reach := reachability_of(answer)) is Reachability.DROPPED:
            continue
        if reach in (Reachability.REFUSED, Reachability.ANSWERED):
            return failed(problem, remedy)
        return failed(f"The connection ended in an unexpected way: {answer.error}", ENFORCEMENT)
    return ok(f"An {direction} connection is dropped unless a policy allows it.")


def on_processes(site: Site, why: str) -> str:
    return why if site.nodes is Nodes.LOCAL_PROCESSES else ""


def policy_check(direction: str, closed_port: int) -> Check[Paths]:
    return Check(
        name=f"{direction}-policy",
        observe=lambda scratch: observe_paths(scratch, closed_port),
        judge=lambda seen: judge_paths(seen, direction),
        remedy=ENFORCEMENT,
        obstacle=lambda site: on_processes(site, "These local nodes enforce no network policies."),
    )


POD_DNS = Check(
    name="dns",
    observe=observe_dns,
    judge=judge_dns,
    remedy=DNS,
    obstacle=lambda site: on_processes(site, "These local nodes have a stand-in for cluster DNS."),
)
INBOUND = policy_check("inbound", CLOSED_INBOUND)
OUTBOUND = policy_check("outbound", CLOSED_OUTBOUND)


def record_enforcement(cluster: Cluster, results: Sequence[CheckResult]) -> None:
    """Records the result for `byoc status`, unless the checks failed for an unrelated reason."""
    own = [each for each in results if each.check in (INBOUND.name, OUTBOUND.name)]
    is_enforced = [each.status for each in own] == [Status.OK, Status.OK]
    if not is_enforced and not any(UNENFORCED in each.message for each in own):
        return
    data = {"data": {POLICIES_ENFORCED: str(is_enforced).lower()}}
    if cluster.find(CONFIG_MAP, VERIFIED, SYSTEM_NAMESPACE):
        cluster.patch(CONFIG_MAP, VERIFIED, SYSTEM_NAMESPACE, data)
    else:
        metadata = {"name": VERIFIED, "namespace": SYSTEM_NAMESPACE}
        cluster.create(CONFIG_MAP, CONFIG_MAP.with_type({"metadata": metadata, **data}))
