"""Definitions that a warehouse refuses, each with what to write instead."""

from __future__ import annotations

from clickhouse_byoc.sql.statement import Statement

INSTEAD_OF_ENGINE = {
    b"Join": "a MergeTree table with JOIN, or a dictionary with dictGet in place of joinGet",
    b"Set": "a MergeTree table, which also works after IN",
    b"File": "a MergeTree table, or the engine S3",
    b"EmbeddedRocksDB": "a ReplacingMergeTree table, or the engine KeeperMap",
}
KEY_WORDS = (b"ORDER", b"PRIMARY", b"PARTITION")


def why_unsupported(statement: Statement) -> str:
    """Returns an empty string for a statement that is left to the server."""
    words = {each.word for each in statement.tokens[:4]}
    clause = statement.engine()
    if not clause or b"CREATE" not in words or words & {b"TEMPORARY", b"DATABASE"}:
        return ""
    engine = statement.text_at(clause.stop - 1)
    if engine in INSTEAD_OF_ENGINE:
        return (
            f"The engine {engine.decode()} would keep its rows on one replica."
            f" Use {INSTEAD_OF_ENGINE[engine]}."
        )
    arguments = statement.tokens[clause.stop : statement.after(clause.stop)]
    has_granularity = any(each.text.isdigit() for each in arguments[1:])
    has_keys = any(each.word in KEY_WORDS for each in statement.tokens)
    if engine.endswith(b"MergeTree") and has_granularity and not has_keys:
        return (
            "The deprecated syntax MergeTree(date, key, granularity) is not supported. Write"
            " MergeTree PARTITION BY toYYYYMM(date) ORDER BY key."
        )
    return ""
