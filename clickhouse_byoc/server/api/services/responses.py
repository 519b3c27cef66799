"""Responses with services, assembled from cached JSON."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import UTC, datetime

from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from clickhouse_byoc.server.api.access import OrganizationAccess, ServiceAccess
from clickhouse_byoc.server.api.answers.services import Duration, RescaledService
from clickhouse_byoc.server.api.responses import instant, json_text
from clickhouse_byoc.server.api.tag_filter import has_tags
from clickhouse_byoc.server.api.visibility import visibility_of
from clickhouse_byoc.server.clusters.cluster_state import ClusterState
from clickhouse_byoc.server.clusters.clusters import KnownService
from clickhouse_byoc.server.services.rendered_services import render_service

STATE_AGE = "X-State-Age"
"""The age in seconds of the last known state, sent if a cluster cannot be reached."""
INCOMPLETE = "X-Incomplete"
"""Sent with a list if a cluster was never reached. Names its infrastructure."""


def service_answer(access: ServiceAccess) -> Response:
    return answer_with(access, access.service)


def changed_answer(access: ServiceAccess, duration: Duration | None = None) -> Response:
    """Looks the service up again after a change. `duration` is that of a resize."""
    found = access.plane.clusters.service(access.organization_id, access.service_id)
    return answer_with(access, found or access.service, duration)


def answer_with(
    access: ServiceAccess, found: KnownService, duration: Duration | None = None
) -> Response:
    state = found.state
    cluster = access.plane.rendered.of(found.infrastructure, state)
    # What the list leaves out cannot be read. Rendering it again raises the reason.
    service = cluster.by_id.get(access.service_id) or render_service(
        found.infrastructure, state, found.document
    )
    text = (
        json_text(RescaledService.from_record(service.answer, duration=duration))
        if duration
        else service.text
    )
    return answer(access.request, [with_age(text, state)], [state])


def services_answer(access: OrganizationAccess, tags: dict[str, str | None]) -> Response:
    """`tags` maps keys to values; None stands for any value."""
    plane = access.plane
    visibility = visibility_of(access)
    states, texts = [], []
    for infrastructure in plane.clusters.recent_infrastructures(access.organization_id):
        state = plane.clusters.state(infrastructure)
        cluster = plane.rendered.of(infrastructure, state)
        states.append(state)
        if visibility.is_complete and not tags and state.is_current:
            texts.append(cluster.text)
            continue
        texts += [
            with_age(each.text, state)
            for each in cluster.services
            if visibility.shows(each.id) and has_tags(each.tags, tags)
        ]
    found = answer(access.request, [b"[", *comma_separated_chunks(texts), b"]"], states)
    if unseen := plane.clusters.unseen_infrastructures(access.organization_id):
        found.headers[INCOMPLETE] = str(unseen.id)
    return found


def with_age(text: bytes, state: ClusterState) -> bytes:
    if state.is_current or state.seen_at is None:
        return text
    return text[:-1] + b',"lastSeenAt":"' + instant(state.seen_at).encode() + b'"}'


def comma_separated_chunks(texts: Iterable[bytes]) -> Iterator[bytes]:
    """Joins several texts into one chunk, and passes a single one on without copying it."""
    found = list(filter(None, texts))
    if len(found) == 1:
        return iter(found)
    return iter((b",".join(found),))


def answer(request: Request, result: Iterable[bytes], states: Iterable[ClusterState]) -> Response:
    request_id = request.state.request_id.encode()
    parts = [b'{"status":200,"requestId":"' + request_id + b'","result":', *result, b"}"]
    moment = datetime.now(UTC)
    ages = [moment - each.seen_at for each in states if not each.is_current and each.seen_at]
    headers = {STATE_AGE: str(int(max(ages).total_seconds()))} if ages else {}
    return PartedResponse(parts, headers)


class PartedResponse(Response):
    """Sends texts one after the other instead of a copy of all."""

    media_type = "application/json"

    def __init__(self, parts: Sequence[bytes], headers: dict[str, str]) -> None:
        super().__init__(headers=headers | {"Content-Length": str(sum(map(len, parts)))})
        self.parts = parts

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        start = {"type": "http.response.start", "status": 200, "headers": self.raw_headers}
        await send(start)
        for part in self.parts:
            await send({"type": "http.response.body", "body": part, "more_body": True})
        await send({"type": "http.response.body", "body": b""})
