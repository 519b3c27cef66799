"""Defaults and limits of services, warehouses and backups.

The schemas, the stack file, the CLI, the API and the console all take them from here. Defaults that
are one of a set of words are defined with their field.
"""

UNIT_GIB = 4
"""Memory for each CPU of a replica, and the step between two sizes."""
MIN_MEMORY_GIB, MAX_MEMORY_GIB = 8, 356
MIN_PRIMARY_REPLICAS, MAX_REPLICAS = 2, 20

INSERT_QUORUM = 2
"""The quorum is a number, because `auto` is the majority of all replicas, even sleeping ones."""
DEFAULT_REPLICAS = INSERT_QUORUM + 1
"""With this many, inserts go on while one replica is down."""
CLI_REPLICAS = {"primary": DEFAULT_REPLICAS, "secondary": 1}
DEFAULT_IDLING = False
"""This default applies to the schema, the stack file and the CLI."""
API_IDLING = True
"""This default applies to the API and the console, as in ClickHouse Cloud."""

MIN_IDLE_MINUTES, DEFAULT_IDLE_MINUTES, MAX_IDLE_MINUTES = 5, 15, 10080
MAX_DISPLAY_NAME_LENGTH = 50
MAX_RULE_NAME_LENGTH = 40
MAX_ENDPOINT_ID_LENGTH = 256
MAX_DESCRIPTION_LENGTH = 200

KEEPER_MEMBERS = (1, 3, 5)
DEFAULT_KEEPER_MEMBERS = 3
DEFAULT_KEEPER_MEMORY_GIB = 2
DEFAULT_KEEPER_VOLUME_GIB = 10
DEFAULT_VOLUME_GIB = 100

NEW_SYSTEM_TABLES = "granted"
"""The stack file, the CLI and the API write this value into a new warehouse."""

PERIOD_HOURS = (1, 2, 4, 6, 8, 12, 16, 20, 24, 36, 48)
PERIOD_HOURS_WITH_START = (24, 48)
"""A start time means every day, or every other day."""
RETENTION_HOURS = tuple(range(24, 1080 + 1, 24))
DEFAULT_PERIOD_HOURS = 1
DEFAULT_RETENTION_HOURS = 7 * 24
"""The API server stores both in each new Warehouse, so existing ones keep earlier defaults."""

MAX_OLD_PASSWORD_MINUTES = 7 * 24 * 60
"""How long a password can stay valid after it was changed."""

ZONES = 3
"""A service with more replicas than this cannot count on a zone for each."""
MAX_SPARE_IDENTITIES = 500
