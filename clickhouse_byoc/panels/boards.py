"""All boards."""

from control.panels.deployment import DEPLOYMENT, NODES
from control.panels.service import SERVICE
from control.panels.warehouse import KEEPERS, WAREHOUSE

BOARDS = (SERVICE, WAREHOUSE, KEEPERS, NODES, DEPLOYMENT)
