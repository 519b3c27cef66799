from typing import Any

import pytest

from clickhouse_byoc.controller.kubernetes import parsed_objects as understood
from clickhouse_byoc.controller.kubernetes.parsed_objects import ParsedObjects


def document(uid: str, name: str = "main") -> dict[str, Any]:
    return {"metadata": {"uid": uid, "name": name}}


@pytest.fixture
def named() -> tuple[ParsedObjects[str], list[str]]:
    read: list[str] = []

    def name_of(found: dict[str, Any]) -> str:
        read.append(found["metadata"]["uid"])
        return str(found["metadata"]["name"])

    return ParsedObjects(name_of), read


def test_the_same_document_is_read_once(named: tuple[ParsedObjects[str], list[str]]) -> None:
    understand, read = named
    first, second = document("a"), document("b")
    assert [understand(one) for one in (first, second, first)] == ["main"] * 3
    assert read == ["a", "b"]


def test_another_document_of_the_same_object_counts(
    named: tuple[ParsedObjects[str], list[str]],
) -> None:
    understand, _ = named
    assert understand(document("a", "before")) == "before"
    assert understand(document("a", "after")) == "after"


def test_it_does_not_grow_for_ever(
    named: tuple[ParsedObjects[str], list[str]], monkeypatch: pytest.MonkeyPatch
) -> None:
    understand, _ = named
    monkeypatch.setattr(understood, "MAX_CACHE_ENTRIES", 2)
    for uid in ("a", "b", "c"):
        understand(document(uid))
    assert set(understand.known) == {"c"}
