"""The plugin: the settings of the provider, and the table of its types over one API."""

from __future__ import annotations

import os

from clickhouse_byoc.local.plugins.gcp.api import Api
from clickhouse_byoc.local.plugins.gcp.config import CONFIG_KEYS, GcpConfig, read_config
from clickhouse_byoc.local.plugins.gcp.functions import FUNCTIONS, call_function
from clickhouse_byoc.local.plugins.gcp.table import TYPES
from clickhouse_byoc.local.plugins.provider import Props, Provider, UnsupportedTypeError


class GcpProvider(Provider):
    name = "gcp"
    sdk = "pulumi-gcp"
    config = CONFIG_KEYS

    def __init__(self) -> None:
        super().__init__()
        self.use(GcpConfig())

    def use(self, config: GcpConfig) -> None:
        self.api = Api(config)
        self.resources = {token: type_(self.api) for token, type_ in TYPES.items()}

    def configure(self, config: Props) -> None:
        self.use(read_config(config, os.environ))

    def invoke(self, token: str, args: Props) -> Props:
        if token not in FUNCTIONS:
            raise UnsupportedTypeError(self._unsupported_message("function", token, FUNCTIONS))
        return call_function(self.api, token, args)
