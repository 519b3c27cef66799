"""Checks what a deployment in an existing cluster does not create itself. Changes nothing."""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from clickhouse_byoc.components.kubernetes.images import is_unpublished
from clickhouse_byoc.components.kubernetes.names import ImageName, Namespace
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import GROUP, NAMESPACE
from clickhouse_byoc.errors import InvalidRequestError, OperationError
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.environment import LOCAL_CLUSTER, Environment
from clickhouse_byoc.infra.images.deployed import images_of
from clickhouse_byoc.infra.kubernetes import limits, nodes
from clickhouse_byoc.infra.kubernetes.api import Api, open_api
from clickhouse_byoc.infra.kubernetes.buckets import bucket_results
from clickhouse_byoc.infra.kubernetes.enforcement import enforcement_result
from clickhouse_byoc.infra.kubernetes.network_checks import k3s_balancer_results, network_results
from clickhouse_byoc.infra.kubernetes.owner_secrets import read_secrets
from clickhouse_byoc.infra.kubernetes.ownership import conflict, find_existing, shared_names
from clickhouse_byoc.infra.kubernetes.role_checks import agent_results, role_results
from clickhouse_byoc.infra.log_store import all_warehouses
from clickhouse_byoc.infra.preflight.account_check import AccountCheck, CheckResult, Group, Outcome
from clickhouse_byoc.infra.preflight.finding import ok, problem, unknown, warning
from clickhouse_byoc.infra.preflight.images import check_images

OLDEST = (1, 33)
OPENSHIFT = "/apis/security.openshift.io/v1"
NO_OPENSHIFT = (
    "OpenShift is not supported: it refuses the fixed user IDs of the pods, and the network"
    " policies would block its DNS on port 5353"
)
RBAC = "rbac.authorization.k8s.io"
IN_NAMESPACES = (
    *(("", kind) for kind in ("configmaps", "secrets", "services", "serviceaccounts")),
    *(("apps", kind) for kind in ("deployments", "statefulsets")),
    *((RBAC, kind) for kind in ("roles", "rolebindings")),
    ("networking.k8s.io", "networkpolicies"),
    ("policy", "poddisruptionbudgets"),
    *((GROUP, kind) for kind in ("warehouses", "services")),
)


