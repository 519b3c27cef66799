"""The form "Who may connect": anywhere, listed addresses, or nobody.

In the API an empty list allows nobody, so a form never means that by leaving a field empty.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from clickhouse_byoc.operations.services.allowlist import ANYWHERE
from clickhouse_byoc.server.console.forms import Form, access_list, difference, one_line
from clickhouse_byoc.server.console.public_api import RefusedError

Entries = Sequence[Mapping[str, str]]


def allowlist_fields(entries: Entries) -> Form:
    """The values with which the form shows this `ipAccessList`."""
    if not entries:
        return {"allow": "nobody", "addresses": ""}
    if [each["source"] for each in entries] == [ANYWHERE]:
        return {"allow": "anywhere", "addresses": ""}
    lines = (one_line(f"{each['source']} {each.get('description', '')}") for each in entries)
    return {"allow": "listed", "addresses": "\n".join(lines)}


def chosen_allowlist(form: Form) -> list[dict[str, str]]:
    """The `ipAccessList` that the form asks for."""
    match form.get("allow"):
        case "anywhere":
            return [{"source": ANYWHERE, "description": ""}]
        case "nobody":
            return []
        case "listed":
            if entries := access_list(form.get("addresses", "")):
                return entries
            raise RefusedError(
                400, "addresses: Enter at least one address, or choose Anywhere or Nobody."
            )
    raise RefusedError(400, "allow: Choose who may connect.")


def allowlist_change(entries: Entries, form: Form) -> dict[str, Any] | None:
    """Returns None if the form is unchanged. Entries that the person did not edit are not sent."""
    change = difference(chosen_allowlist(allowlist_fields(entries)), chosen_allowlist(form))
    return change if any(change.values()) else None
