"""The part of a Warehouse's status that the collector of unreferenced objects writes."""

from clickhouse_byoc.contract.schemas.parts import Schema, integer, moment, record, switch, text


def texts(description: str) -> Schema:
    return {"type": "array", "description": description, "items": {"type": "string"}}


REPORT = record(
    "Figures of the last complete pass.",
    {
        "measuredAt": moment("Start time of that pass."),
        "dataBytes": integer("One copy of the data: the most that a single volume refers to."),
        "storedBytes": integer("Bytes in the data bucket, without deleted objects that it keeps."),
        "storedObjects": integer("Number of objects in the data bucket."),
        "sharedBytes": integer("Bytes that more than one volume refers to."),
        "restingBytes": integer("Bytes that only sleeping, stopped or retained volumes refer to."),
        "restingSince": moment("Time since which one of those volumes has rested, at least."),
        "garbageBytes": integer("Bytes that no volume refers to."),
        "garbageObjects": integer("Number of objects that no volume refers to."),
        "missingObjects": integer("Number of referenced objects that two passes did not find."),
        "unconfirmedObjects": integer("Number of those that only this pass did not find."),
        "missingExamples": texts("Keys of some missing objects."),
        "keptBecause": text("Why nothing is deleted, although the spec allows it."),
    },
    required=["measuredAt"],
)

COLLECTOR_STATUS = record(
    "Objects in the data bucket, and the passes that examine them.",
    {
        "report": REPORT,
        "lastSweep": record(
            "The last pass that deleted objects.",
            {
                "name": text("Name of its record, with which it can be undone."),
                "objects": integer("Number of deleted objects."),
                "bytes": integer("Their size."),
            },
            required=["name", "objects", "bytes"],
        ),
        "pass": record(
            "The running pass.",
            {
                "startedAt": moment("Start time."),
                "volumes": texts("UIDs of the claims. The pass starts again if they change."),
                "request": text("Value of the annotation when it started."),
                "lists": texts("The lists to compare, once every volume has one."),
            },
            required=["startedAt", "volumes"],
        ),
        "nextPassAt": moment("Time of the next pass."),
        "early": switch("Whether it comes early, after a failure or to confirm missing objects."),
        "request": text("The last value of the annotation that a pass has answered."),
        "problem": text("Why the last pass failed, or what the next one waits for."),
        "lists": texts("The newest list of each volume."),
    },
)
