"""The platform layer: everything that the cluster needs before a warehouse can be created."""

import pulumi

from clickhouse_byoc.components.kubernetes.flows import declared_flows
from clickhouse_byoc.components.kubernetes.names import Feature, Namespace
from clickhouse_byoc.components.kubernetes.network_policies import (
    Clients,
    Surroundings,
    create_default_deny,
    create_flow_policies,
)
from clickhouse_byoc.components.kubernetes.platform.access import create_access
from clickhouse_byoc.components.kubernetes.platform.activator import create_activator
from clickhouse_byoc.components.kubernetes.platform.admission import create_admission
from clickhouse_byoc.components.kubernetes.platform.args import IngressArgs, PlatformArgs
from clickhouse_byoc.components.kubernetes.platform.certificates import create_certificates
from clickhouse_byoc.components.kubernetes.platform.cluster_autoscaler import (
    create_cluster_autoscaler,
)
from clickhouse_byoc.components.kubernetes.platform.controller import create_controller
from clickhouse_byoc.components.kubernetes.platform.custom_resources import create_custom_resources
from clickhouse_byoc.components.kubernetes.platform.deletion_guard import deletion_guards
from clickhouse_byoc.components.kubernetes.platform.foundation import create_foundation
from clickhouse_byoc.components.kubernetes.platform.ingress import create_ingress
from clickhouse_byoc.components.kubernetes.platform.load_balancers import Exposure
from clickhouse_byoc.components.kubernetes.platform.readers import create_readers
from clickhouse_byoc.components.kubernetes.workload import Children

OWN_NAMESPACES = (Namespace.SYSTEM, Namespace.INGRESS, Namespace.CLICKHOUSE)


class Platform(pulumi.ComponentResource):
    """Namespaces, storage, custom resources, controller, network policies and ingress."""

    foundation: tuple[pulumi.Resource, ...]
    """Namespaces, storage class and priority classes, which objects of other layers need."""
    crds: tuple[pulumi.Resource, ...]
    """The definitions of Warehouse and Service, which must exist before their objects."""
    public_hostname: pulumi.Output[str] | None
    private_hostname: pulumi.Output[str] | None

    def __init__(
        self, name: str, args: PlatformArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:kubernetes:Platform", name, None, opts)
        root = Children(prefix=name, parent=self)
        storage = args.storage_class or args.deployment.cloud.storage_class
        self.foundation = create_foundation(root, args.deployment, storage)
        children = Children(prefix=name, parent=self, after=self.foundation)
        create_policies(children, args)
        create_admission(children, args.deployment, args.admission)
        create_access(children, args.deployment)
        if args.readers is not None:
            create_readers(children, args.deployment, args.readers)
        self.crds = create_custom_resources(root, args.deployment, args.crds)
        informed = Children(prefix=name, parent=self, after=(*self.foundation, *self.crds))
        controller = create_controller(
            informed,
            args.deployment,
            args.buckets,
            args.autoscaling,
            args.releases,
            args.ingress,
            features(args),
            args.data_keys,
            storage,
            self.foundation,
        )
        # The API server enforces a deleted policy for about a second. The controller takes longer
        # to stop, and is deleted between the policies and what they protect.
        guarding = Children(prefix=name, parent=self, after=(*informed.after, controller))
        guards = deletion_guards(args.crds, is_guest=args.deployment.cloud.guest is not None)
        create_admission(guarding, args.deployment, guards)
        create_activator(informed, args.deployment, features(args))
        if args.cluster_autoscaler is not None:
            create_cluster_autoscaler(
                children, args.deployment, args.cluster_autoscaler, awaited=args.await_workloads
            )
        hostnames = (
            create_ingress(children, args.deployment, args.ingress, awaited=args.await_workloads)
            if args.ingress is not None
            else {}
        )
        if args.certificates is not None and args.ingress is not None:
            create_certificates(
                children, args.deployment, args.certificates, args.ingress.tls_secret
            )
        self.public_hostname = hostnames.get(Exposure.PUBLIC)
        self.private_hostname = hostnames.get(Exposure.PRIVATE)
        self.register_outputs({f"{key}_hostname": value for key, value in hostnames.items()})


def create_policies(children: Children, args: PlatformArgs) -> None:
    create_default_deny(children, args.deployment)
    create_flow_policies(
        children,
        args.deployment,
        declared_flows(features(args)),
        Surroundings(deployment=args.deployment, clients=clients(args.ingress)),
        OWN_NAMESPACES,
    )


def features(args: PlatformArgs) -> frozenset[Feature]:
    here = {
        Feature.INGRESS: args.ingress is not None,
        Feature.MYSQL: args.ingress is not None and args.ingress.mysql,
        Feature.METRICS_ENDPOINT: args.ingress is not None and args.ingress.metrics is not None,
        Feature.CLUSTER_AUTOSCALER: args.cluster_autoscaler is not None,
    }
    own = {feature for feature, present in here.items() if present}
    return args.deployment.features - here.keys() | own


def clients(ingress: IngressArgs | None) -> Clients:
    if ingress is None:
        return Clients()
    return Clients(
        public=ingress.public.source_ranges if ingress.public else (),
        private=ingress.private.source_ranges if ingress.private else (),
    )
