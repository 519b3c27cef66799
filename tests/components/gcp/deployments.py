"""Deployments on Google Cloud that the tests look at, each run once."""

import functools

from clickhouse_byoc.infra.config import load_file, parse
from clickhouse_byoc.infra.deploying import deploy
from tests.engine import Run, run
from tests.engine_gcp_outputs import LOOKUPS
from tests.infra.config.documents import Document
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.shapes.shapes import shape


def deployed(document: Document, *, preview: bool = False) -> Run:
    return run(lambda: deploy(parse(document)), preview=preview, lookups=LOOKUPS)


@functools.cache
def small() -> Run:
    return deployed(GOOD_GCP)


@functools.cache
def example(name: str) -> Run:
    return run(lambda: deploy(load_file(shape(name).file)), lookups=LOOKUPS)
