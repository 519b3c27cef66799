"""Write examples/README.md from the examples: `python -m tests.shapes.table`."""

from __future__ import annotations

from collections.abc import Iterable

from clickhouse_byoc.infra.config.aws.node_pools import Architecture, PoolPurpose
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.platform import LoadBalancers
from clickhouse_byoc.infra.config.stack import AwsStackConfig, Cloud
from tests.shapes.shapes import EXAMPLES, Shape, shapes

PAGE = EXAMPLES / "README.md"
HEAD = (
    "example",
    "network",
    "egress",
    "private AWS endpoints",
    "KMS keys",
    "load balancers",
    "nodes",
)
GCP_HEAD = ("example", "network", "Cloud KMS keys", "load balancers", "nodes")
AZURE_HEAD = ("example", "network", "API server", "keys", "load balancers", "nodes")
INTRODUCTION = """\
# Examples

Whole stack files for different networks, keys and sizes. Each begins with a comment that says what
it is for. To use one:

1. Copy it to your project folder as `Pulumi.STACK.yaml`.
2. Change name, account, project or subscription, region, zones, networks and ids.
3. Run `byoc config check STACK` and `byoc preflight --stack STACK`, then `byoc up --stack STACK`.

The trials and the examples with many pools need [exemptions](../docs/policy-settings.md#trials),
which a new project has for their names.

Programs that use [the library](../docs/library.md) are in the folder `library`.

All examples are previewed in the tests. This page is written by `python -m tests.shapes.table`.
"""


def main() -> None:
    PAGE.write_text(page())


def page() -> str:
    aws = table(HEAD, (row(shape) for shape in shapes()))
    gcp = table(GCP_HEAD, (gcp_row(shape) for shape in shapes(Cloud.GCP)))
    azure = table(AZURE_HEAD, (azure_row(shape) for shape in shapes(Cloud.AZURE)))
    parts = ["## AWS\n", *aws, "\n## Google Cloud\n", *gcp, "\n## Azure\n", *azure]
    return "\n".join([INTRODUCTION, *parts]) + "\n"


def table(head: tuple[str, ...], rows: Iterable[str]) -> list[str]:
    return [line(*head), line(*("---" for _ in head)), *rows]


def gcp_row(shape: Shape) -> str:
    config = shape.config
    assert isinstance(config, GcpStackConfig)
    link = f"[{shape.name}]({shape.file.name})"
    if config.is_onboarding:
        return line(link, *["-"] * (len(GCP_HEAD) - 1))
    own = ", ".join(config.encryption.own_keys)
    data_keys = "; data keys" if config.encryption.tde else ""
    return line(
        link,
        gcp_network(config),
        (f"your own for {own}" if own else "new") + data_keys,
        balancers(config) + (", Private Service Connect" if offered(config) else ""),
        nodes(config),
    )


def gcp_network(config: GcpStackConfig) -> str:
    own, count = config.network.vpc, len(config.peering)
    if own is not None:
        return "your own" if own.host_project is None else "shared VPC"
    return f"new, {count} {'peer' if count == 1 else 'peers'}" if count else "new"


def offered(config: GcpStackConfig) -> bool:
    return config.endpoints.private_service_connect is not None


def azure_row(shape: Shape) -> str:
    config = shape.config
    assert isinstance(config, AzureStackConfig)
    link = f"[{shape.name}]({shape.file.name})"
    if config.is_onboarding:
        return line(link, *["-"] * (len(AZURE_HEAD) - 1))
    encryption, own = config.encryption, ", ".join(config.encryption.own_keys)
    whose = f"your own for {own}" if own else "new" if encryption.created_keys else "Microsoft's"
    return line(
        link,
        "your own" if config.network.vpc else "new, peered" if config.peering else "new",
        "private" if config.cluster.is_private else "listed networks",
        whose + ("; data keys" if encryption.tde else ""),
        balancers(config) + (", Private Link" if config.endpoints.private_link else ""),
        nodes(config),
    )


def row(shape: Shape) -> str:
    config = shape.config
    link = f"[{shape.name}]({shape.file.name})"
    if config.is_onboarding:
        return line(link, *["-"] * (len(HEAD) - 1))
    return line(
        link,
        network(config),
        config.network.egress.value,
        len(config.network.interface_endpoints) or "S3 only",
        keys(config),
        balancers(config),
        nodes(config),
    )


def network(config: AwsStackConfig) -> str:
    whose = "new" if config.network.vpc is None else "your own"
    count = len(config.peering)
    peers = f", {count} {'peer' if count == 1 else 'peers'}" if count else ""
    return f"{whose}, {len(config.network.zones)} zones{peers}"


def keys(config: AwsStackConfig) -> str:
    own = [
        name.removesuffix("_key_arn")
        for name, arn in config.encryption
        if name.endswith("_key_arn") and arn
    ]
    whose = f"your own for {', '.join(own)}" if own else "new"
    return f"{whose}; data keys" if config.encryption.tde else whose


def balancers(config: AwsStackConfig) -> str:
    endpoints = config.endpoints
    if endpoints.domain is None:
        return "none"
    kinds = ["private"] if endpoints.private else []
    kinds += ["public"] if endpoints.public_source_ranges else []
    by_controller = getattr(endpoints, "load_balancers", None) is LoadBalancers.CONTROLLER
    by = ", by your controller" if by_controller else ""
    return " and ".join(kinds) + by


def nodes(config: AwsStackConfig) -> str:
    def kinds(purpose: PoolPurpose) -> str:
        pools = [p for p in config.cluster.node_pools if p.purpose is purpose]
        names = {Architecture.X86: "x86", Architecture.ARM: "ARM"}
        return " and ".join(dict.fromkeys(names[pool.architecture] for pool in pools))

    many = f"{len(config.cluster.node_pools)} pools: "
    scaled = ", autoscaled" if config.cluster.autoscaler_for is not None else ""
    system, workload = kinds(PoolPurpose.SYSTEM), kinds(PoolPurpose.WORKLOAD)
    return f"{many}system {system}, workload {workload}{scaled}"


def line(*cells: object) -> str:
    return "| " + " | ".join(str(cell) for cell in cells) + " |"


if __name__ == "__main__":
    main()
