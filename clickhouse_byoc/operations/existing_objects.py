"""Reads an object that a user has named."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import NotFoundError
from clickhouse_byoc.operations.cluster import Cluster, Kind

MAX_LISTED_NAMES = 30


class UnknownObjectError(NotFoundError):
    """Its remedy names the other objects, which not every caller may see."""


def existing_object(cluster: Cluster, kind: Kind, name: str, namespace: str) -> Document:
    """Raises NotFoundError with the names of the existing objects."""
    found = cluster.find(kind, name, namespace)
    if found is None:
        existing = cluster.list(kind, namespace)
        shown = {each["metadata"]["name"]: name_of(each) for each in existing}
        raise UnknownObjectError(
            f"There is no {kind.name.lower()} {name!r} in namespace {namespace}.",
            suggest_names(name, list(shown), shown),
        )
    return found


def suggest_names(typed: str, names: Sequence[str], shown: Mapping[str, str] | None = None) -> str:
    """Returns a remedy with the most similar name, and the first of all names."""
    from difflib import get_close_matches

    listed = [(shown or {}).get(name, name) for name in sorted(names)[:MAX_LISTED_NAMES]]
    more = f" and {len(names) - len(listed)} more" if len(names) > len(listed) else ""
    guess = "".join(f"Did you mean {name}? " for name in get_close_matches(typed, names, 1))
    return f"{guess}Existing ones: {', '.join(listed) or 'none'}{more}."


def name_of(document: Document) -> str:
    """The name, with the display name if it has one."""
    from clickhouse_byoc.contract.outline import display_name_of  # slow to import

    name, given = str(document["metadata"]["name"]), display_name_of(document)
    return f"{name} ({given})" if given not in ("", name) else name
