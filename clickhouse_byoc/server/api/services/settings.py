"""ClickHouse settings of a service."""

from __future__ import annotations

from typing import Annotated, Literal

from fastapi import APIRouter, Response

from clickhouse_byoc.contract.query_settings import (
    QUERY_SETTINGS,
    QuerySetting,
    Value,
    checked_settings,
    known_setting,
)
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import services as answers
from clickhouse_byoc.server.api.describing import describe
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
@describe("List ClickHouse settings", answers.SettingList)
def settings(access: Viewer) -> Response:
    """Those that differ from their defaults."""
    found = [
        answers.Setting(name=name, value=api_value(value))
        for name, value in own_settings(access).items()
    ]
    return success(access.request, answers.SettingList(settings=found))


@router.get(SETTINGS + "/schema")
@describe("List available ClickHouse settings", answers.KnownSettings)
def schema(access: Viewer) -> Response:
    return success(
        access.request, answers.KnownSettings(settings=list(map(setting_schema, QUERY_SETTINGS)))
    )


def setting_schema(setting: QuerySetting) -> answers.KnownSetting:
    named: dict[type, Literal["boolean", "integer", "string"]]
    named = {bool: "boolean", int: "integer", str: "string"}
    texts = f" One of {', '.join(setting.choices)}." if setting.choices else ""
    return answers.KnownSetting(
        name=setting.name,
        type=named[type(setting.default)],
        description=setting.description + texts,
        enum=[0, 1] if isinstance(setting.default, bool) else None,
        warning=setting.warning or None,
        example=str(api_value(setting.default)),
    )


@router.patch(SETTINGS)
@describe("Change ClickHouse settings", answers.ChangedSettings)
def change_settings(access: Manager, asked: SettingsBody) -> Response:
    """They apply to new queries of all users, without a restart."""
    values = checked_settings(asked.settings)
    change(access, dict(values))
    warnings = [
        answers.SettingWarning(name=name, message=known_setting(name).warning)
        for name in values
        if known_setting(name).warning
    ]
    shown_values = {name: api_value(value) for name, value in values.items()}
    return success(
        access.request, answers.ChangedSettings(settings=shown_values, warnings=warnings)
    )


@router.get(SETTINGS + "/{name}")
@describe("Get a ClickHouse setting", answers.Setting)
def setting(access: Viewer, name: str) -> Response:
    known_setting(name)
    if name not in own_settings(access):
        raise ApiError(Problem.NOT_FOUND, f"{name} is not set.")
    return success(
        access.request, answers.Setting(name=name, value=api_value(own_settings(access)[name]))
    )


@router.delete(SETTINGS + "/{name}")
@describe("Reset a ClickHouse setting")
def delete_setting(access: Manager, name: str) -> Response:
    """Resets the setting to its default. Idempotent."""
    known_setting(name)
    if name in own_settings(access):
        change(access, {name: None})
    return success(access.request)


def change(access: ServiceAccess, values: dict[str, Value | None]) -> None:
    before = own_settings(access)
    services_of(access).change(access.service.name, {"spec": {"settings": values}})
    access.record(
        "service_update_clickhouse_settings",
        service_id=access.service_id,
        before={name: before.get(name) for name in values},
        after=dict(values),
    )


def own_settings(access: ServiceAccess) -> dict[str, Value]:
    return dict(access.service.spec.settings)


def api_value(value: Value) -> str | int:
    """The API knows strings and integers only."""
    return int(value) if isinstance(value, bool) else value
