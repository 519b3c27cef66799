"""The pipes of a service: their state, and a new one with a preview of its columns."""

from __future__ import annotations

import json
from typing import Any, Literal
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.operations.pipes.wording import IGNORED_FACT
from clickhouse_byoc.server.console.forms import Form, FormDep, SentLists
from clickhouse_byoc.server.console.pages.service import ServicePage, ServicePageDep
from clickhouse_byoc.server.console.pipe_form import (
    CHOICES,
    DEFAULTS,
    SOURCES,
    pipe_body,
    source_body,
)
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/services/{service_id}/pipes")
MAX_EXAMPLES, MAX_EXAMPLE_CHARS = 3, 60


@router.get("")
async def pipes(shown: ServicePageDep) -> Response:
    return await show_pipes(shown)


async def show_pipes(shown: ServicePage, **values: Any) -> Response:
    found, failure = [], ""
    try:
        found = await shown.page.get(f"{shown.path}/clickpipes")
    except RefusedError as refused:
        failure = refused.text
    path = f"{shown.api_path}/pipes"
    return await shown.render(
        "pipes.html",
        pipes=found,
        failure=failure,
        sources=SOURCES,
        path=path,
        ignored_fact=IGNORED_FACT,
        **values,
    )


@router.get("/new")
async def choose(
    shown: ServicePageDep, source: Literal["bucket", "kafka", "postgres"] = "bucket"
) -> Response:
    return await show_form(shown, DEFAULTS | {"source": source}, [])


async def show_form(
    shown: ServicePage, form: Form, columns: list[dict[str, Any]], **values: Any
) -> Response:
    """The template has no value for the field `secret`, so it never returns to the browser."""
    return await shown.render(
        "create_pipe.html",
        path=f"{shown.api_path}/pipes",
        values=form,
        columns=columns,
        sources=SOURCES,
        **CHOICES,
        **values,
    )


@router.post("/preview")
async def preview(shown: ServicePageDep, form: FormDep) -> Response:
    """The browser takes only the part with the columns, so the form keeps its secret."""
    try:
        body = {"source": source_body(form, await typed_secret(shown))}
        found = await shown.page.api.post(f"{shown.api_path}/clickpipes/schemaDiscovery", body)
    except RefusedError as refused:
        return await show_form(shown, form, [], problem=refused.text)
    columns = [
        field | {"examples": [example(row[index]) for row in found["rows"][:MAX_EXAMPLES]]}
        for index, field in enumerate(found["fields"])
    ]
    return await show_form(shown, form, columns)


def example(value: Any) -> str:
    text = value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
    return text if len(text) <= MAX_EXAMPLE_CHARS else f"{text[:MAX_EXAMPLE_CHARS]}..."


@router.post("/new")
async def create(shown: ServicePageDep, form: FormDep, lists: SentLists) -> Response:
    pairs = zip(lists.get("column_name", ()), lists.get("column_type", ()), strict=False)
    columns = [{"name": name, "type": type_} for name, type_ in pairs]
    try:
        body = pipe_body(form, await typed_secret(shown), columns)
        await shown.page.api.post(f"{shown.api_path}/clickpipes", body)
    except RefusedError as refused:
        return await show_form(shown, form, columns, error=refused.text, status=refused.status)
    return shown.page.redirect(f"{shown.path}/pipes", "created")


async def typed_secret(shown: ServicePage) -> str:
    return str((await shown.page.request.form()).get("secret", ""))


@router.get("/{pipe_id}")
async def pipe(shown: ServicePageDep, pipe_id: UUID) -> Response:
    found = await shown.page.get(f"{shown.path}/clickpipes/{pipe_id}")
    return await shown.render("pipe.html", pipe=found, path=f"{shown.api_path}/pipes")


@router.post("/{pipe_id}")
async def command(shown: ServicePageDep, pipe_id: UUID, form: FormDep) -> Response:
    api, path, word = shown.page.api, f"{shown.api_path}/clickpipes/{pipe_id}", form.get("command")
    try:
        if word == "delete":
            await api.delete(path)
        elif word == "retry":
            return await show_retry(shown, await api.post(f"{path}/retry"))
        else:
            await api.patch(f"{path}/state", {"command": word})
    except RefusedError as refused:
        return await show_pipes(shown, error=refused.text, status=refused.status)
    return shown.page.redirect(f"{shown.path}/pipes", "deleted" if word == "delete" else "saved")


async def show_retry(shown: ServicePage, outcome: dict[str, Any]) -> Response:
    if rejected := outcome.get("messagesRejected"):
        counts = f"Messages loaded: {outcome['messagesLoaded']:,}. Still rejected: {rejected:,}."
        return await show_pipes(shown, error=f"{counts} One error is: {outcome.get('error', '')}")
    notice = "messages_retried" if "messagesLoaded" in outcome else "files_retried"
    return shown.page.redirect(f"{shown.path}/pipes", notice)
