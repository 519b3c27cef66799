"""The part of a Warehouse's status from which the time of new replicas is estimated."""

from clickhouse_byoc.contract.schemas.parts import Schema, integer, moment, named_list, record, text


def transfer(description: str) -> Schema:
    return record(
        description,
        {
            "bytes": integer("Size of the data at that time.", format="int64"),
            "parts": integer("Number of parts at that time."),
            "seconds": integer("Time from getting a node until it served."),
            "endedAt": moment("Time at which it began to serve."),
        },
        required=["bytes", "parts", "seconds", "endedAt"],
    )


DATA_STATUS = record(
    "Size of the data, and how fast new replicas got it.",
    {
        "bytes": integer("Size of the replicated tables, to within 10 %.", format="int64"),
        "parts": integer("Number of their active parts, to within 25 %."),
        "lastCopy": transfer("The last replica that copied 10 GiB or more."),
        "lastSeed": transfer("The last replica that got 500 parts or more without copying."),
        "timedUntil": moment("Replicas that began to serve by then have been looked at."),
        "seeding": named_list(
            "Whether new replicas can be seeded, for each image that services use.",
            record(
                "One image.",
                {
                    "image": text("Image of the new replicas."),
                    "obstacle": text("Why they would copy, even with seeding on."),
                },
                required=["image"],
            ),
            key="image",
            longest=100,
        ),
    },
    required=["bytes", "parts"],
)
