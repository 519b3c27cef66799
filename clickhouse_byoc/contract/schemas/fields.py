"""How an attribute of a dataclass is stored in a Kubernetes object.

A field is declared once, as `name: Annotated[TYPE, Field("Description.")] = DEFAULT`. `records.py`
derives the schema, the parser and the writer from that. An attribute without `Field` is not stored.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from operator import not_
from typing import Any, TypeVar

from clickhouse_byoc.contract.schemas.parts import Schema
from clickhouse_byoc.contract.timestamps import parse_timestamp

T = TypeVar("T", bound=type)


@dataclass(frozen=True)
class Conversion:
    """Converts between an attribute and a stored value of another type."""

    stored_type: Any
    read: Callable[[Any], Any]
    write: Callable[[Any], Any] | None = None
    """Only a field that is written, or whose default is in the schema, needs this."""
    keywords: Schema = field(default_factory=dict)


class Field:
    """Declares that an attribute is stored.

    Args:
        key: The name in the object, if it is not that of the attribute in camel case. With a dot,
            the field is in a section, which `stored` or another field declares.
        defaulted: The API server fills in the attribute's default.
        rules: Validation rules for the value.
        items: For a list, the description or the schema of an item.
        omit_default: The field is left out while it has its default. `stored` can say that for all.
        cut: A longer text or list is shortened to this length when it is written.
        keywords: Further keywords of the schema, such as `maxLength`. None removes a derived one.
    """

    def __init__(
        self,
        description: str,
        *,
        key: str = "",
        convert: Conversion | None = None,
        defaulted: bool = False,
        rules: Sequence[Schema] = (),
        items: str | Schema = "",
        omit_default: bool | None = None,
        cut: int | None = None,
        **keywords: Any,
    ) -> None:
        self.key, self.convert, self.defaulted = key, convert, defaulted
        self.omit_default, self.cut = omit_default, cut
        self.items = (
            {"description": items} if items and isinstance(items, str) else dict(items or {})
        )
        self.keywords = {"description": description, **keywords}
        if rules:
            self.keywords["x-kubernetes-validations"] = list(rules)


INLINE = Field("")
"""The fields of this attribute's class are stored beside those of the class that contains it."""


@dataclass(frozen=True, kw_only=True)
class Options:
    rules: Sequence[Schema] = ()
    required: Sequence[str] | None = None
    """The schema's required keys, if they are not those of the attributes without a default."""
    sections: Mapping[str, Schema] = field(default_factory=dict)
    """The schemas, from `record`, of the sections that only dotted keys lead to."""
    extra: Mapping[str, Schema] = field(default_factory=dict)
    """The schemas of fields that have no attribute. They also replace derived ones."""
    omit_default: bool = False


OPTIONS: dict[type, Options] = {}


def stored(**options: Any) -> Callable[[T], T]:
    """Gives a dataclass the `Options` that concern more than one of its fields."""

    def register(kind: T) -> T:
        OPTIONS[kind] = Options(**options)
        return kind

    return register


def duration_in(unit: timedelta) -> Conversion:
    return Conversion(int, lambda count: count * unit, lambda duration: duration // unit)


def flag(words: Sequence[str], *, true: str) -> Conversion:
    """A boolean attribute that is stored as one of two words."""
    [false] = set(words) - {true}
    return Conversion(str, true.__eq__, lambda value: true if value else false, {"enum": [*words]})


def list_map(key: str, longest: int) -> Schema:
    """Returns the keywords of a list whose items are identified by `key`."""
    return {
        "maxItems": longest,
        "x-kubernetes-list-type": "map",
        "x-kubernetes-list-map-keys": [key],
    }


SET: Schema = {"x-kubernetes-list-type": "set"}
SECONDS, MINUTES, HOURS = (duration_in(timedelta(seconds=each)) for each in (1, 60, 3600))
NEGATED = Conversion(bool, not_, not_)
SORTED_PAIRS = Conversion(dict, lambda mapping: tuple(sorted(mapping.items())))
PRECISE_TIME = Conversion(
    str,
    parse_timestamp,
    lambda time: datetime.isoformat(time, timespec="milliseconds"),
    {"format": "date-time"},
)
