"""`python -m control.controller`: run the controller until it is stopped."""

import argparse
import asyncio
import os
import secrets
import signal
import socket
import sys
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import UTC, datetime

from prometheus_client import CollectorRegistry

from clickhouse_byoc.clouds.cloud import DEFAULT, VARIABLE, Cloud, find_cloud
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.common.health_server import serve
from clickhouse_byoc.common.kubeconfig.lightkube_clients import client_of_pod
from clickhouse_byoc.common.logs import configure_logs
from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.scaling import Mode
from clickhouse_byoc.controller.access_interfaces import AccessTools
from clickhouse_byoc.controller.autoscaler.autoscaler import Autoscaler, tick_forever
from clickhouse_byoc.controller.autoscaler.data_survey import DataSurvey, survey_forever
from clickhouse_byoc.controller.autoscaler.load_history import LoadHistory
from clickhouse_byoc.controller.autoscaler.metrics import AutoscalerMetrics
from clickhouse_byoc.controller.backups import table_restores
from clickhouse_byoc.controller.backups.interfaces import BackupTools
from clickhouse_byoc.controller.backups.metrics import BackupMetrics
from clickhouse_byoc.controller.backups.records import BackupRecords
from clickhouse_byoc.controller.backups.restore_repairs import RestoreRepairs
from clickhouse_byoc.controller.backups.search import BackupSearch, search_forever
from clickhouse_byoc.controller.clickhouse.access_users import SqlAccess
from clickhouse_byoc.controller.clickhouse.backups import SqlBackups
from clickhouse_byoc.controller.clickhouse.databases.sql_databases import SqlDatabases
from clickhouse_byoc.controller.clickhouse.databases.throttling import ThrottledDatabases
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql, Sql
from clickhouse_byoc.controller.cloud_upkeep import keep_up
from clickhouse_byoc.controller.collection.metrics import StorageMetrics
from clickhouse_byoc.controller.collection.passes import Passes, collect_forever
from clickhouse_byoc.controller.declared_users import DeclaredUsers
from clickhouse_byoc.controller.health import certificates, late_mutations, loss_survey, part_watch
from clickhouse_byoc.controller.health.exemptions import Exemptions
from clickhouse_byoc.controller.health.loss_survey import SURVEY_TIMEOUT, LossSurvey
from clickhouse_byoc.controller.health.rounds import check_forever
from clickhouse_byoc.controller.health.write_checks import WRITE_TIMEOUT, WriteChecks
from clickhouse_byoc.controller.keeper_recovery.definitions import KeeperDefinitions, SecretCopies
from clickhouse_byoc.controller.keeper_recovery.replicas import ReplicaRecovery
from clickhouse_byoc.controller.keeper_recovery.tools import RecoveryTools
from clickhouse_byoc.controller.kubernetes.access import KubeAccess
from clickhouse_byoc.controller.kubernetes.backups import KubeBackups
from clickhouse_byoc.controller.kubernetes.cached_client import CachedKube, scopes
from clickhouse_byoc.controller.kubernetes.client import KubeClient
from clickhouse_byoc.controller.kubernetes.cluster import KubernetesCluster
from clickhouse_byoc.controller.kubernetes.lease import Lease, renew_forever
from clickhouse_byoc.controller.kubernetes.volume_growth import expand_forever
from clickhouse_byoc.controller.kubernetes.watch_metrics import WatchMetrics
from clickhouse_byoc.controller.operator import Operator, run_operator
from clickhouse_byoc.controller.parallel_queries import ParallelMap
from clickhouse_byoc.controller.patch_cleanup import PatchCleanup, keep_cleaning
from clickhouse_byoc.controller.pipes.drivers import source_drivers
from clickhouse_byoc.controller.pipes.metrics import PipeMetrics
from clickhouse_byoc.controller.pipes.objects import KubePipes
from clickhouse_byoc.controller.pipes.tools import PipeTools
from clickhouse_byoc.controller.query_durations import QueryDurations, poll_forever
from clickhouse_byoc.controller.reconcile import identities
from clickhouse_byoc.controller.reconcile.journal import ControllerMetrics, Journal
from clickhouse_byoc.controller.reconcile.world import World

RID_LETTERS = "bcdfghjklmnpqrstvwxz0123456789"
RID_LENGTH = 6
SWITCH_INTERVAL_S = 0.001
"""After each read or write, a thread waits this long for every busy one. With Python's 5 ms, a
request takes more than a second while all objects get their first pass."""


def main() -> None:
    args = parse_arguments()
    configure_logs(level=args.log_level)
    cloud = find_cloud(args.cloud)
    registry = CollectorRegistry()
    kube = CachedKube(client_of_pod(), scopes(args.namespace), now)
    world = build_world(kube, registry, cloud, tailnet=args.tailnet)
    controller = build_controller(kube, world, HttpSql(), registry, args)
    serve(args.address, (args.health_port, args.metrics_port), registry, controller.problem)
    asyncio.run(controller.run_until_stopped())


