"""Where each kind of statement acts. The kinds are the names in `system.privileges`.

A group stands for its members, except `SYSTEM`, whose members differ too much.
"""

from __future__ import annotations

from enum import Enum, auto

from clickhouse_byoc.sql.statement import Statement


class Scope(Enum):
    SHARED = auto()
    """The statement runs once, and reads or changes what all replicas share."""
    REPLICA = auto()
    """The statement concerns the session's replica. With ON CLUSTER, it runs on all that serve."""
    SERVICE = auto()
    WRITERS = auto()
    """The statement runs on the serving replicas of all read-write services."""
    WAREHOUSE = auto()
    REFUSED = auto()


def kinds(scope: Scope, names: str, prefix: str = "") -> dict[str, Scope]:
    return {prefix + " ".join(name.split()): scope for name in names.split(",")}


RESTART = "Use `byoc service restart` or `byoc service stop`."
WAYS_OUT = {
    "SYSTEM SHUTDOWN": RESTART,
    "SYSTEM LISTEN": RESTART,
    "SYSTEM DROP REPLICA": "The controller removes replicas. Use `byoc replica discard`.",
}
SCOPES = {
    **kinds(
        Scope.SHARED,
        """SHOW, SHOW HANDLERS, SELECT, INSERT, ALTER, CREATE, DROP, UNDROP TABLE, TRUNCATE,
        OPTIMIZE, BACKUP, MOVE PARTITION BETWEEN SHARDS, ACCESS MANAGEMENT, NAMED COLLECTION ADMIN,
        SET DEFINER, TABLE ENGINE, dictGet, displaySecretsInShowAndSelect, CLUSTER, READ, WRITE,
        SOURCES, FILE, URL, REMOTE, MONGO, REDIS, MYSQL, POSTGRES, SQLITE, ODBC, JDBC, HDFS, S3,
        HIVE, AZURE, KAFKA, NATS, RABBITMQ, YTSAURUS, ARROW FLIGHT, BIGQUERY, DISK""",
    ),
    **kinds(Scope.REPLICA, "CHECK, SHOW FILESYSTEM CACHES, KILL TRANSACTION, INTROSPECTION"),
    "KILL QUERY": Scope.SERVICE,
    "ALTER NAMED COLLECTION": Scope.WAREHOUSE,  # the others read it only when they start
    **kinds(
        Scope.REPLICA,
        """FETCHES, PULLING REPLICATION LOG, REPLICATED SENDS, SENDS, REPLICATION QUEUES, CLEANUP,
        SYNC REPLICA, SYNC DATABASE REPLICA, SYNC TRANSACTION LOG, SYNC FILE CACHE, SYNC FILESYSTEM
        CACHE, RESTART REPLICA, RESTORE REPLICA, RESTORE DATABASE REPLICA, REPLICA READINESS,
        RECONNECT ZOOKEEPER, RESTART DISK, RESET DDL WORKER, WAIT BLOBS CLEANUP, WAIT LOADING PARTS,
        WAIT QUERY RUNNER, VIRTUAL PARTS UPDATE, REDUCE BLOCKING PARTS, UNLOCK SNAPSHOT, THREAD
        FUZZER, FAILPOINT, MEMORY, JEMALLOC, INSTRUMENT ADD, INSTRUMENT REMOVE, STREAMING ENGINES,
        BACKGROUND, FLUSH, RELOAD""",
        "SYSTEM ",
    ),
    **kinds(
        Scope.SERVICE,
        """DROP CACHE, PREWARM MARK CACHE, PREWARM PRIMARY INDEX CACHE, LOAD PRIMARY KEY, UNLOAD
        PRIMARY KEY, FLUSH LOGS, RELOAD ASYNCHRONOUS METRICS""",
        "SYSTEM ",
    ),
    **kinds(
        Scope.WRITERS,
        """MERGES, TTL MERGES, MOVES, VIEWS, DISTRIBUTED SENDS, FLUSH DISTRIBUTED, FLUSH ASYNC
        INSERT QUEUE, UNFREEZE""",
        "SYSTEM ",
    ),
    **kinds(
        Scope.WAREHOUSE,
        """RELOAD DICTIONARY, RELOAD EMBEDDED DICTIONARIES, RELOAD FUNCTION, RELOAD MODEL, RELOAD
        USERS, RELOAD CONFIG, DROP QUERY CACHE, DROP SCHEMA CACHE, DROP FORMAT SCHEMA CACHE, DROP
        AVRO SCHEMA CACHE, DROP DNS CACHE""",
        "SYSTEM ",
    ),
    **dict.fromkeys(WAYS_OUT, Scope.REFUSED),
}
SPELLINGS = {
    "SYSTEM KILL": "SYSTEM SHUTDOWN",
    "SYSTEM SUSPEND": "SYSTEM SHUTDOWN",
    "SYSTEM DROP DATABASE REPLICA": "SYSTEM DROP REPLICA",
    "SYSTEM VIEW": "SYSTEM VIEWS",
    "SYSTEM RELOAD FUNCTIONS": "SYSTEM RELOAD FUNCTION",
    "SYSTEM RELOAD MODELS": "SYSTEM RELOAD MODEL",
    "SYSTEM RELOAD DICTIONARIES": "SYSTEM RELOAD DICTIONARY",
    "SYSTEM UNLOAD DICTIONARIES": "SYSTEM RELOAD DICTIONARY",
    "SYSTEM UNLOAD DICTIONARY": "SYSTEM RELOAD DICTIONARY",
}
SWITCHES = ("START", "STOP", "PAUSE", "CANCEL")
MAX_WORDS = 7


def kind_of(statement: Statement) -> str:
    """Returns an empty string if the statement's first words are not a key of SCOPES."""
    words = [each.word.decode() for each in statement.without_cluster().tokens[:MAX_WORDS]]
    if words[:1] == ["SYSTEM"] and len(words) > 1:
        verb = "DROP" if words[1] == "CLEAR" else words[1]
        words[1:2] = [] if verb in SWITCHES else [verb]
    for end in range(len(words), 0, -1):
        name = " ".join(words[:end])
        if (kind := SPELLINGS.get(name, name)) in SCOPES:
            return kind
    drops_cache = words[:2] == ["SYSTEM", "DROP"] and not {"CACHE", "CACHES"}.isdisjoint(words)
    return "SYSTEM DROP CACHE" if drops_cache else ""


def scope_of(statement: Statement) -> Scope:
    """Some statements, such as SYSTEM REFRESH VIEW, have no privilege of their own and run once."""
    scope = SCOPES.get(kind_of(statement), Scope.SHARED)
    is_for_cluster = statement.without_cluster() != statement
    return Scope.WAREHOUSE if scope is Scope.REPLICA and is_for_cluster else scope
