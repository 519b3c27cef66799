"""Sends requests that cover each field of a published operation, and checks the answers."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import schemathesis
from lightkube import Client
from schemathesis import Case, GenerationMode
from schemathesis.schemas import APIOperation
from schemathesis.specs.openapi.checks import (
    content_type_conformance,
    response_schema_conformance,
    status_code_conformance,
)

from clickhouse_byoc.operations.cluster import Cluster
from tests.fake_pipe_check import fake_pipe_check
from tests.server.conformity.document import built, key_of, strict_document
from tests.server.conformity.resources import Resources, accounts_without_a_cloud
from tests.server.conftest import opened

SCHEMA = schemathesis.openapi.from_dict(strict_document())
OPERATIONS = {each.ok().label: each.ok() for each in SCHEMA.get_all_operations()}
LABELS = sorted(OPERATIONS, key=lambda label: label.startswith("DELETE"))
OF_PIPES = [label for label in LABELS if "/clickpipes" in label]
OF_THE_FRAMEWORK = {
    "unspecified_http_method",
    "malformed_content_type",
    "unsupported_content_type",
    "object_unexpected_properties",
}
"""Other methods, other content types, and fields that the API ignores as clients expect."""
CHECKS = [status_code_conformance, content_type_conformance, response_schema_conformance]
SHARED_RULES = ("number of replicas", "A service sleeps after", "is not a setting")
"""Refusals in words that fit the command line, too."""
FIELD = re.compile(r"/properties/(\w+)")


@pytest.fixture(scope="module")
def resources(
    tmp_path_factory: pytest.TempPathFactory, empty_database: Path, kube_client: Client
) -> Iterator[Resources]:
    folder = tmp_path_factory.mktemp("conformity")
    with accounts_without_a_cloud(), fake_pipe_check():
        for api in opened(folder, empty_database, lambda _: Cluster(kube_client)):
            made = Resources(api)
            yield made
            made.remove()


def check_answers(resources: Resources, label: str) -> None:
    """Refusals of fields name one."""
    for case in covering(OPERATIONS[label]):
        how = case.meta.phase.data
        for name in case.path_parameters:
            if how.parameter != name:
                case.path_parameters[name] = resources.id_of(name)
        request = case.as_transport_kwargs(base_url="http://testserver")
        del request["cookies"]
        answer = resources.api.client.request(**request)
        case.validate_response(answer, checks=CHECKS)
        if FIELD.search(how.location or "") and answer.status_code == 400:
            text = answer.json()["error"]
            assert names_a_field(text, request["json"]), f"{text}: {request['json']}"


def names_a_field(text: str, body: Mapping[str, Any]) -> bool:
    """Not always the invalid one: our own rules are stricter than the document."""
    return any(name in text for name in (*body, *SHARED_RULES))


def covering(operation: APIOperation) -> Iterator[Case]:
    """One case for each way in which a field can be right or wrong."""
    seen = set()
    operation_ids = {each.name for each in operation.path_parameters}  # checked in one place
    for case in SCHEMA.iter_coverage_cases(
        operation,
        generation_modes=list(GenerationMode),
        generation_config=SCHEMA.config.generation_for(operation=operation),
    ):
        how = case.meta.phase.data
        key = (how.scenario, how.parameter, how.location)
        if how.scenario in OF_THE_FRAMEWORK or key in seen or how.parameter in operation_ids:
            continue
        seen.add(key)
        yield case
        if built()[key_of(operation.method, operation.path)].is_empty:
            return