@dataclass(kw_only=True)
class Controller:
    operator: Operator
    kube: CachedKube
    autoscaler: Autoscaler
    survey: DataSurvey
    query_durations: QueryDurations
    patch_cleanup: PatchCleanup
    write_checks: WriteChecks
    exemptions: Exemptions
    users: DeclaredUsers
    expiries: certificates.ServiceCertificates
    losses: LossSurvey
    parts: part_watch.PartWatch
    mutations: late_mutations.LateMutations
    passes: Passes
    backup_search: BackupSearch
    restores: table_restores.TableRestores
    repairs: RestoreRepairs
    identities: identities.IdentityReview
    lease: Lease
    cloud: Cloud
    has_monitoring: bool
    started: bool = False
    """This is False while another controller holds the lease and this one waits."""

    def problem(self) -> str | None:
        """Returns a problem that only a restart fixes. An unavailable API server is not one."""
        if not self.started:
            return None
        if not self.kube.alive:
            return "no events from the cluster are being received"
        return None if self.operator.alive else "the reconcile loop has stopped"

    async def run_until_stopped(self) -> None:
        sys.setswitchinterval(SWITCH_INTERVAL_S)
        stop_requested, taken = asyncio.Event(), asyncio.Event()
        for number in (signal.SIGTERM, signal.SIGINT):
            asyncio.get_running_loop().add_signal_handler(number, stop_requested.set)
        renewing = asyncio.create_task(renew_forever(self.lease, taken))
        try:
            await wait_for_first(stop_requested, taken)
            if not stop_requested.is_set():
                await self.act_until(stop_requested)
        finally:
            renewing.cancel()
            with suppress(ClusterError):  # otherwise it expires
                await asyncio.to_thread(self.lease.release)

    async def act_until(self, stop_requested: asyncio.Event) -> None:
        async with run_operator(self.operator, self.kube):
            self.started = True
            tasks = [
                asyncio.create_task(tick_forever(self.autoscaler)),
                asyncio.create_task(survey_forever(self.survey)),
                asyncio.create_task(poll_forever(self.query_durations)),
                asyncio.create_task(keep_cleaning(self.patch_cleanup)),
                asyncio.create_task(
                    collect_forever(self.passes, self.kube.listen, lambda: self.lease.is_held)
                ),
                asyncio.create_task(search_forever(self.backup_search, self.operator.may_act)),
                asyncio.create_task(check_forever(self.write_checks.due, self.operator.may_act)),
                asyncio.create_task(check_forever(self.exemptions.due, self.operator.may_act)),
                asyncio.create_task(check_forever(self.users.due, self.operator.may_act)),
                asyncio.create_task(
                    check_forever(self.losses.due, self.operator.may_act, loss_survey.EVERY)
                ),
                asyncio.create_task(
                    check_forever(self.parts.due, self.operator.may_act, part_watch.EVERY)
                ),
                asyncio.create_task(
                    check_forever(self.mutations.due, self.operator.may_act, late_mutations.EVERY)
                ),
                asyncio.create_task(
                    check_forever(self.restores.due, self.operator.may_act, table_restores.EVERY)
                ),
                asyncio.create_task(
                    check_forever(self.expiries.due, self.operator.may_act, certificates.EVERY)
                ),
                asyncio.create_task(
                    check_forever(self.identities.due, self.operator.may_act, identities.EVERY)
                ),
                asyncio.create_task(check_forever(self.repairs.due, self.operator.may_act)),
                asyncio.create_task(keep_up(self.kube, self.cloud, self.operator.may_act)),
            ]
            if self.has_monitoring:  # otherwise it has no right to look at those volumes
                tasks.append(asyncio.create_task(expand_forever(self.kube, self.lease)))
            try:
                await stop_requested.wait()
            finally:
                for task in tasks:
                    task.cancel()


async def wait_for_first(*events: asyncio.Event) -> None:
    waits = [asyncio.create_task(event.wait()) for event in events]
    await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
    for wait in waits:
        wait.cancel()


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m control.controller")
    parser.add_argument("--namespace", default=NAMESPACE)
    parser.add_argument("--cloud", default=os.environ.get(VARIABLE, DEFAULT))
    parser.add_argument("--address", default=os.environ.get("POD_IP", "127.0.0.1"))
    parser.add_argument("--health-port", type=int, default=8080)
    parser.add_argument("--metrics-port", type=int, default=9100)
    parser.add_argument("--prometheus-url", default=os.environ.get("PROMETHEUS_URL", ""))
    parser.add_argument(
        "--autoscaling",
        type=Mode,
        default=Mode(os.environ.get("AUTOSCALING", Mode.APPLY)),
        help="highest autoscaling mode that services may use: off, recommend or apply",
    )
    parser.add_argument(
        "--tailnet",
        action="store_true",
        default=os.environ.get("TAILNET") == "true",
        help="open a network path from the Tailscale router for each active access request",
    )
    parser.add_argument("--log-level", default="INFO")
    return parser.parse_args()


