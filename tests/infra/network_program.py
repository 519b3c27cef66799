"""The program of the network's life: its layer alone."""

from __future__ import annotations

import pulumi

from clickhouse_byoc.infra.aws.network_layer import create_network
from clickhouse_byoc.infra.aws.provider import aws_provider
from clickhouse_byoc.infra.config import load


def build() -> None:
    config = load()
    opts = pulumi.ResourceOptions(providers=[aws_provider(config)])
    create_network(config, None, opts)
