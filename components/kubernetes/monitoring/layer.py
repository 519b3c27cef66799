"""The monitoring layer: metrics, alerts, dashboards and telemetry."""

import pulumi

from clickhouse_byoc.components.kubernetes.flows import declared_flows
from clickhouse_byoc.components.kubernetes.monitoring.alertmanager import create_alertmanager
from clickhouse_byoc.components.kubernetes.monitoring.args import MonitoringArgs
from clickhouse_byoc.components.kubernetes.monitoring.grafana import create_grafana
from clickhouse_byoc.components.kubernetes.monitoring.kube_state_metrics import (
    create_kube_state_metrics,
)
from clickhouse_byoc.components.kubernetes.monitoring.long_term import create_long_term
from clickhouse_byoc.components.kubernetes.monitoring.prometheus import URL, create_prometheus
from clickhouse_byoc.components.kubernetes.monitoring.telemetry import create_exporters
from clickhouse_byoc.components.kubernetes.names import Feature, Namespace, Priority
from clickhouse_byoc.components.kubernetes.network_policies import (
    Surroundings,
    create_flow_policies,
)
from clickhouse_byoc.components.kubernetes.workload import Children, with_foundation


class Monitoring(pulumi.ComponentResource):
    """Prometheus with Thanos, Alertmanager, Grafana, kube-state-metrics and the exporters."""

    prometheus_url: str
    """Address inside the cluster."""

    def __init__(
        self, name: str, args: MonitoringArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:kubernetes:Monitoring", name, None, opts)
        own_class = () if args.storage_class else (args.volumes_class,)
        needed = (*args.deployment.monitored_namespaces, Priority.OBSERVABILITY, *own_class)
        children = Children(prefix=name, parent=self, after=with_foundation(args.after, *needed))
        create_flow_policies(
            children,
            args.deployment,
            declared_flows(args.deployment.features | features(args)),
            Surroundings(deployment=args.deployment),
            (Namespace.MONITORING,),
        )
        account = create_prometheus(children, args)
        if args.thanos is not None:
            create_long_term(children, args, args.thanos, account)
        create_alertmanager(children, args)
        if args.kube_state_metrics:
            create_kube_state_metrics(children, args)
        if args.deployment.has_platform:
            create_exporters(children, args)
        if args.grafana is not None:
            create_grafana(children, args, args.grafana)
        self.prometheus_url = URL
        self.register_outputs(
            {"prometheus_url": self.prometheus_url, "has_receiver": args.alertmanager.has_receiver}
        )


def features(args: MonitoringArgs) -> set[Feature]:
    thanos = {Feature.THANOS} if args.thanos is not None else set()
    email = {Feature.ALERT_EMAIL} if args.alertmanager.email is not None else set()
    return {Feature.MONITORING} | thanos | email