def build_world(
    kube: CachedKube, registry: CollectorRegistry, cloud: Cloud, *, tailnet: bool = False
) -> World:
    cluster = KubernetesCluster(kube, clock=now, server_cloud=cloud.servers, cloud=cloud.name)
    sql, store = HttpSql(), cloud.backup_store()
    return World(
        cluster=cluster,
        databases=ThrottledDatabases(SqlDatabases(sql)),
        journal=Journal(cluster=cluster, metrics=ControllerMetrics(registry)),
        clock=now,
        new_id=new_rid,
        data_keys=cloud.data_keys(now),
        recovery=RecoveryTools(
            definitions=KeeperDefinitions(),
            copies=SecretCopies(kube),
            replicas=ReplicaRecovery(sql=sql),
        ),
        backups=BackupTools(
            objects=KubeBackups(kube, clock=now, scheme=store.scheme),
            sql=SqlBackups(sql),
            store=store,
            metrics=BackupMetrics(registry),
        ),
        pipes=PipeTools(objects=KubePipes(kube), drivers=source_drivers(kube, cluster)),
        access=AccessTools(
            objects=KubeAccess(kube, clock=now, tailnet=tailnet), sql=SqlAccess(sql)
        ),
    )


def build_controller(
    kube: CachedKube, world: World, sql: Sql, registry: CollectorRegistry, args: argparse.Namespace
) -> Controller:
    cluster, namespace = world.cluster, args.namespace
    lease = Lease(kube.client, os.environ.get("POD_NAME") or socket.gethostname())
    query_durations = QueryDurations(
        cluster=cluster, sql=sql, namespace=namespace, clock=now, ask=ParallelMap()
    )
    quick_sql = replace(sql, statement_timeout=WRITE_TIMEOUT) if isinstance(sql, HttpSql) else sql
    patient_sql = replace(sql, query_timeout=SURVEY_TIMEOUT) if isinstance(sql, HttpSql) else sql
    expiries = certificates.ServiceCertificates(kube=kube, cluster=cluster, namespace=namespace)
    losses = LossSurvey(kube=kube, cluster=cluster, sql=patient_sql, namespace=namespace, clock=now)
    registry.register(expiries)
    registry.register(WatchMetrics(kube))
    registry.register(query_durations)
    registry.register(StorageMetrics(kube, namespace))
    registry.register(PipeMetrics(kube, namespace))
    return Controller(
        operator=Operator(world, may_act=lambda: lease.is_held),
        kube=kube,
        autoscaler=build_autoscaler(kube, registry, args),
        survey=DataSurvey(
            cluster=cluster,
            databases=world.databases,
            namespace=namespace,
            clock=now,
            ask=ParallelMap(),
        ),
        query_durations=query_durations,
        patch_cleanup=PatchCleanup(
            cluster=cluster, sql=sql, namespace=namespace, ask=ParallelMap()
        ),
        write_checks=WriteChecks(
            cluster=cluster,
            sql=quick_sql,
            namespace=namespace,
            clock=now,
        ),
        exemptions=Exemptions(cluster=cluster, sql=sql, namespace=namespace),
        users=DeclaredUsers(kube=kube, cluster=cluster, sql=sql, namespace=namespace),
        expiries=expiries,
        losses=losses,
        parts=part_watch.PartWatch(survey=losses, sql=sql, clock=now),
        mutations=late_mutations.LateMutations(
            cluster=cluster, sql=sql, namespace=namespace, clock=now
        ),
        passes=Passes(kube=kube, cluster=cluster, namespace=namespace, clock=now),
        backup_search=BackupSearch(
            records=BackupRecords(tools=world.backups, cluster=cluster, namespace=namespace),
            clock=now,
        ),
        restores=table_restores.TableRestores(
            kube=kube,
            cluster=cluster,
            tools=world.backups,
            sql=patient_sql,
            namespace=namespace,
            clock=now,
        ),
        repairs=RestoreRepairs(
            cluster=cluster, tools=world.backups, sql=patient_sql, namespace=namespace, clock=now
        ),
        identities=identities.IdentityReview(
            cluster=cluster, tools=world.backups, namespace=namespace, clock=now
        ),
        lease=lease,
        has_monitoring=bool(args.prometheus_url),
        cloud=find_cloud(args.cloud),
    )


def build_autoscaler(
    kube: KubeClient, registry: CollectorRegistry, args: argparse.Namespace
) -> Autoscaler:
    url = args.prometheus_url
    return Autoscaler(
        kube=kube,
        namespace=args.namespace,
        measured=LoadHistory(Prometheus(url)) if url else None,
        instruments=AutoscalerMetrics(registry),
        clock=now,
        most=args.autoscaling,
    )


def now() -> datetime:
    return datetime.now(UTC)


def new_rid() -> str:
    return "".join(secrets.choice(RID_LETTERS) for _ in range(RID_LENGTH))


if __name__ == "__main__":
    main()
