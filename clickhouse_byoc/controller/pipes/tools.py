"""What a pass over a pipe works with."""

from collections.abc import Mapping
from dataclasses import dataclass

from clickhouse_byoc.contract.destinations import Resolver
from clickhouse_byoc.contract.pipes.sources import SourceKind
from clickhouse_byoc.controller.host_names import find_addresses
from clickhouse_byoc.controller.pipes.objects import KubePipes
from clickhouse_byoc.controller.pipes.source import SourceDriver


@dataclass(frozen=True, kw_only=True)
class PipeTools:
    objects: KubePipes
    drivers: Mapping[SourceKind, SourceDriver]
    resolve: Resolver = find_addresses