@dataclass(frozen=True, kw_only=True)
class Checker:
    api: Api
    config: KubernetesStackConfig
    environment: Environment

    @cached_property
    def all_nodes(self) -> list[Document]:
        return list(self.api.list("/api/v1/nodes"))

    @property
    def pools(self) -> dict[str, list[Document]]:
        """The usable nodes, by the key that chooses them."""
        cluster = self.config.cluster
        chosen = {"workloadNodes": cluster.workload_nodes, "systemNodes": cluster.system_nodes}
        return {k: nodes.usable_nodes(self.all_nodes, v.placement()) for k, v in chosen.items()}

    def version(self) -> Iterator[CheckResult]:
        text = (self.api.find("/version") or {}).get("gitVersion", "")
        if tuple(map(int, re.findall(r"\d+", text)[:2])) >= OLDEST:
            yield ok("cluster", "version", text)
        else:
            right = f"Upgrade the cluster to {OLDEST[0]}.{OLDEST[1]} or newer"
            yield problem("cluster", "version", f"It runs {text or 'an unknown version'}", right)

    def rights(self) -> Iterator[CheckResult]:
        """The deployment creates roles with rights that their creator must be allowed to give."""
        shared = (path.split("/") for path in shared_names())
        kinds = [(parts[2] if parts[1] == "apis" else "", parts[-1], "") for parts in shared]
        kinds += [(group, kind, NAMESPACE) for group, kind in IN_NAMESPACES]
        wanted = [(verb, *kind) for kind in kinds for verb in ("create", "patch", "delete")]
        wanted += [
            (v, RBAC, k, "") for k in ("roles", "clusterroles") for v in ("escalate", "bind")
        ]
        missing = [
            f"{verb} {kind}"
            for verb, group, kind, namespace in wanted
            if not self.api.allows(verb=verb, group=group, resource=kind, namespace=namespace)
        ]
        if missing:
            more = f", and {len(missing) - 6} more" if len(missing) > 6 else ""
            found = f"You may not {', '.join(missing[:6])}{more}"
            yield problem("cluster", "rights", found, "Use the context of a cluster administrator")
        else:
            yield ok("cluster", "rights", "You may create and delete everything")

    def earlier_installation(self) -> Iterator[CheckResult]:
        existing = list(find_existing(self.api))
        if refusal := conflict(existing, self.config.name):
            yield problem("cluster", "names", *refusal)
        else:
            found = f"It has the deployment {self.config.name}" if existing else "All are free"
            yield ok("cluster", "names", found)

    def storage_class(self) -> Iterator[CheckResult]:
        classes = list(self.api.list(limits.CLASSES))
        return limits.storage_class_results(self.config.cluster.storage_class, classes)

    def zones(self) -> Iterator[CheckResult]:
        return limits.node_results(self.config.hosting, self.all_nodes)

    def room(self) -> Iterator[CheckResult]:
        """An autoscaler of the cluster may add nodes, so `byoc up` does not insist on this."""
        config, pools = self.config, self.pools
        if empty := [key for key, usable in pools.items() if not usable]:
            right = f"Check the selector and tolerations of byoc:cluster.{empty[0]}"
            yield problem("nodes", "room", "No node accepts the pods", right)
            return
        pods = self.api.list(
            "/api/v1/pods", fieldSelector="status.phase!=Succeeded,status.phase!=Failed"
        )
        others = (pod for pod in pods if pod["metadata"]["namespace"] not in set(Namespace))
        free = nodes.free_room(self.all_nodes, others)
        workload, system = ([node["metadata"]["name"] for node in pools[key]] for key in pools)
        steady, resize = nodes.warehouse_pods(all_warehouses(config), config.hosting)
        whole = nodes.demand_of(config.hosting.requests(nodes.PLATFORM))
        platform = [nodes.Demand(whole.cpus / 4, whole.gib / 4)] * 4
        needed = f"The deployment requests about {nodes.total([*steady, whole])}"
        if left := [*nodes.place(steady, free, workload), *nodes.place(platform, free, system)]:
            found = f"{needed}. There is no room for {nodes.total(left)} of that"
            yield problem("nodes", "room", found, "Add nodes, or set byoc:trial to true to try it")
        elif left := list(nodes.place(resize, free, workload)):
            found = f"{needed}. A resize starts new replicas first, and lacks {nodes.total(left)}"
            yield warning("nodes", "room", found, "Add nodes, unless an autoscaler does")
        else:
            yield ok("nodes", "room", f"{needed}, and there is room for a resize")

    def network(self) -> Iterator[CheckResult]:
        yield from network_results(self.api, self.config.cluster, self.all_nodes)
        yield from k3s_balancer_results(self.config.endpoints, self.all_nodes)

    def enforcement(self) -> Iterator[CheckResult]:
        yield enforcement_result(self.api, self.config.cluster)

    def buckets(self) -> Iterator[CheckResult]:
        access = read_secrets(self.api, self.config, self.project).buckets
        return bucket_results(access, self.config.storage.buckets, self.environment, writes=True)

    def role(self) -> Iterator[CheckResult]:
        """Another webhook may give pods their token, so `byoc up` does not insist on this."""
        if self.config.storage.pod_identities:
            return agent_results(self.api)
        return role_results(self.api, self.config.storage.service_account_annotations)

    def issuer(self) -> Iterator[CheckResult]:
        name = self.config.endpoints.cluster_issuer
        if name and not self.api.find(f"/apis/cert-manager.io/v1/clusterissuers/{name}"):
            right = "Create it with cert-manager, or use byoc:endpoints.tlsSecret"
            yield problem("endpoints", f"ClusterIssuer {name}", "It does not exist", right)

    def images(self) -> Iterator[CheckResult]:
        usable = [node for pool in self.pools.values() for node in pool]
        processors = sorted({node["status"]["nodeInfo"]["architecture"] for node in usable})
        return check_images(self.config, self.environment, tuple(processors), self.loaded_images)

    def control_image(self) -> Iterator[CheckResult]:
        reference = images_of(self.config)[ImageName.CONTROL]
        is_there = self.environment.get(LOCAL_CLUSTER) or reference in self.loaded_images
        if is_unpublished(reference) and not is_there:
            right = "Push it to a registry, or load it into the nodes: docs/kubernetes.md"
            yield problem("images", "control", f"No registry has {reference}", right)

    @property
    def loaded_images(self) -> set[str]:
        """Returns the images that every usable node has, for example after `kind load`."""
        on_nodes = [
            {name.removeprefix("docker.io/") for image in images for name in image["names"] or ()}
            for pool in self.pools.values()
            for images in (node["status"].get("images") or () for node in pool)
        ]
        return set.intersection(*on_nodes) if on_nodes else set()

    @property
    def project(self) -> Path:
        """The folder of Pulumi.yaml, as `byoc` finds it."""
        here = Path.cwd()
        return next(
            (each for each in (here, *here.parents) if (each / "Pulumi.yaml").exists()), here
        )


