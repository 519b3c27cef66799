"""The layer that collects logs. They are stored in a warehouse of the deployment."""

from dataclasses import replace

import pulumi

from clickhouse_byoc.components.kubernetes.flows import declared_flows
from clickhouse_byoc.components.kubernetes.logs.agent import create_agent
from clickhouse_byoc.components.kubernetes.logs.args import LogsArgs
from clickhouse_byoc.components.kubernetes.logs.manager import create_manager
from clickhouse_byoc.components.kubernetes.names import Feature, Namespace, ServiceAccount
from clickhouse_byoc.components.kubernetes.network_policies import (
    Surroundings,
    create_default_deny,
    create_flow_policies,
)
from clickhouse_byoc.components.kubernetes.platform.foundation import create_namespace
from clickhouse_byoc.components.kubernetes.platform.readers import LOG_READER_RIGHTS, create_readers
from clickhouse_byoc.components.kubernetes.rights import Holder, Right, bind
from clickhouse_byoc.components.kubernetes.workload import Children

POD_SECURITY_LEVEL = "privileged"
"""The other levels forbid folders of the node. Admission policies forbid everything else."""


class Logs(pulumi.ComponentResource):
    """Agents on all nodes, and the program that manages their table."""

    def __init__(
        self, name: str, args: LogsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:kubernetes:Logs", name, None, opts)
        outside = Children(prefix=name, parent=self, after=args.after)
        namespace = create_namespace(
            outside, args.deployment, Namespace.LOGS, level=POD_SECURITY_LEVEL
        )
        children = replace(outside, after=(*args.after, namespace))
        create_default_deny(children, args.deployment, (Namespace.LOGS,))
        create_flow_policies(
            children,
            args.deployment,
            declared_flows(args.deployment.features | {Feature.LOGS}),
            Surroundings(deployment=args.deployment),
            (Namespace.LOGS,),
        )
        if args.readers is not None:
            create_readers(children, args.deployment, args.readers, LOG_READER_RIGHTS)
        if Feature.MONITORING in args.deployment.features:
            admit_prometheus(children, args)
        create_manager(children, args)
        create_agent(children, args)
        self.register_outputs({})


def admit_prometheus(children: Children, args: LogsArgs) -> None:
    name = ServiceAccount.PROMETHEUS
    subject = {"kind": "ServiceAccount", "name": name, "namespace": Namespace.MONITORING}
    discovery = Right(
        feature="discovery",
        group="",
        resource="pods",
        reasons=dict.fromkeys(("list", "watch"), "finds the agents, to scrape them"),
        namespaces=(Namespace.LOGS,),
    )
    holder = Holder(deployment=args.deployment, name=name, component=name, subject=subject)
    bind(children, holder, (discovery,))
