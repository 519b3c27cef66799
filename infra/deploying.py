"""Registers the deployment of a stack file, at the root of its stack."""

import asyncio
from pathlib import Path

import pulumi

from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.tailscale_key import find_auth_key


async def deploy(config: AnyConfig) -> None:
    """The engine starts the provider's plugin while a thread imports the program. Both are slow."""
    support = support_of(config.cloud)
    auth_key = find_auth_key(config.tailscale, Path(pulumi.get_root_directory()))
    provider = support.provider(config)
    program = await asyncio.to_thread(support.program)
    for name, value in program(config, provider, auth_key).outputs.items():
        pulumi.export(name, value)
