"""The dashboards of Grafana: the boards of `panels`, with addresses that never change."""

from clickhouse_byoc.components.kubernetes.monitoring.dashboards import Choice, Dashboard
from clickhouse_byoc.panels.deployment import DEPLOYMENT, NODES
from clickhouse_byoc.panels.service import SERVICE
from clickhouse_byoc.panels.warehouse import KEEPERS, WAREHOUSE

A_WAREHOUSE = Choice(name="warehouse", values_of="label_values(byoc:replica_info, warehouse)")
A_SERVICE = Choice(
    name="service",
    values_of='label_values(byoc:replica_info{warehouse=~"$warehouse"}, service)',
)

DASHBOARDS = (
    Dashboard(uid="byoc-services", board=SERVICE, choices=(A_WAREHOUSE, A_SERVICE)),
    Dashboard(uid="byoc-warehouses", board=WAREHOUSE, choices=(A_WAREHOUSE,)),
    Dashboard(uid="byoc-keeper", board=KEEPERS, choices=(A_WAREHOUSE,)),
    Dashboard(uid="byoc-nodes", board=NODES, choices=()),
    Dashboard(uid="byoc-platform", board=DEPLOYMENT, choices=()),
)
