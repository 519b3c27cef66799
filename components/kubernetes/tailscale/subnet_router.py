"""The Tailscale layer: a subnet router that only makes outbound connections."""

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.containers import (
    Compute,
    Container,
    Mount,
    Probe,
    SecretKey,
)
from clickhouse_byoc.components.kubernetes.flows import declared_flows
from clickhouse_byoc.components.kubernetes.images import image
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.names import (
    Feature,
    ImageName,
    Namespace,
    Priority,
    ServiceAccount,
)
from clickhouse_byoc.components.kubernetes.network_policies import (
    Surroundings,
    create_flow_policies,
)
from clickhouse_byoc.components.kubernetes.rights import Right, grant
from clickhouse_byoc.components.kubernetes.secrets import secret_data
from clickhouse_byoc.components.kubernetes.tailscale.args import SubnetRouterArgs
from clickhouse_byoc.components.kubernetes.volumes import memory_volume, scratch_volume
from clickhouse_byoc.components.kubernetes.workload import Children, Workload, with_foundation
from clickhouse_byoc.components.kubernetes.workloads import (
    create_deployment,
    create_service_account,
)

APP = "tailscale"
ROUTER_UID = 1000
LOCAL_PORT = 9002
KEY_SECRET = "tailscale-auth"  # noqa: S105 - the name of a Secret, not its content
KEY = "authkey"
STATE_SECRET = "tailscale-state"  # noqa: S105 - the name of a Secret, not its content
SCRATCH = Mount(volume="tmp", path="/tmp", read_only=False)  # noqa: S108 - a path in the pod
KEY_VOLUME, KEY_FOLDER = "key", "/run/tailnet-key"
"""The login container completes the key, which may come from a Secret of the user's own."""

# RBAC cannot limit the creation of Secrets to a name, so the stack creates an empty one.
STATE_RIGHT = Right(
    feature="identity",
    group="",
    resource="secrets",
    reasons={
        "get": "stays the same node of the tailnet after a restart",
        "patch": "keeps the node's key and state",
        "update": "keeps the node's key and state",
    },
    namespaces=(Namespace.TAILSCALE,),
    names=(STATE_SECRET,),
)


class SubnetRouter(pulumi.ComponentResource):
    """Advertises networks to the tailnet; its ACLs control access."""

    def __init__(
        self, name: str, args: SubnetRouterArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:kubernetes:SubnetRouter", name, None, opts)
        after = with_foundation(args.after, Namespace.TAILSCALE, Priority.CONTROL)
        children = Children(prefix=name, parent=self, after=after)
        create_flow_policies(
            children,
            args.deployment,
            declared_flows(args.deployment.features | {Feature.TAILSCALE}),
            Surroundings(deployment=args.deployment),
            (Namespace.TAILSCALE,),
        )
        create_router(children, args)
        self.register_outputs({})


def create_router(children: Children, args: SubnetRouterArgs) -> None:
    described = metadata(args.deployment, STATE_SECRET, APP, namespace=Namespace.TAILSCALE)
    state = k8s.core.v1.Secret(
        f"{children.prefix}-{STATE_SECRET}",
        metadata=described,
        # The router manages its content after the first start.
        opts=children.options(ignore_changes=["data", "stringData"]),
    )
    key = create_key(children, args)
    workload = router_workload(args)
    account = create_service_account(children, workload)
    bindings = grant(children, workload, (STATE_RIGHT,))
    # Two pods with the same identity would disconnect each other.
    create_deployment(children, workload, account, state, *key, *bindings, recreate=True)


def create_key(children: Children, args: SubnetRouterArgs) -> tuple[pulumi.Resource, ...]:
    if args.auth_key is None:
        return ()
    return (
        k8s.core.v1.Secret(
            f"{children.prefix}-{KEY_SECRET}",
            metadata=metadata(args.deployment, KEY_SECRET, APP, namespace=Namespace.TAILSCALE),
            data=secret_data({KEY: pulumi.Output.secret(args.auth_key)}),
            opts=children.options(),
        ),
    )


def router_workload(args: SubnetRouterArgs) -> Workload:
    return Workload(
        deployment=args.deployment,
        namespace=Namespace.TAILSCALE,
        name=APP,
        component="router",
        service_account=ServiceAccount.TAILSCALE,
        uid=ROUTER_UID,
        priority=Priority.CONTROL,
        init_containers=(login_container(args),),
        containers=(router_container(args),),
        config=() if args.auth_key is None else (pulumi.Output.secret(args.auth_key),),
        volumes=(scratch_volume(SCRATCH.volume, size_mib=64), memory_volume(KEY_VOLUME)),
        calls_api=True,
        awaited=args.await_workloads,
    )


def login_container(args: SubnetRouterArgs) -> Container:
    return Container(
        name="login",
        image=image(args.deployment, ImageName.CONTROL),
        command=("python", "-m", "control.controller.tailnet_login"),
        args=(
            f"--secret={STATE_SECRET}",
            f"--key-file={KEY_FOLDER}/{KEY}",
            f"--tags={','.join(args.tags)}",
            f"--server={(args.login_server or '').rstrip('/')}",
            *(["--flow-logs"] if args.flow_logs else []),
        ),
        secret_env={"TS_AUTHKEY": SecretKey(secret=args.existing_secret or KEY_SECRET, key=KEY)},
        compute=Compute(cpu="50m", cpu_limit="1", memory="192Mi"),
        mounts=(Mount(volume=KEY_VOLUME, path=KEY_FOLDER, read_only=False),),
    )


def router_container(args: SubnetRouterArgs) -> Container:
    tags = f" --advertise-tags={','.join(args.tags)}" if args.tags else ""
    server = f" --login-server={args.login_server.rstrip('/')}" if args.login_server else ""
    return Container(
        name=APP,
        image=image(args.deployment, ImageName.TAILSCALE),
        env={
            # Userspace networking: needs no device, capabilities or root.
            "TS_USERSPACE": "true",
            "TS_HOSTNAME": args.hostname or f"{args.deployment.name}-router",
            "TS_ROUTES": ",".join(args.routes),
            "TS_ACCEPT_DNS": "false",
            "TS_AUTH_ONCE": "true",
            "TS_KUBE_SECRET": STATE_SECRET,
            "TS_EXTRA_ARGS": f"--auth-key=file:{KEY_FOLDER}/{KEY}{tags}{server}",
            "TS_SOCKET": f"{SCRATCH.path}/tailscaled.sock",
            "TS_LOCAL_ADDR_PORT": f"$(LISTEN_ADDRESS):{LOCAL_PORT}",
            "TS_ENABLE_HEALTH_CHECK": "true",
            **({} if args.flow_logs else {"TS_NO_LOGS_NO_SUPPORT": "true"}),
        },
        compute=Compute(cpu="50m", cpu_limit="1", memory="192Mi"),
        ports={"local": LOCAL_PORT},
        mounts=(SCRATCH, Mount(volume=KEY_VOLUME, path=KEY_FOLDER)),
        readiness=Probe(path="/healthz", port="local"),
    )
