"""The settings of the control plane as a table, from their classes."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Iterator
from types import UnionType
from typing import Any, get_args, get_origin

from pydantic import BaseModel
from pydantic.alias_generators import to_camel

from clickhouse_byoc.server import settings


def server_settings() -> str:
    lines = ["| key | default | meaning |", "|---|---|---|"]
    return "\n".join([*lines, *rows(settings.Settings)])


def rows(section: type[BaseModel], prefix: str = "") -> Iterator[str]:
    texts = docstrings(section)
    for name, field in section.model_fields.items():
        key = f"{prefix}{to_camel(name)}"
        if inner := section_in(field.annotation):
            text = " ".join(filter(None, (inspect.getdoc(inner), texts.get(name))))
            yield f"| `{key}` | | {text} |"
            yield from rows(inner, f"{key}.")
        else:
            default = "required" if field.is_required() else shown(field.get_default())
            yield f"| `{key}` | {default} | {texts.get(name, '')} |"


def section_in(annotation: Any) -> type[BaseModel] | None:
    candidates = get_args(annotation) if get_origin(annotation) is UnionType else (annotation,)
    found = (each for each in candidates if isinstance(each, type) and issubclass(each, BaseModel))
    return next(found, None)


def shown(default: object) -> str:
    return f"`{default}`" if default not in (None, (), {}) else ""


def docstrings(section: type[BaseModel]) -> dict[str, str]:
    """The texts below the fields."""
    [found] = ast.parse(inspect.getsource(section)).body
    assert isinstance(found, ast.ClassDef)
    return {
        field.target.id: " ".join(text.value.value.split())
        for field, text in zip(found.body, found.body[1:], strict=False)
        if isinstance(field, ast.AnnAssign) and isinstance(field.target, ast.Name)
        if isinstance(text, ast.Expr) and isinstance(text.value, ast.Constant)
        if isinstance(text.value.value, str)
    }
