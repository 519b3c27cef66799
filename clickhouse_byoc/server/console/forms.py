"""Values of HTML forms, as people type them."""

from __future__ import annotations

import ipaddress
from typing import Annotated, Any

from fastapi import Depends, Request

from clickhouse_byoc.operations.plain_text import CONTROL_CHARACTER
from clickhouse_byoc.server.console.public_api import RefusedError

Form = dict[str, str]
MAX_DIGITS = 6


async def sent_form(request: Request) -> Form:
    """The last value of each field, without surrounding spaces."""
    form = await request.form()
    return {name: value.strip() for name, value in form.items() if isinstance(value, str)}


async def sent_lists(request: Request) -> dict[str, list[str]]:
    """Returns all values of each field, as check boxes need."""
    form = await request.form()
    return {name: [str(each).strip() for each in form.getlist(name)] for name in form}


FormDep = Annotated[Form, Depends(sent_form)]
SentLists = Annotated[dict[str, list[str]], Depends(sent_lists)]


def number(form: Form, name: str) -> int | None:
    """Returns None if the field is empty."""
    text = form.get(name, "")
    if not text:
        return None
    if not text.isdecimal():
        raise RefusedError(400, f"{name}: {text!r} is not a whole number.")
    if len(text) > MAX_DIGITS:
        raise RefusedError(400, f"{name}: has more than {MAX_DIGITS} digits.")
    return int(text)


def at_least_one(sent: dict[str, list[str]], name: str, noun: str) -> list[str]:
    """The check boxes that are ticked."""
    if not sent.get(name):
        raise RefusedError(400, f"{name}: Choose at least one {noun}.")
    return sent[name]


def access_list(text: str) -> list[dict[str, str]]:
    """Parses one address or range per line, with an optional description after it."""
    entries = []
    for line in filter(None, map(str.strip, text.splitlines())):
        source, _, description = one_line(line).partition(" ")
        try:
            ipaddress.ip_network(source, strict=False)
        except ValueError:
            raise RefusedError(
                400, f"addresses: {source!r} is not an address or range, such as 192.0.2.0/24."
            ) from None
        entries.append({"source": source, "description": description})
    return entries


def one_line(text: str) -> str:
    """Replaces line breaks and other control characters with single spaces."""
    return " ".join(CONTROL_CHARACTER.sub(" ", text).split())


def tags(text: str) -> list[dict[str, str]]:
    """Parses one KEY=VALUE per line."""
    pairs = (line.partition("=") for line in filter(None, map(str.strip, text.splitlines())))
    return [{"key": key.strip(), "value": value.strip()} for key, _, value in pairs]


def difference(
    before: list[dict[str, Any]], after: list[dict[str, Any]]
) -> dict[str, list[dict[str, Any]]]:
    """The API changes lists by what is added and removed."""
    return {
        "add": [each for each in after if each not in before],
        "remove": [each for each in before if each not in after],
    }
