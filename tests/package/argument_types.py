"""The types of the library's arguments, written from the configuration models.

Editors and type checkers need them as source. They have descriptions, but no checks.
"""

from __future__ import annotations

import re
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from datetime import date
from enum import Enum
from ipaddress import IPv4Network
from pathlib import Path
from types import NoneType, UnionType
from typing import Annotated, Any, Union, get_args, get_origin

from pydantic.alias_generators import to_snake

from clickhouse_byoc.aws.deployment import STAND_INS as AWS
from clickhouse_byoc.azure.deployment import STAND_INS as AZURE
from clickhouse_byoc.contract.pipes.model import SPEC as PIPE
from clickhouse_byoc.contract.schemas.parts import Schema
from clickhouse_byoc.gcp.deployment import STAND_INS as GCP
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.config.minor_versions import MinorVersion
from clickhouse_byoc.infra.config.model_fields import sections_in
from clickhouse_byoc.infra.config.pipes import PipeConfig
from clickhouse_byoc.infra.config.section import Secret, Section
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.config.warehouses import ServiceConfig, WarehouseConfig
from clickhouse_byoc.infra.library.arguments import SHARED_STAND_INS
from clickhouse_byoc.infra.library.deployment import NO_ARGUMENTS
from clickhouse_byoc.infra.library.errors import all_sections, python_words
from clickhouse_byoc.kubernetes.deployment import STAND_INS as KUBERNETES

PROJECT = Path(__file__).parents[2]
HEAD = '''"""Types of {}. docs/configuration.md has the default of each field.

Generated from infra/config by `python -m tests.package.reference_pages`.
"""

from collections.abc import Mapping, Sequence
from datetime import date
from ipaddress import IPv4Network
from typing import Literal, Required, TypedDict

import pulumi

'''
PIPE_HEAD = (
    HEAD.format("the arguments of `Pipe`")
    .replace("configuration.md", "objects.md")
    .replace("infra/config", "contract/pipes")
)
PIPE_IMPORT = "from clickhouse_byoc.infra.library.pipe_inputs import PipeSettings"
NOT_OF_PIPES = ("service", "apiFields")
SCALARS = {"string": "str", "integer": "int", "boolean": "bool"}
IN_PIPES = set(all_sections(PipeConfig)) - {PipeConfig}
"""`Pipe` has types for these sections."""
SHARED = [
    each for each in all_sections(AwsStackConfig) if each in set(all_sections(GcpStackConfig))
]
ALSO_RESOURCES = {WarehouseConfig: ("name", "services"), ServiceConfig: ("name", "pipes")}
"""The other fields are in a base class, from which the resource's arguments inherit too."""
PLAIN = {NoneType: "None", IPv4Network: "str | IPv4Network", date: "str | date"}


def sources() -> dict[Path, str]:
    inputs = {field_of(AwsStackConfig, pattern) for pattern in SHARED_STAND_INS}
    shared = [
        text
        for each in dict.fromkeys(SHARED)
        if each not in IN_PIPES
        for text in classes(each, inputs)
    ]
    pipes = list(record_classes("PipeSettings", PIPE))
    files = {
        "infra/library/inputs.py": [HEAD.format("arguments on every cloud"), PIPE_IMPORT, *shared],
        "clickhouse_byoc/aws/inputs.py": of_cloud(AwsStackConfig, AWS, pipes),
        "clickhouse_byoc/gcp/inputs.py": of_cloud(GcpStackConfig, GCP, pipes),
        "clickhouse_byoc/azure/inputs.py": of_cloud(AzureStackConfig, AZURE, pipes),
        "clickhouse_byoc/kubernetes/inputs.py": of_cloud(KubernetesStackConfig, KUBERNETES, pipes),
        "infra/library/pipe_inputs.py": [PIPE_HEAD, *pipes],
    }
    return {PROJECT / name: formatted("\n".join(parts)) for name, parts in files.items()}


def of_cloud(model: type[Section], stand_ins: dict[str, str], pipes: list[str]) -> list[str]:
    """The module also exports the types that the clouds share."""
    inputs = {field_of(model, pattern) for pattern in stand_ins}
    own = [each for each in dict.fromkeys(all_sections(model)) if each not in SHARED]
    own = [each for each in own if not each.__name__.startswith("Pipelines")]  # onboarding only
    assert len({class_name(each) for each in own}) == len(own)
    taken = set(map(class_name, own))
    names = {class_name(each) for each in {*all_sections(model)} & {*SHARED} - IN_PIPES}
    shared = {f"Shared{name}" if name in taken else name: name for name in names}
    imported = (name if name == alias else f"{name} as {alias}" for alias, name in shared.items())
    of_pipes = re.findall(r"^class (\w+ArgsDict)", "\n".join(pipes), re.MULTILINE)
    return [
        HEAD.format("the arguments of `Deployment`"),
        f"from clickhouse_byoc.infra.library.inputs import {', '.join(imported)}",
        f"from clickhouse_byoc.infra.library.pipe_inputs import {', '.join(of_pipes)}",
        f"__all__ = {sorted([*shared, *of_pipes, *taken])}",
        *(text for each in own for text in classes(each, inputs)),
    ]


