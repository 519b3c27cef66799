"""What ClickHouse calls its counters of requests to each type of object storage."""

import re

from clickhouse_byoc.contract.server_cloud import StorageType

REQUESTS = [f"{verb}Requests{kind}" for verb in ("Read", "Write") for kind in ("Count", "Errors")]
EVENTS: dict[StorageType, dict[str, str]] = {
    StorageType.S3: {},
    StorageType.BLOB: {
        **{f"S3{name}": f"Azure{name}" for name in REQUESTS},
        "S3WriteRequestsThrottling": "AzureWriteRequestsThrottling",
        "S3ReadMicroseconds": "AzureReadMicroseconds",
        "ReadBufferFromS3Bytes": "ReadBufferFromAzureBytes",
        # No event counts the bytes that go to Blob Storage. This one omits those of merges.
        "WriteBufferFromS3Bytes": "MergeTreeDataWriterCompressedBytes",
    },
}
"""Keys are the counters' names for S3, in which alerts and panels are written."""
EVENT = re.compile(r"(?<=ClickHouseProfileEvents_)\w+")


def translate_events(expression: str, storage: StorageType) -> str:
    return EVENT.sub(lambda found: EVENTS[storage].get(found[0], found[0]), expression)
