"""Finds who changed an AWS resource, from the last 90 days of CloudTrail's event history."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from clickhouse_byoc.infra.aws.clients import clients
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.operations.deployments.audit_log import Who

GLOBAL_REGION = "us-east-1"
"""The region where CloudTrail records events of global services."""
GLOBAL_TYPES = ("aws:iam/", "aws:route53/")
MAX_PAGES = 4
Event = Mapping[str, Any]
ClientIn = Callable[[str], Any]
"""Returns a CloudTrail client for a region."""


@dataclass(frozen=True, kw_only=True)
class Place:
    """The names under which CloudTrail may list a resource."""

    names: tuple[str, ...]
    region: str
    since: datetime | None
    """When the deployment last changed it."""


def place_of(resource: Mapping[str, Any]) -> Place | None:
    """Returns None if the resource is not in AWS or not in the state."""
    from clickhouse_byoc.contract.timestamps import parse_optional_timestamp

    type_, id_ = str(resource.get("type", "")), resource.get("id")
    if not type_.startswith("aws:") or not id_:
        return None
    outputs = resource.get("outputs") or {}
    candidates = (id_, outputs.get("name"), outputs.get("arn"), outputs.get("bucket"))
    names = tuple(dict.fromkeys(each for each in candidates if isinstance(each, str) and each))
    region = outputs.get("region") or region_of(outputs.get("arn"))
    return Place(
        names=names,
        region=GLOBAL_REGION if type_.startswith(GLOBAL_TYPES) else str(region or ""),
        since=parse_optional_timestamp(resource.get("modified")),
    )


def region_of(arn: Any) -> str | None:
    parts = arn.split(":") if isinstance(arn, str) else []
    return parts[3] if len(parts) > 3 and parts[3] else None


class Trail:
    """Looks up each resource once, since CloudTrail allows two requests per second."""

    def __init__(self, client_in: ClientIn) -> None:
        self._client_in = client_in
        self._refused = ""

    def who_changed(self, resource: Mapping[str, Any]) -> Who:
        return self.who(place_of(resource))

    def who(self, place: Place | None) -> Who:
        from botocore.exceptions import BotoCoreError, ClientError

        if place is None:
            return Who(why="not an AWS resource, so CloudTrail does not record it")
        if self._refused:
            return Who(why=self._refused)
        try:
            for name in place.names:
                found = last_change(self._events(name, place), place)
                if found:
                    return found
        except ClientError as error:
            code = error.response["Error"]["Code"]
            self._refused = f"cloudtrail:LookupEvents was refused: {code}"
            return Who(why=self._refused)
        except BotoCoreError as error:
            self._refused = " ".join(str(error).split())
            return Who(why=self._refused)
        return Who(why="no event in CloudTrail's last 90 days")

    def _events(self, name: str, place: Place) -> Iterator[Event]:
        client = self._client_in(place.region)
        asked: dict[str, Any] = {
            "LookupAttributes": [{"AttributeKey": "ResourceName", "AttributeValue": name}]
        }
        if place.since:
            asked["StartTime"] = place.since
        for _ in range(MAX_PAGES):
            answer = client.lookup_events(**asked)
            yield from answer.get("Events") or ()
            if not answer.get("NextToken"):
                return
            asked["NextToken"] = answer["NextToken"]


def last_change(events: Iterable[Event], place: Place) -> Who | None:
    """The most recent successful change since the deployment's own last change."""
    writing = [
        event
        for event in events
        if event.get("ReadOnly") != "true"
        and not detail_of(event).get("errorCode")
        and (place.since is None or event["EventTime"] > place.since)
    ]
    if not writing:
        return None
    newest = max(writing, key=lambda event: event["EventTime"])
    detail = detail_of(newest)
    return Who(
        name=actor(newest, detail),
        at=newest["EventTime"],
        deed=str(newest.get("EventName", "")),
        source=str(detail.get("sourceIPAddress", "")),
    )


def detail_of(event: Event) -> Mapping[str, Any]:
    try:
        detail = json.loads(event.get("CloudTrailEvent") or "{}")
    except ValueError:
        return {}
    return detail if isinstance(detail, Mapping) else {}


def actor(event: Event, detail: Mapping[str, Any]) -> str:
    """The ARN, which includes role and session; for an AWS service, its name."""
    identity = detail.get("userIdentity") or {}
    name = identity.get("arn") or identity.get("invokedBy") or event.get("Username")
    return str(name or "a user not named by CloudTrail")


def trails_in(environment: Environment) -> ClientIn:
    """Returns a client factory that uses an environment's credentials, settings and region."""
    retries = {"mode": "adaptive", "max_attempts": 6}
    client = clients(None, environment, retries=retries)
    return lambda region: client(f"cloudtrail@{region}")
