"""What a stack records about its cluster: where it is, and which one it is."""

import json
from dataclasses import dataclass
from urllib.parse import urlsplit

from clickhouse_byoc.common.kubeconfig import select_context
from clickhouse_byoc.common.kubeconfig.context import current_context
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.kubernetes.api import Api

IMPERSONATION = ("as", "as-uid", "as-groups", "as-user-extra")


@dataclass(frozen=True, kw_only=True)
class Connection:
    server: str
    kubeconfig: str
    has_password: bool = False
    """A plugin cannot supply the password of a user or a proxy, so the kubeconfig has it."""


def connection_for(name: str, environment: Environment) -> Connection:
    """The kubeconfig names the server, so no later command reaches another cluster by accident. It
    signs in with `byoc kube-token`, which uses the kubeconfig of whoever runs it."""
    context = current_context(select_context(environment, context=name))
    cluster = context.portable_cluster()
    plugin = {
        "apiVersion": "client.authentication.k8s.io/v1",
        "command": "byoc",
        "args": ["kube-token", "--context", name, "--server", context.server],
        "interactiveMode": "IfAvailable",
        "installHint": "byoc comes with this project: put its virtual environment on PATH",
    }
    kept = (*IMPERSONATION, "username", "password")
    user = {key: context.user[key] for key in kept if context.user.get(key)}
    if "username" not in user:
        user["exec"] = plugin
    document = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": name,
        "clusters": [{"name": name, "cluster": cluster}],
        "contexts": [{"name": name, "context": {"cluster": name, "user": name}}],
        "users": [{"name": name, "user": user}],
    }
    return Connection(
        server=context.server,
        kubeconfig=json.dumps(document, indent=2),
        has_password="username" in user or bool(urlsplit(cluster.get("proxy-url", "")).password),
    )


def cluster_identifier(api: Api) -> str:
    """Kubernetes has no cluster ID, but the namespace kube-system lives as long as the cluster."""
    namespace = api.find("/api/v1/namespaces/kube-system")
    if namespace is None:
        raise OperationError(f"{api.http.base_url} is not the API server of a Kubernetes cluster.")
    return str(namespace["metadata"]["uid"])
