"""The results of the policy packs for a plan."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.infra.state_layers import Resource, resource_of
from clickhouse_byoc.operations.deployments.events import ANSI
from clickhouse_byoc.operations.redaction import redact
from clickhouse_byoc.policies.settings import PACK_NAME

if TYPE_CHECKING:
    from pulumi.automation.events import EngineEvent

NOT_RUN = "can't run policy"
PREVIEW_PREFIX = "during preview: "
REMEDY = "Remedy: "


class Level(StrEnum):
    """The levels of a result, most severe first."""

    MANDATORY = "mandatory"
    ADVISORY = "advisory"
    UNKNOWN = "not known yet"
    """The rule needs a value that is missing in a preview, so the update checks it."""


@dataclass(frozen=True, kw_only=True)
class PolicyResult:
    rule: str
    level: Level
    message: str
    remedy: str = ""
    resource: Resource | None = None

    @property
    def order(self) -> tuple[int, str, str]:
        where = self.resource.urn if self.resource else ""
        return list(Level).index(self.level), self.rule, where


@dataclass(frozen=True, kw_only=True)
class RuleFacts:
    name: str
    severity: str = ""
    summary: str = ""
    remedy: str = ""
    level: str = Level.MANDATORY.value
    frameworks: tuple[str, ...] = ()


def result_of(event: EngineEvent) -> PolicyResult | None:
    policy = event.policy_event
    if not policy:
        return None
    message = redact(ANSI.sub("", policy.message), os.environ).strip()
    text, _, remedy = message.rpartition(REMEDY) if REMEDY in message else (message, "", "")
    if NOT_RUN in text:  # keep only the reason, as rule and resource are shown separately
        text = text.rpartition(PREVIEW_PREFIX)[2]
    level = Level.MANDATORY if policy.enforcement_level == "mandatory" else Level.ADVISORY
    if NOT_RUN in message and level is Level.ADVISORY:
        level = Level.UNKNOWN
    if policy.policy_pack_name != PACK_NAME:  # its rules can read secrets, and may quote them
        text, remedy = "The log of the job has the message of this rule.", ""
    return PolicyResult(
        rule=policy.policy_name,
        level=level,
        message=" ".join(text.split()),
        remedy=" ".join(remedy.split()),
        resource=resource_of(policy.resource_urn) if policy.resource_urn else None,
    )


def rule_facts(row: Mapping[str, Any]) -> RuleFacts:
    return RuleFacts(
        name=row["name"],
        severity=str(row["severity"]),
        summary=row["summary"],
        remedy=row["remedy"],
        level=str(row["level"]),
        frameworks=tuple(row["frameworks"]),
    )


def known_rules(
    rows: Iterable[Mapping[str, Any]], results: Iterable[PolicyResult]
) -> list[RuleFacts]:
    """Returns all rules that ran. Rules of other packs are known only from their results."""
    found = {row["name"]: rule_facts(row) for row in rows if str(row["level"]) != "disabled"}
    for result in results:
        found.setdefault(result.rule, RuleFacts(name=result.rule, level=result.level.value))
    return [found[name] for name in sorted(found)]