Step = Callable[[Checker], Iterable[CheckResult]]
CHECKS: tuple[tuple[str, Group, Step], ...] = (
    ("Version of Kubernetes", Group.CLUSTER, Checker.version),
    ("Rights in the cluster", Group.IAM, Checker.rights),
    ("Earlier installation", Group.CLUSTER, Checker.earlier_installation),
    ("Storage class", Group.STORAGE, Checker.storage_class),
    ("Zones", Group.CLUSTER, Checker.zones),
    ("Room on the nodes", Group.CLUSTER, Checker.room),
    ("Network policies", Group.NETWORK, Checker.network),
    ("Enforcement of network policies", Group.NETWORK, Checker.enforcement),
    ("Secrets and buckets", Group.STORAGE, Checker.buckets),
    ("Role for the buckets", Group.IAM, Checker.role),
    ("Certificate issuer", Group.NETWORK, Checker.issuer),
    ("Images", Group.IMAGES, Checker.images),
)
BEFORE_UP: tuple[Step, ...] = (
    *(Checker.version, Checker.storage_class, Checker.network),
    *(Checker.buckets, Checker.issuer, Checker.control_image),
)
"""The program itself refuses to take over objects, and to leave Keeper open."""


def run_checks(config: KubernetesStackConfig, environment: Environment) -> list[AccountCheck]:
    results = run_steps(config, environment, [step for _, _, step in CHECKS])
    return [
        AccountCheck(name=name, action="byoc up", group=group, results=found)
        for (name, group, _), found in zip(CHECKS, results, strict=False)
    ]


def problems_before_up(
    config: KubernetesStackConfig, environment: Environment
) -> list[CheckResult]:
    results = (each for found in run_steps(config, environment, BEFORE_UP) for each in found)
    return [each for each in results if each.outcome is Outcome.PROBLEM]


def run_steps(
    config: KubernetesStackConfig, environment: Environment, steps: Iterable[Step]
) -> list[tuple[CheckResult, ...]]:
    """Returns only one problem if the cluster does not answer, or is OpenShift."""
    try:
        with open_api(config.cluster.context, environment) as api:
            api.find("/api")
            if api.find(OPENSHIFT):
                return [(problem("cluster", "OpenShift", NO_OPENSHIFT, "Use another cluster"),)]
            checker = Checker(api=api, config=config, environment=environment)
            return [run_step(checker, step) for step in steps]
    except OperationError as error:
        return [(problem("cluster", "byoc:cluster.context", error.problem, error.remedy),)]


def run_step(checker: Checker, step: Step) -> tuple[CheckResult, ...]:
    try:
        return tuple(step(checker))
    except OperationError as error:
        result = problem if isinstance(error, InvalidRequestError) else unknown
        return (result("cluster", step.__name__.replace("_", " "), error.problem, error.remedy),)
