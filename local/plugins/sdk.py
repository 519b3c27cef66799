"""What an SDK such as pulumi_gcp says of a resource type, from its source: importing it is slow."""

from __future__ import annotations

import importlib.util
import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

GETTER = re.compile(
    r'@pulumi\.getter(?:\(name="(?P<name>\w+)"\))?\n'
    r"    def (?P<own>\w+)\(self\) -> (?P<type>[^\n]+):\n"
    r'(?: {8}"""\n(?P<text>.*?)"""\n)?',
    re.DOTALL,
)
VALUES = re.compile(r"Possible values are: ((?:`[^`]*`(?:, )?)+)\.")
CLASS = re.compile(r"^class (\w+)(?:\((?:pulumi\.CustomResource|dict)\))?:$", re.MULTILINE)
NESTED = re.compile(r"'(?:outputs\.)?(\w+(?:Args|Result))'")
NEXT_CLASS = re.compile(r"^(?:@pulumi\.|class )", re.MULTILINE)


@dataclass(frozen=True, kw_only=True)
class SdkProperty:
    """`fields` are those of the object, or of each object of the list."""

    optional: bool
    is_list: bool
    is_map: bool
    scalar: str
    values: tuple[str, ...] = ()
    """The values that the genuine provider accepts, if it lists them."""
    fields: Mapping[str, SdkProperty] | None = None


SdkProperties = Mapping[str, SdkProperty]


@dataclass(frozen=True, kw_only=True)
class SdkType:
    """Properties under their names in the engine."""

    inputs: SdkProperties
    outputs: SdkProperties
    """All that the state holds, inputs included."""
    always_there: frozenset[str]
    """Outputs that have a value even where the program sets none."""


@cache
def sdk_type(token: str) -> SdkType:
    """The type of a token such as `gcp:compute/network:Network`."""
    module, name, text = definition(token)
    resource = getters(text, name)
    # The SDK adds "Init" where a nested type has the plain name.
    arguments = f"{name}InitArgs" if f"{name}InitArgs" in classes(text) else f"{name}Args"
    return SdkType(
        inputs=properties(text, arguments, module),
        outputs=properties(text, f"_{name}State", module),
        always_there=frozenset(n for n, (type_, _) in resource.items() if "Optional[" not in type_),
    )


def function_result(token: str) -> SdkProperties:
    module, name, text = definition(token)
    return properties(text, f"G{name[1:]}Result", module)


def provider_settings(package: str) -> SdkProperties:
    return properties(source(f"{package}/provider.py"), "ProviderArgs", package)


def definition(token: str) -> tuple[str, str, str]:
    """The folder (such as `gcp/compute`), the name and the source text."""
    package, place, name = token.split(":")
    module = f"{package}/{place.partition('/')[0]}"
    return module, name, source(f"{module}/{snake(name)}.py")


def properties(text: str, class_: str, module: str) -> SdkProperties:
    return {name: sdk_property(*found, module) for name, found in getters(text, class_).items()}


def sdk_property(type_: str, about: str, module: str) -> SdkProperty:
    nested, listed = NESTED.search(type_), VALUES.search(about)
    return SdkProperty(
        optional="Optional[" in type_,
        is_list="Sequence[" in type_,
        is_map="Mapping[" in type_,
        values=tuple(re.findall("`([^`]*)`", listed[1])) if listed else (),
        scalar=re.findall(r"_builtins\.(\w+)", type_)[-1] if "_builtins." in type_ else "",
        fields=nested_properties(module, nested[1]) if nested else None,
    )


@cache
def nested_properties(module: str, class_: str) -> SdkProperties:
    file = "_inputs.py" if class_.endswith("Args") else "outputs.py"
    return properties(source(f"{module}/{file}"), class_, module)


def getters(text: str, class_: str) -> dict[str, tuple[str, str]]:
    """Returns the properties of a class, with their type annotations and docstrings."""
    start = classes(text)[class_]
    end = NEXT_CLASS.search(text, start)
    body = text[start : end.start() if end else len(text)]
    return {
        found["name"] or found["own"]: (found["type"], found["text"] or "")
        for found in GETTER.finditer(body)
    }


@cache
def classes(text: str) -> dict[str, int]:
    return {found[1]: found.end() for found in CLASS.finditer(text)}


@cache
def source(file: str) -> str:
    name, _, path = file.partition("/")
    package = importlib.util.find_spec(f"pulumi_{name}")
    if package is None or package.origin is None:
        raise ModuleNotFoundError(f"the plugin for {name} needs the package pulumi-{name}")
    return (Path(package.origin).parent / path).read_text()


def snake(name: str) -> str:
    words = r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])"
    return re.sub(words, "_", name).lower()
