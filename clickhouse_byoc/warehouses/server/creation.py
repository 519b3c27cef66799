"""How objects are created from definitions that a server has written: the settings and the order.

Restores, imports, the sharing of databases and the recovery of Keeper all use this.
"""

import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from clickhouse_byoc.sql.definition import Definition, plain_items
from clickhouse_byoc.sql.references import Key, references
from clickhouse_byoc.sql.statement import unquote_text

OPTIONAL_FEATURES = """
SELECT name FROM system.settings
WHERE type = 'Bool' AND value = '0' AND NOT is_obsolete AND NOT readonly AND multiMatchAny(name, [
    '^allow_(suspicious|experimental|deprecated)_', '^enable_.*_codec$',
    '^allow_(create_index|minmax_index|nonconst|custom_error|dynamic_type|introspection)_'])
FORMAT JSONEachRow
"""
"""Settings with which the user may have created an object. They differ between versions."""
LONG_STATEMENTS = {"max_query_size": 64 * 1024**2, "max_ast_elements": 5_000_000}
AS_WRITTEN = {
    "allow_materialized_view_with_bad_select": 1,
    "database_replicated_allow_only_replicated_engine": 0,
    "database_replicated_allow_replicated_engine_arguments": 2,
    "data_type_default_nullable": 0,
    "flatten_nested": 0,
}
"""With these settings, CREATE takes a definition as it is."""
TRANSIENT = re.compile(r"Code: (159|202|209|210|241|242|252|341|394|499|500|571|999|1000)\.")
"""Timeouts, overload, and failures of Keeper or a bucket. They say nothing about a definition."""
NOISE = re.compile(r"DB::Exception: |: While creating table \S+?(?=\.(?: |$))")
MIN_SECRET_LENGTH = 6
MAX_REASON_CHARS = 300


def creation_settings(features: Iterable[Mapping[str, Any]]) -> dict[str, int]:
    """`features` are the rows of OPTIONAL_FEATURES."""
    return {row["name"]: 1 for row in features} | AS_WRITTEN | LONG_STATEMENTS


def in_dependency_order(definitions: Iterable[Definition]) -> list[Definition]:
    """Each object comes after those that it refers to. In a cycle the table comes last, because a
    dictionary can be created without its source."""
    by_key = {each.key: each for each in definitions}
    needed = {key: sorted(references(each) & by_key.keys()) for key, each in by_key.items()}
    ordered: list[Definition] = []
    seen: set[Key] = set()
    for first in sorted(by_key, key=lambda key: (not by_key[key].engine.endswith("Tree"), key)):
        path = [] if first in seen else [first]
        while path:
            seen.add(path[-1])
            if following := next((key for key in needed[path[-1]] if key not in seen), None):
                path.append(following)
            else:
                ordered.append(by_key[path.pop()])
    return ordered


def create_all[Step, Failure: Exception](
    steps: Iterable[Step], create: Callable[[Step], object], refusal: type[Failure]
) -> dict[Step, Failure]:
    """Returns the steps that fail. Each fails alone, and is tried again as long as others succeed,
    because not every dependency shows in a definition."""
    waiting = list(steps)
    while True:
        failed: dict[Step, Failure] = {}
        for step in waiting:
            try:
                create(step)
            except refusal as error:
                failed[step] = error
        if len(failed) in (0, len(waiting)):
            return failed
        waiting = list(failed)


def without_secrets(error: str, each: Definition) -> str:
    """The server may quote the statement, and any string in it may be a credential."""
    strings = {item.text for item in plain_items(each.text) if item.text.startswith("'")}
    for quoted in sorted(strings, key=len, reverse=True):
        long = len(quoted) - 2 >= MIN_SECRET_LENGTH
        for form in (quoted[1:-1], unquote_text(quoted)) if long else (quoted,):
            error = error.replace(form, "[hidden]")
    return error


def describe_error(error: str) -> str:
    """Returns the server's error without its address, version and stack trace."""
    text = error.split("rejected the statement: ", 1)[-1].partition("\n")[0]
    text = text.partition(", Stack trace")[0].partition(" (version ")[0]
    return NOISE.sub("", text)[:MAX_REASON_CHARS]
