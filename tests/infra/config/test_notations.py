"""Each notation is accepted for every key of its kind, on both clouds."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from ipaddress import IPv4Network
from typing import Annotated, Any, get_args, get_origin

import pytest
from pydantic import TypeAdapter
from pydantic.fields import FieldInfo

from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.infra.config.clouds import model_of
from clickhouse_byoc.infra.config.model_fields import sections_in
from clickhouse_byoc.infra.config.section import Section
from clickhouse_byoc.infra.config.spelling import NOTHING_TYPED, meant_kind, normalize
from tests.infra.config.documents import GOOD
from tests.infra.config.gcp_documents import GOOD_GCP


@dataclass(frozen=True, kw_only=True)
class Key:
    path: str
    section: type[Section]
    field: FieldInfo

    @property
    def name(self) -> str:
        return self.path.rpartition(".")[2]

    @property
    def is_list(self) -> bool:
        return get_origin(meant_kind(self.field.annotation)) is tuple

    @property
    def kind(self) -> Any:
        """For a list, that of its entries."""
        kind = meant_kind(self.field.annotation)
        return meant_kind(get_args(kind)[0]) if self.is_list else kind

    def spelled(self, value: Any) -> Any:
        document, lost = normalize({self.name: value}, self.section, NOTHING_TYPED)
        assert lost == [], self.path
        return document[self.name]

    def read(self, value: Any) -> Any:
        kind = Annotated[(self.field.annotation, *self.field.metadata, "")]
        return TypeAdapter(kind).validate_python(self.spelled(value))


def keys_of(section: type[Section], path: str) -> Iterator[Key]:
    for name, field in section.model_fields.items():
        inner, own = next(sections_in(field.annotation), None), f"{path}.{field.alias or name}"
        yield from keys_of(inner, own) if inner else [Key(path=own, section=section, field=field)]


@pytest.fixture(params=["aws", "gcp"])
def keys(request: pytest.FixtureRequest) -> list[Key]:
    return list(keys_of(model_of({"cloud": request.param}), request.param))


def test_every_list_may_be_on_one_line(keys: list[Key]) -> None:
    lists = [key for key in keys if key.is_list and not key.section.keeps_text]
    assert len(lists) > 10
    for key in lists:
        for value in ("a, b, c", "a,b,c,", "a; b; c", "a\nb\nc\n", ["a, b", "c"]):
            assert key.spelled(value) == ["a", "b", "c"], key.path


def test_every_network_may_have_spaces(keys: list[Key]) -> None:
    networks = [key for key in keys if key.kind is IPv4Network]
    assert len(networks) > 5
    for key in networks:
        default = key.field.default
        plain = str(default if isinstance(default, IPv4Network) else "10.0.8.0/28")
        for text in (plain.replace("/", " /"), plain.replace("/", " / "), plain.replace(".", ". ")):
            assert key.read(text) == key.read(plain), key.path


def test_every_version_may_begin_with_v(keys: list[Key]) -> None:
    versions = [key for key in keys if key.name.lower().endswith("version")]
    assert len(versions) >= 2
    for key in versions:
        assert key.read("v1.34") == key.read(" V1.34") == "1.34", key.path


def test_every_hour_may_be_a_time(keys: list[Key]) -> None:
    hours = [key for key in keys if "Hour" in key.name and not key.name.endswith("Hours")]
    assert hours
    times = {"06:00": 6, "6:00:00": 6, "06:00 UTC": 6, "06": 6, "6 PM": 18, "12am": 0, "12pm": 12}
    for key in hours:
        assert {text: key.read(text) for text in times} == times, key.path


UNITS = {"Gib": "8 GiB", "Days": "8d", "ours": "8 hours", "Minutes": "8 min", "Percent": "8%"}


def test_every_number_may_have_the_unit_of_its_key_and_no_other(keys: list[Key]) -> None:
    numbers = [key for key in keys if key.kind is int and not key.name.endswith("HourUtc")]
    assert len(numbers) > 20
    for key in numbers:
        for end, text in (*UNITS.items(), ("none", "8 GB")):
            assert key.spelled(text) == (8 if key.name.endswith(end) else text), key.path


def test_every_choice_may_be_written_with_hyphens(keys: list[Key]) -> None:
    choices = [key for key in keys if isinstance(key.kind, type) and issubclass(key.kind, Enum)]
    assert len(choices) > 10
    for key in choices:
        for choice in key.kind:
            text = re.sub("(?<=[a-z])(?=[A-Z])|_", "-", choice.value)
            assert key.spelled(text) in (choice, [choice]), key.path


ROLE = "arn:aws:iam::111111111111:role/"
ZONE = {"domain": "db.example.com", "hostedZoneId": "Z01", "certificateEmail": "a@example.com"}
SAME = {
    "an account": ({"account": "1111-1111-1111"}, {"account": "111111111111"}),
    "roles with a comma in a name": (
        {"cluster": {"adminRoleArns": f"{ROLE}a,b,{ROLE}c, {ROLE}d"}},
        {"cluster": {"adminRoleArns": [f"{ROLE}a,b", f"{ROLE}c", f"{ROLE}d"]}},
    ),
    "an add-on": (
        {"cluster": {"addonVersions": {"kube-proxy": "1.35.2-eksbuild.4"}}},
        {"cluster": {"addonVersions": {"kube-proxy": "v1.35.2-eksbuild.4"}}},
    ),
    "a release": (
        {"platform": {"releases": {"v26.9.2.8-stable": "2026-10-28"}}},
        {"platform": {"releases": {"26.9.2.8": "2026-10-28"}}},
    ),
    "a zone": (
        {"endpoints": ZONE | {"domain": "db.example.com.", "hostedZoneId": "/hostedzone/Z01"}},
        {"endpoints": ZONE},
    ),
}


@pytest.mark.parametrize(("typed", "plain"), SAME.values(), ids=SAME.keys())
def test_values_as_other_tools_print_them(typed: dict[str, Any], plain: dict[str, Any]) -> None:
    assert parse({**GOOD, **typed}) == parse({**GOOD, **plain})


def test_tags_and_names_of_roles_stay_as_they_are() -> None:
    tags = {"version": "v1", "startHourUtc": "06:00"}
    config = parse({**GOOD, "tags": tags, "cluster": {"adminRoleArns": f"{ROLE}a,b"}})
    assert (config.tags, config.cluster.admin_role_arns) == (tags, (f"{ROLE}a,b",))


def window(start: str) -> dict[str, Any]:
    return {"cluster": {"maintenanceWindow": {"weekdays": "Sat, Sun", "startHourUtc": start}}}


REFUSED = {
    "half an hour": (window("06:30"), "startHourUtc: 06:30 is not a full hour"),
    "another time zone": (window("06:00 CET"), "06:00 CET is not a full hour in UTC"),
    "no such hour": (window("25:00"), "is too large"),
    "a space between digits": ({"network": {"cidr": "10.4 0.0.0/22"}}, "is not a valid network"),
    "two networks for one": ({"network": {"cidr": "10.0.0.0/22, 10.1.0.0/22"}}, "is not a valid"),
}


@pytest.mark.parametrize(("keys", "said"), REFUSED.values(), ids=REFUSED.keys())
def test_what_could_mean_something_else_is_refused(keys: dict[str, Any], said: str) -> None:
    with pytest.raises(ConfigError) as refused:
        parse({**GOOD_GCP, **keys})
    assert len(refused.value.problems) == 1
    assert said in str(refused.value)
