"""The schema of `serverConfig`, which Warehouse and Service share."""

from clickhouse_byoc.contract.schemas.backup import OBJECT_PATTERN
from clickhouse_byoc.contract.schemas.parts import Schema, record, text
from clickhouse_byoc.contract.server_config import FILES_FOLDER, MAX_ENTRIES, Group

DESCRIPTIONS = {
    Group.SETTINGS: "Server settings by their path in config.xml, such as kafka.security_protocol.",
    Group.SECRET_SETTINGS: "Server settings whose values are in filesSecret, each with its key"
    " there.",
    Group.MERGE_TREE: "Defaults for the settings of MergeTree tables.",
    Group.MACROS: "Macros for table definitions.",
}
FILES_SECRET = f"Secret in the same namespace whose keys become files in {FILES_FOLDER}."


def mapping(description: str) -> Schema:
    return {
        "type": "object",
        "description": description,
        "maxProperties": MAX_ENTRIES,
        "additionalProperties": {"x-kubernetes-int-or-string": True},
    }


SERVER_CONFIG = record(
    "Your own server configuration. That of a service is added to that of its warehouse. After a"
    " change, new replicas replace the existing ones.",
    {
        **{group.value: mapping(description) for group, description in DESCRIPTIONS.items()},
        "filesSecret": text(FILES_SECRET, minLength=1, maxLength=253, pattern=OBJECT_PATTERN),
        "revision": text(
            "Any new value makes the controller read the Secret at once, instead of within two"
            " minutes.",
            maxLength=64,
        ),
    },
)
