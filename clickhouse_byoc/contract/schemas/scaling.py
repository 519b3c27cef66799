"""The sizing sections of Service: memory bounds, autoscaling and schedule."""

from typing import Any

from clickhouse_byoc.contract.limits import (
    MAX_MEMORY_GIB,
    MAX_REPLICAS,
    MAX_RULE_NAME_LENGTH,
    MIN_MEMORY_GIB,
    MIN_PRIMARY_REPLICAS,
    UNIT_GIB,
)
from clickhouse_byoc.contract.scaling import (
    DAYS,
    MAX_SCHEDULE_RULES,
    Autoscaling,
    Mode,
    Policy,
    ScheduleRule,
)
from clickhouse_byoc.contract.schemas.parts import (
    Schema,
    choice,
    integer,
    moment,
    named_list,
    record,
    rule,
    text,
    values_of,
)

CLOCK = "^([01][0-9]|2[0-3]):[0-5][0-9]$"


def replica_memory(description: str, **more: Any) -> Schema:
    return integer(
        description, minimum=MIN_MEMORY_GIB, maximum=MAX_MEMORY_GIB, multipleOf=UNIT_GIB, **more
    )


# New bounds may exclude the current size, which someone else chose; it is adjusted at once.
GIB_WITHIN_BOUNDS = rule(
    "!has(self.gib) || (self.minGib <= self.gib && self.gib <= self.maxGib)"
    " || (oldSelf.hasValue() && has(oldSelf.value().gib) && oldSelf.value().gib == self.gib)",
    "memory.gib must be between memory.minGib and memory.maxGib",
) | {"optionalOldSelf": True}

MEMORY = record(
    "Memory of one replica in GiB. Each replica has 1 CPU for every 4 GiB.",
    {
        "minGib": replica_memory("Lower bound for scaling."),
        "maxGib": replica_memory("Upper bound for scaling."),
        "gib": replica_memory("Current target; defaults to the lower bound."),
    },
    required=["minGib", "maxGib"],
    rules=[
        rule("self.minGib <= self.maxGib", "memory.minGib must not exceed memory.maxGib"),
        GIB_WITHIN_BOUNDS,
    ],
)

HORIZONTAL = record(
    "Scale by the number of replicas of a fixed size, instead of by the size of each replica.",
    {
        "minReplicas": integer("Lower bound.", minimum=1, maximum=MAX_REPLICAS),
        "maxReplicas": integer("Upper bound.", minimum=1, maximum=MAX_REPLICAS),
    },
    required=["minReplicas", "maxReplicas"],
    rules=[
        rule(
            "self.minReplicas <= self.maxReplicas",
            "scaling.horizontal.minReplicas must not exceed maxReplicas",
        )
    ],
)

SCALING = record(
    "Autoscaling within the bounds.",
    {
        "mode": choice(
            "Turn autoscaling off, only recommend a size, or apply it.",
            values_of(Mode),
            default=Autoscaling.mode.value,
        ),
        "policy": choice("Sizing policy.", values_of(Policy), default=Autoscaling.policy.value),
        "horizontal": HORIZONTAL,
    },
    default={},
)

HORIZONTAL_RULES = (
    rule(
        "!has(self.scaling) || !has(self.scaling.horizontal)"
        " || self.memory.minGib == self.memory.maxGib",
        "scaling.horizontal requires a fixed replica size: set memory.minGib and memory.maxGib"
        " to the same value",
    ),
    rule(
        "!has(self.scaling) || !has(self.scaling.horizontal) || self.role != 'primary'"
        f" || self.scaling.horizontal.minReplicas >= {MIN_PRIMARY_REPLICAS}",
        f"the primary of a warehouse needs at least {MIN_PRIMARY_REPLICAS} replicas: raise"
        " scaling.horizontal.minReplicas",
    ),
)

SCHEDULE = named_list(
    "Target sizes at fixed times.",
    record(
        "One rule.",
        {
            "name": text("Name of the rule.", minLength=1, maxLength=MAX_RULE_NAME_LENGTH),
            "at": text("Start time, as HH:MM.", pattern=CLOCK),
            "until": text(
                "End time, as HH:MM; on the next day if it is not after `at`. Without an end"
                " time, the new size is kept for at least 3 hours.",
                pattern=CLOCK,
            ),
            "timeZone": text("IANA time zone.", maxLength=64, default=ScheduleRule.zone),
            "days": {
                "type": "array",
                "description": "Days of the week; defaults to every day.",
                "items": choice("Day of the week.", list(DAYS)),
                "maxItems": 7,
                "x-kubernetes-list-type": "set",
            },
            "replicas": integer("Target number of replicas.", minimum=1, maximum=MAX_REPLICAS),
            "memoryGib": replica_memory("Target memory of one replica."),
        },
        required=["name", "at"],
        rules=[
            rule(
                "has(self.replicas) || has(self.memoryGib)",
                "a schedule rule must set replicas, memoryGib or both",
            )
        ],
    ),
    key="name",
    longest=MAX_SCHEDULE_RULES,
)

