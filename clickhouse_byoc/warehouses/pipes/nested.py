"""Arrays, maps and tuples: how their elements are checked, and which fields they have."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

from clickhouse_byoc.sql.statement import Statement, unquote
from clickhouse_byoc.warehouses.pipes.values import Reader, bare_type, is_misread, is_nullable
from clickhouse_byoc.warehouses.server.statements import identifier, literal

FAMILIES = ("Array", "Map", "Tuple")
JSON_STEP = "\x1f"
"""It separates the keys in a path of JSON, where a key can have a dot."""
Leaf = Callable[[str, str, str], tuple[str, Reader]]
"""Takes a path, a scalar type and an expression. Returns a type to read, and its conversion."""


@dataclass(frozen=True, kw_only=True)
class Container:
    family: str
    """It is empty for any other type."""
    types: tuple[str, ...] = ()
    names: tuple[str, ...] = ()
    """Only a named tuple has them."""

    def __str__(self) -> str:
        names = [f"{identifier(name)} " for name in self.names] or [""] * len(self.types)
        return f"{self.family}({', '.join(map(str.__add__, names, self.types, strict=True))})"


def container_of(kind: str) -> Container:
    family, _, rest = bare_type(kind).partition("(")
    if family not in FAMILIES:
        return Container(family="")
    inside = Statement.parse(rest.rstrip()[:-1].encode())
    ends = [at for at in inside.outermost() if inside.text_at(at) == b","]
    names, types = [], []
    for start, end in zip([0, *(at + 1 for at in ends)], [*ends, len(inside.tokens)], strict=True):
        is_named = family == "Tuple" and end > start + 1 and inside.text_at(start + 1) != b"("
        names += [unquote(inside.text_at(start)).decode()] if is_named else []
        types += [inside.source(start + is_named, end).decode()] if end > start else []
    return Container(family=family, types=tuple(types), names=tuple(names))


@dataclass(frozen=True)
class Conversion:
    read_as: str
    value: str
    is_bad: str = ""
    """The condition is empty if every value fits."""


@dataclass(frozen=True, kw_only=True)
class NestedReader:
    """Reads a container in its own shape, with scalars of a type that loses nothing."""

    leaf: Leaf
    rejects_null: bool
    may_omit_fields: bool
    """In a JSON object, an omitted field arrives as NULL."""

    def convert(
        self, path: str, kind: str, given: str, depth: int = 0, *, is_field: bool = False
    ) -> Conversion:
        shape, element = container_of(kind), f"_pipe_element{depth}"
        if not shape.types:
            return self.scalar(path, kind, given, may_be_null=is_field and self.may_omit_fields)
        if shape.family == "Tuple":
            paths = [f"{path}.{name}" for name in shape.names] or [""] * len(shape.types)
            parts = [
                self.convert(
                    inner, each, f"tupleElement({given}, {n})", depth, is_field=bool(shape.names)
                )
                for n, (inner, each) in enumerate(zip(paths, shape.types, strict=True), 1)
            ]
            value = f"tuple({', '.join(each.value for each in parts)})"
            checks = [each.is_bad for each in parts if each.is_bad]
        else:
            parts, arrays = [self.convert(path, shape.types[-1], element, depth + 1)], [given]
            if shape.family == "Map":  # a key cannot be Nullable
                key = self.convert("", shape.types[0], element, depth + 1)
                parts.insert(0, replace(key, read_as=bare_type(key.read_as)))
                arrays = [f"mapKeys({given})", f"mapValues({given})"]
            pairs = list(zip(parts, arrays, strict=True))
            value = ", ".join(f"arrayMap({element} -> {p.value}, {array})" for p, array in pairs)
            value = f"mapFromArrays({value})" if shape.family == "Map" else value
            checks = [f"arrayExists({element} -> {p.is_bad}, {a})" for p, a in pairs if p.is_bad]
        read_as = str(replace(shape, types=tuple(each.read_as for each in parts)))
        is_bad, value = " OR ".join(checks), f"CAST({value}, {literal(bare_type(kind))})"
        if is_nullable(kind):
            is_bad = is_bad and f"({given} IS NOT NULL AND ({is_bad}))"
            value = f"if({given} IS NULL, NULL, {value})"
            value, is_bad = (
                text.replace(f"tupleElement({given},", f"tupleElement(assumeNotNull({given}),")
                for text in (value, is_bad)
            )
            return Conversion(f"Nullable({read_as})", value, is_bad)
        return Conversion(read_as, value, is_bad)

    def scalar(self, path: str, kind: str, given: str, *, may_be_null: bool) -> Conversion:
        read_as, reader = self.leaf(path, kind, given)
        if not read_as:
            return Conversion(kind, given)
        value = reader.value
        checks = [] if reader == Reader(given) else [f"ifNull({is_misread(given, reader)}, 0)"]
        if not is_nullable(kind):
            value = f"ifNull({value}, defaultValueOfTypeName({literal(bare_type(kind))}))"
            checks += [f"{given} IS NULL"] if self.rejects_null and not may_be_null else []
        return Conversion(f"Nullable({read_as})", value, " OR ".join(checks))


def leaves(path: str, kind: str, step: str = ".") -> Iterator[tuple[str, str]]:
    """Yields the path and type of each value in a field. Only named tuples add to a path."""
    shape = container_of(kind)
    if shape.names:
        for name, each in zip(shape.names, shape.types, strict=True):
            yield from leaves(path + step + name, each, step)
    elif shape.family in ("Array", "Map"):
        yield from leaves(path, shape.types[-1], step)
    else:
        yield path, kind


def unknown_keys(path: str, kind: str, json: str, depth: int = 0) -> str:
    """Returns SQL for the paths in a JSON text that the type has no place for, or "" if it takes
    them all."""
    shape, each = container_of(kind), f"_pipe_json{depth}"
    if shape.family == "Tuple":
        places = map(literal, shape.names) if shape.names else range(1, len(shape.types) + 1)
        paths = [path + JSON_STEP + name for name in shape.names] or [path] * len(shape.types)
        found = [
            unknown_keys(inner, part, f"JSONExtractRaw({json}, {place})", depth)
            for inner, part, place in zip(paths, shape.types, places, strict=True)
        ]
        if shape.names:
            known = ", ".join(map(literal, shape.names))
            keys = f"arrayFilter({each} -> {each} NOT IN ({known}), JSONExtractKeys({json}))"
            found.append(f"arrayMap({each} -> concat({literal(path + JSON_STEP)}, {each}), {keys})")
        return f"arrayConcat({', '.join(filter(None, found))})" if any(found) else ""
    inner = unknown_keys(path, shape.types[-1], each, depth + 1) if shape.types else ""
    elements = f"JSONExtractArrayRaw({json})"
    if shape.family == "Map":
        elements = f"tupleElement(JSONExtractKeysAndValuesRaw({json}), 2)"
    return inner and f"arrayFlatten(arrayMap({each} -> {inner}, {elements}))"
