"""All boards."""

from clickhouse_byoc.panels.deployment import DEPLOYMENT, NODES
from clickhouse_byoc.panels.service import SERVICE
from clickhouse_byoc.panels.warehouse import KEEPERS, WAREHOUSE

BOARDS = (SERVICE, WAREHOUSE, KEEPERS, NODES, DEPLOYMENT)
