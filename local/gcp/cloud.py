"""The local Google Cloud without its server: one request in, one answer out."""

from __future__ import annotations

import json
import logging
import time
from typing import Any
from urllib.parse import unquote

from clickhouse_byoc.local.gcp.access.gate import Gate
from clickhouse_byoc.local.gcp.access.identity import caller_of
from clickhouse_byoc.local.gcp.call import Answer, Call, Request
from clickhouse_byoc.local.gcp.checks import check_body
from clickhouse_byoc.local.gcp.discovery import DOCUMENTS, Document, Match, service
from clickhouse_byoc.local.gcp.errors import ApiError
from clickhouse_byoc.local.gcp.iam.service_accounts import is_disabled
from clickhouse_byoc.local.gcp.projects import Projects
from clickhouse_byoc.local.gcp.settings import Settings
from clickhouse_byoc.local.gcp.store import Clock, Store
from clickhouse_byoc.local.gcp.table import HANDLERS

log = logging.getLogger(__name__)

FORMER_PATHS = {"container": "zones"}
"""Services whose resources are also reachable under `zones` instead of `locations`."""


class Cloud:
    def __init__(self, settings: Settings | None = None, clock: Clock = time.time) -> None:
        self.settings = settings or Settings()
        self.store = Store(clock)
        self.projects = Projects(self)
        self.gate = Gate(self.store)
        self.projects.create(self.settings.project)

    def answer(self, request: Request) -> Answer:
        """The answer of the service that the first part of the path names."""
        path = request.path
        for content in ("download/", "upload/"):
            path = path.removeprefix(content)
        name, _, rest = path.partition("/")
        if name not in DOCUMENTS:
            return refusal(name, ApiError(404, f"the local Google Cloud has no service {name!r}"))
        try:
            call = self.parse_call(name, rest.partition("/")[2], request)
            self.gate.check(call)
            handler = HANDLERS.get(call.method.id)
            if handler is None:
                what = f"the local Google Cloud does not implement {call.method.id}"
                raise ApiError(501, what)
            found = handler(call)
        except ApiError as error:
            log.warning("%s %s: %s %s", request.http, request.path, error.code, error.message)
            return refusal(name, error)
        return found if isinstance(found, Answer) else Answer(body=found)

    def parse_call(self, name: str, path: str, request: Request) -> Call:
        found = self.match_method(name, path, request.http)
        caller = caller_of(request.headers, self.store.clock())
        if is_disabled(self.store, caller):
            raise ApiError(401, "Request had invalid authentication credentials.")
        project = self.projects.project_of(name, found, request.query)
        self.projects.require_enabled(project, name)
        unknown = request.query.keys() - found.method.parameters.keys() - COMMON_PARAMETERS
        if unknown:
            text = f'Invalid JSON payload received. Unknown name "{min(unknown)}": Cannot bind '
            raise ApiError(400, f"{text}query parameter.")
        is_json = "json" in request.headers.get("Content-Type", "json")
        body = read_json(request.body) if is_json else {}
        return Call(
            cloud=self,
            service=name,
            match=found,
            query=request.query,
            body=check_body(service(name), found.method, body) if is_json else {},
            caller=caller,
            project=project,
            raw=request.body,
            content_type=request.headers.get("Content-Type", ""),
        )

    def match_method(self, name: str, path: str, http: str) -> Match:
        segments = [unquote(segment) for segment in path.split("/")]
        if len(segments) > 2 and segments[2] == FORMER_PATHS.get(name):
            segments[2] = "locations"
        if segments[:3] == ["projects", "-", "serviceAccounts"] and len(segments) > 3:
            segments[1] = segments[3].partition("@")[2].partition(".")[0]
        if segments[0] == "projects" and len(segments) > 1:
            last, colon, custom = segments[1].partition(":")
            segments[1] = self.projects.id_of(last) + colon + custom
        found = service(name).match(http, segments)
        if found is None:
            raise ApiError(404, f"{http} /{path} is not a method of {name}")
        return found


COMMON_PARAMETERS = frozenset(
    {
        *("$.xgafv", "$alt", "access_token", "alt", "callback", "fields", "key", "oauth_token"),
        *("prettyPrint", "quotaUser", "uploadType", "upload_protocol", "userIp", "userProject"),
        "options.requestedPolicyVersion",  # a field of the request, which may be in the query
    }
)


def refusal(name: str, error: ApiError) -> Answer:
    return Answer(status=error.code, body=error.document(name))


def read_json(body: bytes) -> Document:
    if not body:
        return {}
    try:
        found: Any = json.loads(body)
    except ValueError as error:
        raise ApiError(400, f"Invalid JSON payload received. {error}") from None
    if not isinstance(found, dict):
        raise ApiError(400, "Invalid JSON payload received. Root element must be a message.")
    return found