def field_of(model: type[Section], pattern: str) -> tuple[type[Section], str]:
    *outer, last = (part for part in pattern.split(".") if part != "*")
    for alias in outer:
        [field] = (each for each in model.model_fields.values() if each.alias == alias)
        model = next(sections_in(field.annotation))
    return model, last


def class_name(model: type[Section]) -> str:
    is_root = model in (AwsStackConfig, GcpStackConfig, AzureStackConfig, KubernetesStackConfig)
    return "DeploymentArgs" if is_root else f"{model.__name__.removesuffix('Config')}ArgsDict"


def classes(model: type[Section], inputs: set[tuple[type[Section], str]]) -> Iterator[str]:
    if model is PipeConfig:
        about = docstring(model.model_fields["name"].description or "")
        yield f"class {class_name(model)}(PipeSettings):\n    name: str{about}"
        return
    is_root, lines = class_name(model) == "DeploymentArgs", {}
    for name, field in model.model_fields.items():
        text = "pulumi.Input[str]" if (model, field.alias) in inputs else "str"
        kind = type_of(field.annotation, text)
        is_required = field.is_required() and not (is_root and name == "name")
        if not (is_root and name in NO_ARGUMENTS):
            lines[name] = f"    {name}: " + (f"Required[{kind}]" if is_required else kind)
            lines[name] += docstring(python_words(field.description or ""))
    base = "TypedDict"
    if model in ALSO_RESOURCES:
        base = f"{model.__name__.removesuffix('Config')}Settings"
        settings = [lines.pop(name) for name in list(lines) if name not in ALSO_RESOURCES[model]]
        yield "\n".join([f"class {base}(TypedDict, total=False):", *settings])
    yield "\n".join([f"class {class_name(model)}({base}, total=False):", *lines.values()])


def type_of(annotation: Any, text: str) -> str:
    """`text` is the type of a string."""
    origin, arguments = get_origin(annotation), get_args(annotation)
    if origin is Annotated:
        return type_of(arguments[0], text)
    if origin in (Union, UnionType):
        return " | ".join(type_of(each, text) for each in arguments)
    if origin is tuple:
        return f"Sequence[{type_of(arguments[0], text)}]"
    if origin is dict:
        return f"Mapping[str, {type_of(arguments[1], text)}]"
    if issubclass(annotation, MinorVersion):
        return "str"
    if issubclass(annotation, Enum):
        return f"Literal{[member.value for member in annotation]}"
    if issubclass(annotation, Section):
        return class_name(annotation)
    names = {
        **PLAIN,
        Secret: "pulumi.Input[str]",
        str: text,
        int: "int",
        bool: "bool",
        float: "float",
    }
    if annotation is IPv4Network and text != "str":
        return f"{text} | IPv4Network"
    return names[annotation]


def record_classes(name: str, record: Schema) -> Iterator[str]:
    """Of a section of an object. Inner sections come first."""
    lines = []
    for key, field in record["properties"].items():
        if record is PIPE and key in NOT_OF_PIPES:
            continue
        item = field.get("items", field)
        if "additionalProperties" in item:
            kind = f"Mapping[str, {SCALARS[item['additionalProperties']['type']]}]"
        elif item["type"] == "object":
            outer = "Pipe" if record is PIPE else name.removesuffix("ArgsDict")
            kind = f"{outer}{key[0].upper()}{key[1:]}ArgsDict"
            yield from record_classes(kind, item)
        elif "enum" in item:
            kind = f"Literal{list(item['enum'])}"
        else:
            kind = f"pulumi.Input[{SCALARS[item['type']]}]"
        if item is not field:
            kind = f"Sequence[{kind}]"
            kind = kind if item["type"] == "object" else f"pulumi.Input[{kind}]"
        kind = f"Required[{kind}]" if key in record.get("required", ()) else kind
        lines.append(
            f"    {to_snake(key)}: {kind}" + docstring(python_words(field.get("description", "")))
        )
    yield "\n".join([f"class {name}(TypedDict, total=False):", *lines])


def docstring(description: str) -> str:
    """Returns the lines that follow a field, which editors show as its description."""
    text = description.replace("\\", "\\\\").removesuffix(".")
    lines = textwrap.wrap(f'"""{text}."""', 96, break_long_words=False, break_on_hyphens=False)
    return "".join(f"\n    {line}" for line in lines) if text else ""


def formatted(source: str) -> str:
    ruff = [sys.executable, "-m", "ruff"]
    for command in (["check", "--select=F401,I", "--fix-only"], ["format"]):
        words = [*ruff, *command, "--quiet", "--stdin-filename=infra/inputs.py"]
        source = subprocess.check_output(words, input=source, text=True, cwd=PROJECT)
    return source
