"""The program without the layers inside the cluster, which make no calls to Google Cloud."""

import pulumi

from clickhouse_byoc.infra.config import load
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.gcp.connections import create_peerings, create_private_service_connect
from clickhouse_byoc.infra.gcp.layers import create_layers
from clickhouse_byoc.infra.gcp.program import create_endpoints, layer_outputs, onboard
from clickhouse_byoc.infra.gcp.provider import gcp_provider

ADDRESS = "10.255.0.9"
"""Of the private load balancer, as the ingress in the cluster tells it."""


def build() -> None:
    config = load()
    assert isinstance(config, GcpStackConfig)
    create(config)


def create(config: GcpStackConfig) -> None:
    if config.is_onboarding:
        onboard(config)
        return
    provider = gcp_provider(config)
    layers = create_layers(config, provider)
    subnet = layers.network.subnet
    opts = pulumi.ResourceOptions(providers=[provider])
    create_peerings(config, subnet, opts)
    list(create_endpoints(config, layers, opts))
    create_private_service_connect(config, subnet, pulumi.Output.from_input(ADDRESS), provider)
    for name, value in layer_outputs(config, layers).items():
        pulumi.export(name, value)
