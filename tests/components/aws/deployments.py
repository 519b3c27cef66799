"""Deployments that the tests of the AWS layers look at, each run once."""

import functools
from pathlib import Path
from typing import Any

import pulumi

from clickhouse_byoc.infra.aws import program as aws
from clickhouse_byoc.infra.aws.layers import create_layers
from clickhouse_byoc.infra.aws.network_layer import create_network
from clickhouse_byoc.infra.config import AwsStackConfig, load_file, parse
from clickhouse_byoc.infra.deploying import deploy
from tests.engine import Run, run
from tests.infra.config.documents import GOOD, ONBOARDING, Document, changed

PROJECT = Path(__file__).resolve().parents[3]


def deployed(config: AwsStackConfig, *, preview: bool = False) -> Run:
    return run(lambda: deploy(config), preview=preview)


@functools.cache
def example() -> Run:
    return deployed(load_file(PROJECT / "Pulumi.aws-example.yaml"))


@functools.cache
def small() -> Run:
    return deployed(parse(GOOD))


@functools.cache
def onboarding() -> Run:
    return run(lambda: aws.onboard(parse(ONBOARDING)))


def network_of(document: Document) -> Run:
    """The network layer alone, without flow logs, which stand on other layers."""
    config = parse(document)
    return run(lambda: create_network(config, None, pulumi.ResourceOptions()))


def with_change(path: str, value: Any) -> Run:
    """The AWS layers alone, which is quicker, of the good configuration with one change."""
    config = parse(changed(path, value))
    return run(lambda: create_layers(config, pulumi.ResourceOptions()))
