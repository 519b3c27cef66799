"""Permissions of the operator in the customer's account: the rows of the access role."""

from clickhouse_byoc.permissions.aws.operator.account import ACCOUNT
from clickhouse_byoc.permissions.aws.operator.cluster import CLUSTER
from clickhouse_byoc.permissions.aws.operator.encryption import ENCRYPTION
from clickhouse_byoc.permissions.aws.operator.hub import HUB
from clickhouse_byoc.permissions.aws.operator.logs import LOGS
from clickhouse_byoc.permissions.aws.operator.network import NETWORK
from clickhouse_byoc.permissions.aws.operator.peering import PEERING
from clickhouse_byoc.permissions.aws.operator.private_link import PRIVATE_LINK
from clickhouse_byoc.permissions.aws.operator.roles import ROLES
from clickhouse_byoc.permissions.aws.operator.storage import STORAGE

OPERATOR_ROWS = (
    *ACCOUNT,
    *NETWORK,
    *PEERING,
    *HUB,
    *PRIVATE_LINK,
    *ROLES,
    *ENCRYPTION,
    *STORAGE,
    *LOGS,
    *CLUSTER,
)

__all__ = ["OPERATOR_ROWS"]
