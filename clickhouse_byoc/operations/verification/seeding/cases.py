"""Tables in every state that a seed must carry over, and what happens to them meanwhile."""

# ruff: noqa: S608 - statements consist of constants

from dataclasses import dataclass

DATABASE = "seeding"
"""The tables are in a database that is created as users create theirs."""
COLUMNS = "(n UInt64, v UInt64)"
PLAIN = f"CREATE TABLE {{t}} {COLUMNS} PARTITION BY n % 2 ORDER BY n"
FILL = "INSERT INTO {t} (n, v) SELECT number, 10 FROM numbers(100)"
RENAME = "ALTER TABLE {t} RENAME COLUMN v TO w"
LAST_ALTER = "ALTER TABLE {t} ADD COLUMN IF NOT EXISTS last UInt8 DEFAULT 1"
STOP, RESUME = "SYSTEM STOP MERGES {t}", "SYSTEM START MERGES {t}"
DICTIONARY, VIEW, EARLIER = "names", "view", "earlier"
"""What cases create besides their own table."""
UNMERGED = f"{PLAIN} SETTINGS max_bytes_to_merge_at_max_space_in_pool = 1"
SHORT_LIVED = (
    f"{PLAIN} SETTINGS old_parts_lifetime = 1, cleanup_delay_period = 1,"
    " max_cleanup_delay_period = 1, cleanup_delay_period_random_add = 0"
)
"""Replaced parts are removed within seconds."""
PATCHED = (
    f"CREATE TABLE {{t}} {COLUMNS} ORDER BY n SETTINGS enable_block_number_column = 1,"
    " enable_block_offset_column = 1, apply_patches_on_merge = 0"
)


@dataclass(frozen=True, kw_only=True)
class Case:
    """Statements on the source. `{t}` is the name of the case."""

    before: tuple[str, ...] = (PLAIN, FILL)
    after_packing: tuple[str, ...] = ()
    after_unpacking: tuple[str, ...] = ()
    after_start: tuple[str, ...] = ()
    shared: bool = True
    """The new replica ends up with objects of the source."""


CASES = {
    "plain": Case(),
    "odd name-ü": Case(),
    "empty": Case(before=(PLAIN,), shared=False),
    "wide": Case(
        before=(
            "CREATE TABLE {t} (n UInt64, v Nullable(UInt64), none Array(String), j JSON,"
            " state AggregateFunction(sum, UInt64)) ORDER BY n"
            " SETTINGS min_bytes_for_wide_part = 0",
            FILL,
        )
    ),
    "projected": Case(
        before=(
            "CREATE TABLE {t} (n UInt64, v UInt64, PROJECTION p (SELECT v, count() GROUP BY v))"
            " ORDER BY n",
            FILL,
        )
    ),
    "looked_up": Case(
        before=(
            f"CREATE DICTIONARY {DATABASE}.{DICTIONARY} {COLUMNS} PRIMARY KEY n SOURCE(NULL())"
            " LAYOUT(FLAT()) LIFETIME(0)",
            "CREATE TABLE {t} (n UInt64, v UInt64"
            f" DEFAULT dictGet('{DATABASE}.{DICTIONARY}', 'v', n)) ORDER BY n",
            FILL,
        )
    ),
    "viewed": Case(
        before=(
            PLAIN,
            f"CREATE MATERIALIZED VIEW {DATABASE}.{VIEW} ENGINE = ReplicatedMergeTree ORDER BY n"
            " AS SELECT n FROM {t}",
            FILL,
        )
    ),
    "rename_finished": Case(before=(PLAIN, FILL, RENAME)),
    "commented": Case(before=(PLAIN, FILL, RENAME, "ALTER TABLE {t} COMMENT COLUMN n 'key'")),
    "rename_pending": Case(
        before=(PLAIN, FILL, STOP, f"{RENAME} SETTINGS alter_sync = 0"),
        after_start=(RESUME,),
        shared=False,
    ),
    "rename_late": Case(after_packing=(RENAME,), shared=False),
    "rename_later": Case(after_unpacking=(RENAME,), shared=False),
    "column_added": Case(after_unpacking=("ALTER TABLE {t} ADD COLUMN z UInt8 DEFAULT 3",)),
    "partition_dropped": Case(after_packing=("ALTER TABLE {t} DROP PARTITION 0",)),
    "partition_dropped_later": Case(after_unpacking=("ALTER TABLE {t} DROP PARTITION 0",)),
    "mutated": Case(
        after_packing=("ALTER TABLE {t} UPDATE v = 7 WHERE n < 9 SETTINGS mutations_sync = 1",),
        shared=False,
    ),
    "merged": Case(
        before=(PLAIN, FILL, f"{FILL} WHERE number > 5"),
        after_packing=("OPTIMIZE TABLE {t} FINAL",),
        shared=False,
    ),
    "inserted": Case(before=(UNMERGED, FILL), after_packing=(f"{FILL} WHERE number > 5",)),
    "patched": Case(before=(PATCHED, FILL, "UPDATE {t} SET v = 7 WHERE n = 1")),
    "patched_and_merged": Case(
        before=(
            *(PATCHED, FILL, f"{FILL} WHERE number > 5"),
            *("UPDATE {t} SET v = 7 WHERE n = 1", "OPTIMIZE TABLE {t} FINAL"),
        )
    ),
    "created": Case(before=(), after_packing=(PLAIN, FILL), shared=False),
    "moved": Case(
        before=tuple(each.replace("{t}", f"{DATABASE}.{EARLIER}") for each in (PLAIN, FILL)),
        after_unpacking=(f"RENAME TABLE {DATABASE}.{EARLIER} TO {{t}}",),
    ),
    "recreated": Case(after_packing=("DROP TABLE {t} SYNC", PLAIN, FILL), shared=False),
    "recreated_later": Case(after_unpacking=("DROP TABLE {t} SYNC", PLAIN, FILL), shared=False),
}

EVENTS = {
    # The other replica is held back meanwhile, so it cannot confirm the insert.
    "merge": (
        "INSERT INTO {t} SETTINGS insert_quorum = 0 VALUES (1000, 1)",
        "OPTIMIZE TABLE {t} FINAL",
    ),
    "mutation": ("ALTER TABLE {t} UPDATE v = 7 WHERE n < 9",),
    "delete": ("DELETE FROM {t} WHERE n < 9",),
    "type": ("ALTER TABLE {t} MODIFY COLUMN v String",),
    "ttl": ("ALTER TABLE {t} MODIFY TTL toDate(1) + toIntervalDay(if(n < 50, 0, 60000))",),
    "drop_partition": ("ALTER TABLE {t} DROP PARTITION 0",),
    "reattach": ("ALTER TABLE {t} DETACH PARTITION 0", "ALTER TABLE {t} ATTACH PARTITION 0"),
    "truncate": ("TRUNCATE TABLE {t}",),
}
"""What happens to shared parts later, each in a table of its own."""
