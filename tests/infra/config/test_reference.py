"""The reference names every key; every field says what it means."""

from collections.abc import Iterator

import pytest
from pydantic.fields import FieldInfo

from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.reference import json_schema, markdown, rows
from clickhouse_byoc.infra.config.section import Section
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from tests.infra.config.documents import GOOD, Document
from tests.infra.config.gcp_documents import GOOD_GCP


def sections(kind: type[Section] = Section) -> Iterator[type[Section]]:
    for sub in kind.__subclasses__():
        yield sub
        yield from sections(sub)


FIELDS = {
    f"{section.__name__}.{name}": field
    for section in sections()
    for name, field in section.model_fields.items()
}


@pytest.mark.parametrize("field", FIELDS.values(), ids=FIELDS.keys())
def test_every_field_has_a_description(field: FieldInfo) -> None:
    assert field.description
    assert not field.description.endswith(".")


@pytest.mark.parametrize(
    "field",
    [field for field in FIELDS.values() if field.is_required()],
    ids=[name for name, field in FIELDS.items() if field.is_required()],
)
def test_every_required_field_has_an_example(field: FieldInfo) -> None:
    assert field.examples


def test_every_section_is_part_of_the_stack() -> None:
    keys = {row.key for row in rows()}
    assert "byoc:warehouses[].services[].memoryGib" in keys
    assert "byoc:cluster.nodePools[].instanceTypes" in keys
    assert "byoc:cluster.nodePools[].machineType" in keys
    assert len({(row.key, row.cloud) for row in rows()}) == len(list(rows()))


def test_a_row_says_for_which_cloud_its_key_is() -> None:
    clouds = {key: [row.cloud for row in rows() if row.key == key] for key in (
        "byoc:cloud", "byoc:account", "byoc:project", "byoc:monitoring.enabled", "byoc:region",
        "byoc:tags",
    )}  # fmt: skip
    assert clouds == {
        "byoc:cloud": ["all"],
        "byoc:account": ["AWS"],
        "byoc:project": ["Google Cloud"],
        "byoc:monitoring.enabled": ["all"],
        "byoc:region": ["AWS", "Google Cloud", "Azure"],
        "byoc:tags": ["AWS, Azure"],
    }


def test_the_table_has_a_line_for_every_key_and_five_cells_each() -> None:
    lines = markdown().splitlines()
    assert len(lines) == 2 + len(list(rows()))
    assert {line.replace("\\|", "").count("|") for line in lines} == {6}


def test_the_schema_is_one_of_a_stack_file() -> None:
    aws, gcp, azure, existing = json_schema()["properties"]["config"]["anyOf"]
    assert {"byoc:name", "byoc:region", "byoc:account"} == set(aws["required"])
    assert {"byoc:name", "byoc:region", "byoc:project", "byoc:cloud"} == set(gcp["required"])
    assert {"byoc:name", "byoc:cloud", "byoc:cluster", "byoc:storage"} == set(existing["required"])
    for model, schema in ((AwsStackConfig, aws), (GcpStackConfig, gcp), (AzureStackConfig, azure)):
        keys = {f"byoc:{field.alias}" for field in model.model_fields.values()}
        assert keys == set(schema["properties"])


def test_the_schema_tells_the_clouds_apart() -> None:
    from jsonschema import Draft202012Validator

    validator = Draft202012Validator(json_schema())

    def accepts(document: Document) -> bool:
        return validator.is_valid({"config": {f"byoc:{k}": v for k, v in document.items()}})

    assert accepts(GOOD) and accepts(GOOD_GCP)
    assert not accepts(GOOD | {"cloud": "gcp"})
    assert not accepts(GOOD_GCP | {"account": "111111111111"})
