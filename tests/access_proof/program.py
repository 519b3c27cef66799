"""The program of the proof: onboarding, or the AWS layers of a deployment without its cluster's
inside, for which no AWS call is made."""

from __future__ import annotations

import pulumi

from clickhouse_byoc.infra.aws import program as aws
from clickhouse_byoc.infra.aws.layers import Layers, create_layers
from clickhouse_byoc.infra.aws.private_link_layer import create_private_link
from clickhouse_byoc.infra.aws.provider import aws_provider
from clickhouse_byoc.infra.config import AwsStackConfig, load

HOSTNAME = "private.elb.amazonaws.com"
"""As the ingress in the cluster tells it."""


def build() -> None:
    config = load()
    if config.is_onboarding:
        aws.onboard(config)
        return
    for name, value in aws.layer_outputs(config, deploy(config)).items():
        pulumi.export(name, value)


def deploy(config: AwsStackConfig) -> Layers:
    provider = aws_provider(config)
    layers = create_layers(config, pulumi.ResourceOptions(providers=[provider]))
    create_private_link(config, pulumi.Output.from_input(HOSTNAME), provider)
    return layers
