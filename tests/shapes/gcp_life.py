"""The life of one shape on a local Google Cloud in this process: applied, destroyed, looked for. An
operator has only the permissions of its phase."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Any
from urllib.parse import urlencode

from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.gcp.google import SCOPES, Google
from clickhouse_byoc.infra.gcp.leftovers import scan
from clickhouse_byoc.infra.gcp.pending import IDEMPOTENT_TYPES, look_up_pending
from clickhouse_byoc.infra.gcp.preflight.run import CHECKS, run_check
from clickhouse_byoc.infra.gcp.taking_down import with_account
from clickhouse_byoc.infra.orphans.scan import Scan
from clickhouse_byoc.infra.pending.plan import LookupStatus, Pending
from clickhouse_byoc.local.gcp.access.gate import TracedCall
from clickhouse_byoc.local.gcp.call import Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.environment import environment
from clickhouse_byoc.local.gcp.settings import Settings
from tests.infra.config.documents import Document
from tests.infra.gcp.layers_program import create
from tests.local.plugins.gcp.engine import Engine, values
from tests.shapes import gcp_account
from tests.shapes.shapes import Shape

ROOT = "http://local.invalid"
OPERATORS = "serviceAccount:*"
DRIFT = {
    "Account": ("iam", {"serviceAccount": {"displayName": "other"}, "updateMask": "displayName"}),
    "Firewall": ("compute", {"priority": 7}),
    "RecordSet": ("dns", {"ttl": 7}),
}


@dataclass(frozen=True)
class Answered:
    """An answer as the library requests has it."""

    status_code: int
    body: Any
    reason: str = ""

    @property
    def ok(self) -> bool:
        return self.status_code < 400

    def json(self) -> Any:
        return self.body


@dataclass(frozen=True)
class Session:
    """Calls without a connection; by default as the owner."""

    cloud: Cloud
    token: str = "local"

    def request(
        self, method: str, url: str, params: Mapping[str, Any] | None = None, **more: Any
    ) -> Answered:
        path, _mark, query = url.removeprefix(f"{ROOT}/").partition("?")
        given = dict(part.split("=") for part in query.split("&") if part)
        request = Request(
            http=method,
            path=path,
            query={**given, **{k: str(v) for k, v in (params or {}).items()}},
            body=json.dumps(more["json"]).encode() if "json" in more else b"",
            headers={"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"},
        )
        answer = self.cloud.answer(request)
        return Answered(answer.status, answer.body, urlencode(request.query))


@dataclass(frozen=True, kw_only=True)
class GcpLife:
    shape: str
    seconds: Mapping[str, float]
    resources: int
    changed_again: Mapping[str, str]
    """What a second `up` would still do."""
    before: Scan
    overlooked: tuple[str, ...]
    left: Scan
    trace: tuple[TracedCall, ...]
    """Calls of the operator's accounts."""


def live(shape: Shape) -> GcpLife:
    return lived(shape.name, shape.document)


def lived(name: str, given: Document, changed: Document | None = None) -> GcpLife:
    """`changed` is applied by the account that operates, which also repairs drift. Operations
    then take time, so that the provider has to wait for them."""
    document = gcp_account.brought(given)
    duration = timedelta(milliseconds=0 if changed is None else 20)
    cloud = Cloud(Settings(project=document["project"], operations_take=duration))
    of_the_owner = prepare(cloud, document)
    seconds: dict[str, float] = {}
    config, engine = config_of(document), Engine(cloud)
    started_s = time.perf_counter()
    engine.up(lambda: create(config), {})
    seconds["apply"] = time.perf_counter() - started_s
    engine.up(lambda: create(config), {})
    again = dict(engine.done)
    google = Google(Session(cloud), environment(ROOT, config.project, config.region))
    deployer = impersonating(google, config.access.service_account)
    before, overlooked = scan(config, google, ()), tuple(unfound(engine, config, deployer))
    if changed is not None:
        for check in CHECKS:
            run_check(check, config, deployer)
        change_by_hand(engine, google)
        engine.refresh()
        engine.up(lambda: create(config_of(gcp_account.brought(changed))), {})
    started_s = time.perf_counter()
    engine.configure(provider(with_account(config)))
    engine.destroy()
    seconds["destroy"] = time.perf_counter() - started_s
    trace = tuple(call for call in cloud.gate.trace if call.caller.startswith("serviceAccount:"))
    left = scan(config, google, of_the_owner)
    return GcpLife(
        shape=name,
        seconds=seconds,
        resources=len(engine.state) or len(again) + len(before.orphans),
        changed_again=again,
        before=before,
        overlooked=overlooked,
        left=left,
        trace=trace,
    )


def prepare(cloud: Cloud, document: Document) -> list[dict[str, Any]]:
    """Creates what the project's owner brings, onboarding included, and returns these resources."""
    gcp_account.open_projects(cloud, document)
    owner = Engine(cloud)
    if document.get("kind") != "onboarding":
        owner.up(lambda: gcp_account.create(document), {})
    onboarding = gcp_account.onboarding_of(document)
    access = Engine(cloud)
    if onboarding:
        access.up(lambda: create(config_of(onboarding)), {})
        cloud.gate.principals, cloud.gate.refuse = (OPERATORS,), True
    made = [*owner.state.values(), *access.state.values()]
    return [{"inputs": values(held)["inputs"]} for held in made]


def impersonating(owner: Google, account: str | None) -> Google:
    if account is None:
        return owner
    path = f"projects/-/serviceAccounts/{account}:generateAccessToken"
    token = owner.post("iamcredentials", path, {"scope": SCOPES})["accessToken"]
    return Google(Session(owner.session.cloud, token), owner.environment)


def change_by_hand(engine: Engine, owner: Google) -> None:
    """Causes drift, and puts an object into each bucket."""
    for held in engine.state.values():
        kind = held.type.rpartition(":")[2]
        if kind in DRIFT:
            service, change = DRIFT[kind]
            owner.call("PATCH", service, held.id, json=change)
    put_objects(engine.cloud)


def put_objects(cloud: Cloud) -> None:
    for bucket in list(cloud.store.entries_of("storage.buckets")):
        url = f"{ROOT}/upload/storage/v1/b/{bucket.document['name']}/o?name=part&uploadType=media"
        answer = Session(cloud).request("POST", url, json={})
        assert answer.ok, answer


def config_of(document: Document) -> GcpStackConfig:
    config = parse(document)
    assert isinstance(config, GcpStackConfig)
    return config


def provider(config: GcpStackConfig) -> dict[str, Any]:
    account = config.access.service_account
    acting = {} if account is None else {"impersonateServiceAccount": account}
    return {"project": config.project, "region": config.region, **acting}


def unfound(engine: Engine, config: GcpStackConfig, google: Google) -> Iterator[str]:
    """Each resource by its inputs alone, as where the record holds nothing else of it."""
    for name, held in engine.state.items():
        if held.type in IDEMPOTENT_TYPES:
            continue
        pending = Pending(urn=name, type=held.type, inputs=values(held)["inputs"])
        sight = look_up_pending([pending], config.name, google).get(name)
        if sight is None or sight.fate is not LookupStatus.THERE or not sight.id.endswith(held.id):
            yield f"{name}: {sight}, not {held.id}"
