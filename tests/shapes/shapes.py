"""The examples, each a shape that a deployment can have."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from clickhouse_byoc.infra.config import load_file
from clickhouse_byoc.infra.config.document import from_file
from clickhouse_byoc.infra.config.stack import AwsStackConfig, Cloud
from tests.infra.config.documents import Document

EXAMPLES = Path(__file__).parents[2] / "examples"


@dataclass(frozen=True, kw_only=True)
class Shape:
    name: str
    file: Path

    @property
    def document(self) -> Document:
        """The file's keys, without their namespace."""
        return from_file(self.file).values

    @property
    def config(self) -> AwsStackConfig:
        return load_file(self.file)


def shapes(cloud: Cloud = Cloud.AWS) -> list[Shape]:
    files = sorted(EXAMPLES.glob("Pulumi.*.yaml"))
    found = [Shape(name=file.name.split(".")[1], file=file) for file in files]
    return [shape for shape in found if shape.document.get("cloud", Cloud.AWS) == cloud]


def shape(name: str) -> Shape:
    return Shape(name=name, file=EXAMPLES / f"Pulumi.{name}.yaml")
