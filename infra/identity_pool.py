"""The identities that a deployment creates in advance, for the controller to give to warehouses."""

import re

import pulumi

from clickhouse_byoc.components.recorded import read_records
from clickhouse_byoc.contract.separation import POOL_ACCOUNT, pool_accounts
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.log_store import all_warehouses
from clickhouse_byoc.infra.nesting import nested_name


def find_pool(
    config: AwsStackConfig | GcpStackConfig | AzureStackConfig,
    opts: pulumi.ResourceOptions,
    limit: int | None = None,
) -> tuple[str, ...]:
    """Returns the names of the accounts. The pool never shrinks, because only the cluster knows
    which of them have data. It does not grow beyond `limit`."""
    unlisted = {each.name for each in all_warehouses(config)} - {*config.storage.warehouse_buckets}
    own = re.compile(rf"::{re.escape(nested_name('', opts))}[^:]*{POOL_ACCOUNT}(\d+)[^:]*$")
    recorded = [int(found[1]) for urn in read_records() if (found := own.search(urn))]
    wanted = len(unlisted) + config.storage.spare_identities
    return pool_accounts(max([wanted if limit is None else min(wanted, limit), *recorded]))
