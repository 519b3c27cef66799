"""The program that creates the table for logs and adds Kubernetes events."""

from clickhouse_byoc.components.kubernetes.containers import Compute
from clickhouse_byoc.components.kubernetes.control_program import (
    CONTROL_UID,
    METRICS,
    VOLUMES,
    control_container,
)
from clickhouse_byoc.components.kubernetes.logs.args import LogsArgs
from clickhouse_byoc.components.kubernetes.names import (
    API_GROUP,
    Namespace,
    Priority,
    ServiceAccount,
)
from clickhouse_byoc.components.kubernetes.rights import Right, grant
from clickhouse_byoc.components.kubernetes.workload import Children, Workload
from clickhouse_byoc.components.kubernetes.workloads import (
    create_deployment,
    create_service_account,
)
from clickhouse_byoc.contract.log_store import (
    AGENT_SECRET,
    CREDENTIALS,
    EVENTS_VARIABLE,
    RETENTION_VARIABLE,
)

APP = "log-manager"

TABLE_RIGHTS = (
    Right(
        feature="log store",
        group="",
        resource="secrets",
        reasons={"get": "logs in to the log store to create its table"},
        namespaces=(Namespace.CLICKHOUSE,),
        names=(CREDENTIALS,),
    ),
    Right(
        feature="log store",
        group="",
        resource="secrets",
        reasons={"get": "checks that the password of the agents is valid"},
        namespaces=(Namespace.LOGS,),
        names=(AGENT_SECRET,),
    ),
    Right(
        feature="log store",
        group="",
        resource="secrets",
        reasons={"create": "gives the agents their password"},
        namespaces=(Namespace.LOGS,),
    ),
    Right(
        feature="log of access requests",
        group=API_GROUP,
        resource="accessrequests",
        reasons={"list": "stores who was given access, when and why"},
        namespaces=(Namespace.SYSTEM,),
    ),
)
EVENT_RIGHTS = (
    Right(
        feature="events",
        group="",
        resource="events",
        reasons={"list": "stores the events of all pods and nodes, which Kubernetes deletes soon"},
    ),
)


def create_manager(children: Children, args: LogsArgs) -> None:
    workload = manager_workload(args)
    account = create_service_account(children, workload)
    bindings = grant(children, workload, TABLE_RIGHTS + (EVENT_RIGHTS if args.events else ()))
    create_deployment(children, workload, account, *bindings, recreate=True)


def manager_workload(args: LogsArgs) -> Workload:
    container = control_container(
        args.deployment,
        APP,
        "control.log_store.manager",
        Compute(cpu="50m", cpu_limit="500m", memory="192Mi"),
        {
            RETENTION_VARIABLE: str(args.retention_days),
            EVENTS_VARIABLE: "true" if args.events else "false",
        },
    )
    return Workload(
        deployment=args.deployment,
        namespace=Namespace.SYSTEM,
        name=APP,
        component=APP,
        service_account=ServiceAccount.LOG_MANAGER,
        uid=CONTROL_UID,
        priority=Priority.OBSERVABILITY,
        containers=(container,),
        volumes=VOLUMES,
        calls_api=True,
        metrics=METRICS,
        awaited=args.await_workloads,
    )
