"""Refuses a database that the whole internet can reach, unless the configuration means it.

This is no part of the validation, so that such a deployment can still be read and deleted.
"""

from collections.abc import Iterator

from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.config.problem import ConfigError, Problem
from clickhouse_byoc.policies.cidrs import open_ranges, widest_ranges

REMEDY = (
    "List only the networks that need access. If it is meant, set byoc:endpoints.openToInternet to"
    " true; the policies then also need an exemption: docs/network.md#open-to-the-internet"
)


def refuse_open_database(config: AnyConfig) -> None:
    """Raises ConfigError."""
    if problems := tuple(find_open_database(config)):
        raise ConfigError(config.name, problems)


def find_open_database(config: AnyConfig) -> Iterator[Problem]:
    """Judges the sources of both load balancers together, as the policies judge each."""
    endpoints = config.endpoints
    if endpoints.domain is None or endpoints.open_to_internet:
        return
    sources = {"endpoints.publicSourceRanges": endpoints.public_source_ranges}
    if endpoints.private:
        sources["endpoints.privateSourceRanges"] = endpoints.private_source_ranges
        if isinstance(config, KubernetesStackConfig):
            sources["cluster.networks"] = config.cluster.networks
    together = [network for networks in sources.values() for network in networks]
    if open_ranges(map(str, together)):
        widest = min(together, key=lambda network: network.prefixlen)
        yield Problem(
            field=f"byoc:{next(key for key, networks in sources.items() if widest in networks)}",
            held=widest_ranges(together),
            wrong="opens the database to the whole internet",
            right=REMEDY,
        )
