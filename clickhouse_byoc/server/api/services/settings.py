"""ClickHouse settings of a service."""

from __future__ import annotations

from typing import Annotated, Any

from fastapi import APIRouter, Response

from clickhouse_byoc.contract.query_settings import QUERY_SETTINGS, QuerySetting, Value
from clickhouse_byoc.operations.services.query_settings import checked_settings, known_setting
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.bodies import SettingsBody
from clickhouse_byoc.server.api.services.lifecycle import SERVICE, services_of
from clickhouse_byoc.server.identity.permissions import Permission

SETTINGS = SERVICE + "/clickhouseSettings"

router = APIRouter()
Manager = Annotated[ServiceAccess, on_service(Permission.MANAGE_SERVICE)]
Viewer = Annotated[ServiceAccess, on_service(Permission.VIEW_SERVICE)]


@router.get(SETTINGS)
def settings(known: Viewer) -> Response:
    found = [{"name": name, "value": shown(value)} for name, value in own(known).items()]
    return success(known.request, {"settings": found})


@router.get(SETTINGS + "/schema")
def schema(known: Viewer) -> Response:
    return success(known.request, {"settings": list(map(described, QUERY_SETTINGS))})


def described(setting: QuerySetting) -> dict[str, Any]:
    named = {bool: "boolean", int: "integer", str: "string"}
    texts = f" One of {', '.join(setting.choices)}." if setting.choices else ""
    return {
        "name": setting.name,
        "type": named[type(setting.default)],
        "description": setting.description + texts,
        "enum": [0, 1] if isinstance(setting.default, bool) else None,
        "warning": setting.warning or None,
        "example": str(shown(setting.default)),
    }


@router.patch(SETTINGS)
def change_settings(known: Manager, asked: SettingsBody) -> Response:
    values = checked_settings(asked.settings)
    change(known, dict(values))
    warnings = [
        {"name": name, "message": known_setting(name).warning}
        for name in values
        if known_setting(name).warning
    ]
    shown_values = {name: shown(value) for name, value in values.items()}
    return success(known.request, {"settings": shown_values, "warnings": warnings})


@router.get(SETTINGS + "/{name}")
def setting(known: Viewer, name: str) -> Response:
    known_setting(name)
    if name not in own(known):
        raise ApiError(Problem.NOT_FOUND, f"{name} is not set.")
    return success(known.request, {"name": name, "value": shown(own(known)[name])})


@router.delete(SETTINGS + "/{name}")
def delete_setting(known: Manager, name: str) -> Response:
    """Resets the setting to its default. Idempotent."""
    known_setting(name)
    if name in own(known):
        change(known, {name: None})
    return success(known.request)


def change(known: ServiceAccess, values: dict[str, Value | None]) -> None:
    before = own(known)
    services_of(known).change(known.service.name, {"spec": {"settings": values}})
    known.record(
        "service_update_clickhouse_settings",
        service_id=known.service_id,
        before={name: before.get(name) for name in values},
        after=dict(values),
    )


def own(known: ServiceAccess) -> dict[str, Value]:
    return dict(known.service.spec.settings)


def shown(value: Value) -> str | int:
    """The API knows strings and integers only."""
    return int(value) if isinstance(value, bool) else value
