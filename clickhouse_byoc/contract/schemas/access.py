"""The schemas of AccessRequest and AccessPolicy: time-limited access to a deployment."""

from clickhouse_byoc.contract.access_scopes import Scope
from clickhouse_byoc.contract.names import MAX_SERVICE_NAME_LENGTH
from clickhouse_byoc.contract.schemas.parts import (
    Schema,
    choice,
    immutable_rule,
    integer,
    moment,
    record,
    rule,
    switch,
    text,
)

PHASES = ("Pending", "Approved", "Denied", "Active", "Ended", "Expired")
MODES = ("always", "never", "window")
SHORTEST_S, LONGEST_S = 900, 172_800
"""Kubernetes issues no token for less than 10 minutes, and acting on an approval takes time."""
MAX_NAME_LENGTH = 50
MAX_LOG_ENTRIES = 50
POLICY_NAME = "deployment"
"""The only AccessPolicy that takes effect."""

USER = {"minLength": 1, "maxLength": 512}


def set_once(field: str) -> Schema:
    return rule(
        f"!has(oldSelf.{field}) || (has(self.{field}) && self.{field} == oldSelf.{field})",
        f"{field} cannot be changed once it is set",
    )


DECISION = record(
    "Approval or refusal. Only somebody else than the requester can decide.",
    {
        "verdict": choice("Whether access is granted.", ["Approved", "Denied"]),
        "by": text("Kubernetes user who decides; the API server compares it.", **USER),
        "at": moment("Time of the decision, from which the duration counts."),
        "reason": text("Reason, for the log.", maxLength=1000),
    },
    required=["verdict", "by", "at"],
)

END = record(
    "Ends the access, or withdraws the request, at once.",
    {
        "by": text("Kubernetes user who ends it; the API server compares it.", **USER),
        "reason": text("Reason, for the log.", maxLength=1000),
    },
    required=["by"],
)

SPEC = record(
    "Who asks for which access.",
    {
        "requester": text(
            "Kubernetes user who asks; the API server compares it.",
            **{"x-kubernetes-validations": [immutable_rule("requester")]},
            **USER,
        ),
        "service": text(
            "Service to examine. If absent, the access is to the infrastructure.",
            minLength=1,
            maxLength=MAX_SERVICE_NAME_LENGTH,
        ),
        "scopes": {
            "type": "array",
            "description": "What the access includes.",
            "items": {"type": "string", "enum": [scope.value for scope in Scope]},
            "minItems": 1,
            "maxItems": len(Scope),
            "x-kubernetes-list-type": "set",
            "x-kubernetes-validations": [immutable_rule("scopes")],
        },
        "reason": text(
            "Why access is needed.",
            minLength=1,
            maxLength=1000,
            **{"x-kubernetes-validations": [immutable_rule("reason")]},
        ),
        "durationSeconds": integer(
            "How long the access lasts after its approval.",
            minimum=SHORTEST_S,
            maximum=LONGEST_S,
            default=3600,
            **{"x-kubernetes-validations": [immutable_rule("durationSeconds")]},
        ),
        "decision": DECISION,
        "end": END,
    },
    required=["requester", "scopes", "reason"],
    rules=[
        rule(
            "!has(self.decision) || self.decision.by != self.requester",
            "nobody can decide on their own request",
        ),
        rule(
            f"has(self.service) || !('{Scope.SYSTEM_TABLES}' in self.scopes)",
            f"scope {Scope.SYSTEM_TABLES} needs a service",
        ),
        rule(
            "has(self.service) == has(oldSelf.service)"
            " && (!has(self.service) || self.service == oldSelf.service)",
            "service is fixed at creation",
        ),
        set_once("decision"),
        set_once("end"),
    ],
)

STATUS = record(
    "Observed state of the access.",
    {
        "phase": choice("Current phase.", PHASES),
        "reason": text("Reason for the phase, in one word.", maxLength=128),
        "message": text("Human-readable details.", maxLength=2048),
        "decidedBy": text("Who approved or denied the request."),
        "decidedAt": moment("Time of the decision."),
        "inAdvance": switch("Whether the AccessPolicy approved the request."),
        "expiresAt": moment("Time at which the access ends by itself."),
        "credentialsUntil": moment("Time until which the current Kubernetes token is valid."),
        "endedAt": moment("Time at which the access ended."),
        "log": {
            "type": "array",
            "description": "What happened, oldest first.",
            "items": record(
                "One event.",
                {
                    "at": moment("Time of the event."),
                    "by": text("Who did it."),
                    "what": text("What was done.", maxLength=2048),
                },
                required=["at", "by", "what"],
            ),
            "maxItems": MAX_LOG_ENTRIES,
        },
    },
)

REQUEST: Schema = record(
    "A request for time-limited access to a service or to the infrastructure.",
    {
        "apiVersion": {"type": "string"},
        "kind": {"type": "string"},
        "metadata": {"type": "object"},
        "spec": SPEC,
        "status": STATUS,
    },
    required=["spec"],
    rules=[
        rule(
            f"self.metadata.name.size() <= {MAX_NAME_LENGTH}"
            " && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",
            f"the name must have 1 to {MAX_NAME_LENGTH} lowercase letters, digits and hyphens",
        )
    ],
)

POLICY: Schema = record(
    "Access that is approved in advance. Only the object with the name deployment counts; without"
    " it, every request needs a decision.",
    {
        "apiVersion": {"type": "string"},
        "kind": {"type": "string"},
        "metadata": {"type": "object"},
        "spec": record(
            "When requests are approved without a person's decision.",
            {
                "mode": choice(
                    "At any time, never, or in one window. Access that was approved in advance ends"
                    " as soon as the mode no longer allows it.",
                    MODES,
                ),
                "start": moment("Start of the window."),
                "durationSeconds": integer("Length of the window.", minimum=1, maximum=LONGEST_S),
                "setBy": text("Kubernetes user who set it; the API server compares it.", **USER),
            },
            required=["mode", "setBy"],
            rules=[
                rule(
                    "(self.mode == 'window') == has(self.start)"
                    " && (self.mode == 'window') == has(self.durationSeconds)",
                    "mode window needs start and durationSeconds, and the other modes have neither",
                )
            ],
        ),
    },
    required=["spec"],
    rules=[
        rule(f"self.metadata.name == '{POLICY_NAME}'", f"the name must be {POLICY_NAME}"),
    ],
)
