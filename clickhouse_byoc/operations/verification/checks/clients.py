"""This machine queries the service through its endpoint, but only while the allow-list has it."""

from __future__ import annotations

import ipaddress
import re
from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.operations.services.allowlist import Network, allowlist
from clickhouse_byoc.operations.verification.checks.certificate import (
    find_endpoint,
    without_endpoints,
)
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.checks.start import NOBODY
from clickhouse_byoc.operations.verification.endpoint import Endpoint
from clickhouse_byoc.operations.verification.results import Verdict, failed, ok
from clickhouse_byoc.operations.verification.scratch import (
    SQL_TIMEOUT_S,
    USER,
    Answer,
    Scratch,
    answer_of,
)

REFUSAL = re.compile(r"The allow-list of this service does not contain (\S+)\.$")
ROUTE_TIMEOUT = timedelta(seconds=60)
REQUIRED_AGREEING_VISITS = 4
"""Requests in a row that must have the same outcome. They can reach different ingress pods, and
leave from different addresses."""
INGRESS = "Check the ingress with `byoc status`, and its log: docs/network.md."


@dataclass(frozen=True, kw_only=True)
class Visit:
    https: Answer
    native_problem: str

    @property
    def refused_address(self) -> str:
        """The ingress reports the address to a refused client, so no other server is needed."""
        found = REFUSAL.search(self.https.text)
        return found[1] if found else ""

    @property
    def is_served(self) -> bool:
        return not self.https.code and not self.native_problem

    @property
    def is_refused(self) -> bool:
        return bool(self.refused_address and self.native_problem)


def visit(scratch: Scratch, endpoint: Endpoint) -> Visit:
    return Visit(
        https=answer_of(endpoint.post("SELECT 1", USER, scratch.password, SQL_TIMEOUT_S)),
        native_problem=endpoint.native_problem(USER, scratch.password),
    )


def allow(scratch: Scratch, *sources: str) -> None:
    entries = allowlist(Network(source=each) for each in (NOBODY, *sources))
    scratch.services.edit(scratch.name, lambda spec: {"allowlist": entries})


def admit_this_machine(scratch: Scratch, endpoint: Endpoint) -> Visit:
    """Sets the scratch warehouse's entrance if it works."""

    def look() -> Visit:
        for _ in range(REQUIRED_AGREEING_VISITS):
            seen = visit(scratch, endpoint)
            if seen.refused_address and seen.refused_address not in scratch.own_addresses:
                scratch.own_addresses.append(seen.refused_address)
                allow(scratch, *scratch.own_addresses)
            if not seen.is_served:
                break
        return seen

    allow(scratch, *scratch.own_addresses)
    seen = scratch.poller.settle(look, lambda seen: seen.is_served, ROUTE_TIMEOUT)
    scratch.entrance = None if seen.https.code else endpoint
    return seen


def observe_endpoint(scratch: Scratch) -> Visit:
    return admit_this_machine(scratch, find_endpoint(scratch)[0])


def judge_endpoint(seen: Visit) -> Verdict:
    if seen.https.code:
        return failed(f"A query over HTTPS failed: {seen.https.error}", INGRESS)
    if seen.native_problem:
        return failed(
            f"A login with the native protocol failed: {seen.native_problem}.",
            f"This machine's firewall must allow port 9440. {INGRESS}",
        )
    return ok("This machine connects with HTTPS and with the native protocol.")


@dataclass(frozen=True, kw_only=True)
class Listing:
    unlisted: Visit
    listed: Visit
    from_internet: bool


def observe_allowlist(scratch: Scratch) -> Listing:
    endpoint, balancer = find_endpoint(scratch)

    def look() -> Visit:
        visits = [visit(scratch, endpoint) for _ in range(REQUIRED_AGREEING_VISITS)]
        return next((each for each in visits if not each.is_refused), visits[0])

    scratch.entrance = None
    allow(scratch)
    unlisted = scratch.poller.settle(look, lambda seen: seen.is_refused, ROUTE_TIMEOUT)
    return Listing(
        unlisted=unlisted,
        listed=admit_this_machine(scratch, endpoint),
        from_internet=balancer.is_public and not scratch.site.is_local,
    )


def judge_allowlist(seen: Listing) -> Verdict:
    if not seen.unlisted.https.code or not seen.unlisted.native_problem:
        protocol = "the native protocol" if seen.unlisted.https.code else "HTTPS"
        return failed(f"A client that is not on the allow-list connects with {protocol}.", INGRESS)
    address = seen.unlisted.refused_address
    if not address:
        return failed(f"A query failed, but was not refused: {seen.unlisted.https.error}", INGRESS)
    if seen.from_internet and not ipaddress.ip_address(address).is_global:
        return failed(
            f"The ingress sees {address} instead of this machine's public address, so allow-lists"
            " cannot tell clients apart.",
            "The load balancer must preserve client addresses: `byoc drift`.",
        )
    if not seen.listed.is_served:
        why = seen.listed.https.error if seen.listed.https.code else seen.listed.native_problem
        return failed(f"A client that is on the allow-list cannot connect: {why}", INGRESS)
    return ok(f"This machine ({address}) is refused until the allow-list has it.")


ENDPOINT = Check(
    name="endpoint",
    observe=observe_endpoint,
    judge=judge_endpoint,
    remedy=INGRESS,
    needs=("certificate",),
    obstacle=without_endpoints,
)
ALLOWLIST = Check(
    name="allow-list",
    observe=observe_allowlist,
    judge=judge_allowlist,
    remedy=INGRESS,
    needs=("endpoint",),
    obstacle=without_endpoints,
)