FIGURES = record(
    "Measurements behind the decision.",
    {
        "cpuPeakMillicores": integer("Peak CPU use of one replica in the window."),
        "memoryPeakMib": integer("Peak memory use of one replica in the window."),
        "queryPeakMib": integer("Peak memory use of the queries on one replica in the window."),
        "outOfMemoryMib": integer("Memory use at the worst out-of-memory failure in the window."),
        "samples": integer("Minutes in the window for which there is data."),
        "expectedSamples": integer("Minutes in the window during which the service ran."),
        "windowMinutes": integer("Length of the window in minutes."),
        "cpuUnits": integer("Units required for CPU."),
        "memoryUnits": integer("Units required for memory."),
        "driver": text("What determined the size."),
        "utilisationPercent": integer(
            "Utilisation of the busiest replica, with horizontal scaling."
        ),
        "delay": record(
            "Why a change is held back.",
            {
                "changeSeconds": integer("Estimated time until new replicas serve."),
                "lastedSeconds": integer("Time for which the load or the quiet has lasted."),
                "neededSeconds": integer("Time for which it has to last."),
                "crashes": integer("Hours in which the service ran out of memory meanwhile."),
            },
        ),
    },
)


def hourly_series(description: str) -> Schema:
    return {
        "type": "array",
        "description": description,
        "items": {"type": "integer"},
        "maxItems": 30,
    }


RECOMMENDATION = record(
    "Autoscaling recommendation and its reason.",
    {
        "units": integer("Recommended size of one replica, in units of 1 CPU and 4 GiB."),
        "replicas": integer("Recommended number of replicas, with horizontal scaling."),
        "reason": text("Reason for the recommendation.", maxLength=64),
        "message": text("Human-readable details.", maxLength=512),
        "mode": choice("Whether the recommendation is applied.", values_of(Mode)),
        "advisoryUnits": integer("Size that the long window alone suggests."),
        "at": moment("Time of this update. The figures are updated every 15 minutes."),
        "figures": FIGURES,
        "hourlyCpuMillicores": hourly_series(
            "Hourly CPU peaks for the last 30 hours; -1 means no data."
        ),
        "hourlyMemoryMib": hourly_series(
            "Hourly memory peaks for the last 30 hours; -1 means no data."
        ),
    },
)

DEMAND = record(
    "For how long the size has been too small or too large, if new replicas are slow.",
    {
        "units": integer("Size of one replica for which this was counted."),
        "replicas": integer("Number of replicas for which this was counted."),
        "busySince": moment("Start of the present period in which it is too small."),
        "busySeconds": integer("Sum of the earlier periods."),
        "busyUntil": moment("End of the last of them."),
        "crashes": integer("Hours of these periods in which it ran out of memory."),
        "crashedAt": moment("Time at which the last one was counted."),
        "quietSince": moment("Time since which a smaller size would have been enough."),
    },
)

SKIPPED_RULE = record(
    "The last schedule rule that would have been over before its new replicas served.",
    {
        "name": text("Name of the rule.", maxLength=MAX_RULE_NAME_LENGTH),
        "at": moment("Time at which it was skipped."),
        "lastsSeconds": integer("Time until its end, or until the next rule."),
        "changeSeconds": integer("Estimated time until new replicas serve."),
    },
    required=["name", "at", "lastsSeconds", "changeSeconds"],
)

SCALING_STATUS = record(
    "State kept by autoscaling and the schedule.",
    {
        "seenGib": integer("Target memory at the last check."),
        "seenReplicas": integer("Target replicas at the last check."),
        "checkedAt": moment("Time up to which the schedule has been processed."),
        "schedule": text("Identifies the schedule that was processed.", maxLength=64),
        "rule": text("Schedule rule that started last.", maxLength=MAX_RULE_NAME_LENGTH),
        "ruleBegan": moment("Start time of that rule."),
        "ruleEnds": moment("End time of that rule, if it has one."),
        "replicasBefore": integer("Number of replicas to restore when the rule ends."),
        "gibBefore": integer("Memory to restore when the rule ends."),
        "floorUnits": integer("Recently requested size; autoscaling does not go below it."),
        "floorReplicas": integer(
            "Recently requested number of replicas; autoscaling does not go below it."
        ),
        "ceilingUnits": integer("Recently requested size; autoscaling does not go above it."),
        "askedBy": text("Who requested it.", maxLength=64),
        "heldUntil": moment("Time until which autoscaling respects that request."),
        "lastHorizontal": moment("Time at which autoscaling last changed the number of replicas."),
        "crashMib": integer("Memory at the worst out-of-memory kill that Kubernetes reported."),
        "crashAt": moment("Time of that kill."),
        "demand": DEMAND,
        "skippedRule": SKIPPED_RULE,
    },
)
