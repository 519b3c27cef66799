"""Typed configuration of a stack: the keys of the byoc: namespace."""

from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.config.document import load, load_file
from clickhouse_byoc.infra.config.parsing import parse
from clickhouse_byoc.infra.config.problem import ConfigError, Problem
from clickhouse_byoc.infra.config.stack import AwsStackConfig, StackKind

StackConfig = AwsStackConfig
"""Its name in earlier releases."""

__all__ = [
    "AnyConfig",
    "AwsStackConfig",
    "ConfigError",
    "Problem",
    "StackConfig",
    "StackKind",
    "load",
    "load_file",
    "parse",
]
