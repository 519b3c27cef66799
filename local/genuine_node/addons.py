"""What every cluster has from its installer: the name service, and the API server's right to use
the kubelets."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.local.genuine_node.images import NAME_SERVICE_IMAGE
from clickhouse_byoc.local.genuine_node.plan import NAME_SERVICE
from clickhouse_byoc.local.pki import KUBELET_CLIENT

NAMESPACE = "kube-system"
NAME = "coredns"
LABELS = {"k8s-app": "kube-dns"}
"""Network policies know the name service by this label."""
RULES = (
    {
        "apiGroups": [""],
        "resources": ["services", "pods", "namespaces"],
        "verbs": ["list", "watch"],
    },
    {
        "apiGroups": ["discovery.k8s.io"],
        "resources": ["endpointslices"],
        "verbs": ["list", "watch"],
    },
)
COREFILE = """.:53 {
    errors
    ready
    kubernetes cluster.local in-addr.arpa {
        ttl 5
    }
}
"""

Document = dict[str, Any]


def documents() -> list[Document]:
    return [
        cluster_role_binding(
            "byoc-local-kubelet-clients", "system:kubelet-api-admin", user(KUBELET_CLIENT.user)
        ),
        {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": own(NAME)},
        {
            "apiVersion": "rbac.authorization.k8s.io/v1",
            "kind": "ClusterRole",
            "metadata": {"name": NAME},
            "rules": list(RULES),
        },
        cluster_role_binding(
            NAME, NAME, {"kind": "ServiceAccount", "name": NAME, "namespace": NAMESPACE}
        ),
        {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": own(NAME),
            "data": {"Corefile": COREFILE},
        },
        deployment(),
        service(),
    ]


def deployment() -> Document:
    container = {
        "name": NAME,
        "image": NAME_SERVICE_IMAGE,
        "args": ["-conf", "/etc/coredns/Corefile"],
        "ports": [{"containerPort": 53, "protocol": "UDP"}, {"containerPort": 53}],
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 8181}, "periodSeconds": 1},
        "volumeMounts": [{"name": "config", "mountPath": "/etc/coredns"}],
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": own(NAME),
        "spec": {
            "selector": {"matchLabels": LABELS},
            "template": {
                "metadata": {"labels": LABELS},
                "spec": {
                    "serviceAccountName": NAME,
                    "priorityClassName": "system-cluster-critical",
                    "tolerations": [{"operator": "Exists"}],
                    "containers": [container],
                    "volumes": [{"name": "config", "configMap": {"name": NAME}}],
                },
            },
        },
    }


def service() -> Document:
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": own("kube-dns"),
        "spec": {
            "clusterIP": NAME_SERVICE,
            "selector": LABELS,
            "ports": [
                {"name": "dns", "port": 53, "protocol": "UDP"},
                {"name": "dns-tcp", "port": 53, "protocol": "TCP"},
            ],
        },
    }


def cluster_role_binding(name: str, role: str, subject: Document) -> Document:
    return {
        "apiVersion": "rbac.authorization.k8s.io/v1",
        "kind": "ClusterRoleBinding",
        "metadata": {"name": name},
        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role},
        "subjects": [subject],
    }


def user(name: str) -> Document:
    return {"apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": name}


def own(name: str) -> Document:
    return {"name": name, "namespace": NAMESPACE, "labels": LABELS}
