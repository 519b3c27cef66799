"""Gives the load balancers of the ingress the settings that their Services cannot ask for."""

import asyncio
from collections.abc import Callable
from datetime import timedelta

import structlog

from clickhouse_byoc.clouds.cloud import Cloud
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.names import FACTS, SYSTEM_NAMESPACE
from clickhouse_byoc.controller.kubernetes.client import KubeClient

CHECK_INTERVAL = timedelta(minutes=2)

log = structlog.get_logger("load-balancers")


async def keep_draining(kube: KubeClient, cloud: Cloud, may_act: Callable[[], bool]) -> None:
    """Keeps the draining time of the load balancers long. The cloud creates their target groups
    after the controller has started, and again for each new port."""
    while True:
        try:
            if may_act():
                await asyncio.to_thread(ensure_draining, kube, cloud)
        except ClusterError as error:
            log.warning("load balancers may cut queries during a drain", error=str(error))
        except Exception:
            log.exception("unexpected error while checking load balancers")
        await asyncio.sleep(CHECK_INTERVAL.total_seconds())


def ensure_draining(kube: KubeClient, cloud: Cloud) -> None:
    facts = (kube.find("ConfigMap", SYSTEM_NAMESPACE, FACTS) or {}).get("data") or {}
    has_ingress = "host_pattern" in facts
    if has_ingress:
        for name in cloud.ensure_draining(facts["deployment"], facts["region"]):
            log.info("load balancer now waits for running queries", target=name)
