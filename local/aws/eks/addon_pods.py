"""The add-ons that run in the local cluster: cert-manager and external-dns."""

from __future__ import annotations

import os
from collections.abc import Iterator
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from typing import Any

import yaml
from lightkube import ApiError, Client, KubeConfig, codecs
from lightkube.resources.core_v1 import Namespace
from lightkube.resources.rbac_authorization_v1 import ClusterRoleBinding

from clickhouse_byoc.local.aws.eks.errors import invalid
from clickhouse_byoc.local.aws.eks.updates import Document
from clickhouse_byoc.local.go_tools import (
    CERT_MANAGER,
    CERT_MANAGER_MODULE,
    EXTERNAL_DNS,
    module_source,
)
from clickhouse_byoc.local.internet import acme

ADDON_IMAGES = {CERT_MANAGER.name: acme.CERT_MANAGER_IMAGE, EXTERNAL_DNS.name: "eks/external-dns"}
"""Maps each add-on to its image."""
EXTERNAL_DNS_FLAGS = {
    "domainFilters": "--domain-filter",
    "policy": "--policy",
    "sources": "--source",
    "txtOwnerId": "--txt-owner-id",
}
EXTERNAL_DNS_DEFAULTS = {"policy": "upsert-only", "sources": ["service", "ingress"]}
"""The defaults of its Helm chart."""


@dataclass(frozen=True, kw_only=True)
class AddonPods:
    kubeconfig: Path
    internet_address: str

    def install(self, name: str, values: str | None) -> None:
        """Returns when its custom resources can be created, which may be before its pod runs."""
        if name not in ADDON_IMAGES:
            return
        client = self.client()
        documents = self.workload(name, yaml.safe_load(values or "{}"))
        for definition in definitions(name):
            applied = client.apply(codecs.from_dict(definition))
            client.wait(type(applied), applied.metadata.name, for_conditions=["Established"])
        for document in documents:
            client.apply(codecs.from_dict(document), force=True)

    def remove(self, name: str) -> None:
        """Custom resource definitions stay."""
        if name not in ADDON_IMAGES:
            return
        client = self.client()
        for kind in (ClusterRoleBinding, Namespace):
            try:
                client.delete(kind, name)
            except ApiError as error:
                if error.status.code != HTTPStatus.NOT_FOUND:
                    raise

    def client(self) -> Any:
        return Client(config=KubeConfig.from_file(self.kubeconfig), field_manager="eks")

    def workload(self, name: str, values: Document) -> list[Document]:
        """Namespace and service account have the add-on's name, as on EKS."""
        named, labels = {"name": name, "namespace": name}, {"app.kubernetes.io/name": name}
        container = {
            "name": name,
            "image": f"{ADDON_IMAGES[name]}:local",
            "args": self.flags(name, values),
        }
        pod = {
            "serviceAccountName": name,
            "hostAliases": acme.host_aliases(self.internet_address),
            "containers": [container],
        }
        rbac = "rbac.authorization.k8s.io"
        return [
            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}},
            {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": named},
            {
                "apiVersion": f"{rbac}/v1",
                "kind": "ClusterRoleBinding",
                "metadata": {"name": name},
                "roleRef": {"apiGroup": rbac, "kind": "ClusterRole", "name": "cluster-admin"},
                "subjects": [{"kind": "ServiceAccount", **named}],
            },
            {
                "apiVersion": "apps/v1",
                "kind": "Deployment",
                "metadata": named,
                "spec": {
                    "selector": {"matchLabels": labels},
                    "template": {"metadata": {"labels": labels}, "spec": pod},
                },
            },
        ]

    def flags(self, name: str, values: Document) -> list[str]:
        known = EXTERNAL_DNS_FLAGS if name == EXTERNAL_DNS.name else {}
        if unknown := sorted(values.keys() - known.keys()):
            raise invalid(f"The local add-on {name} does not know the values {', '.join(unknown)}")
        if name == CERT_MANAGER.name:
            return [
                f"--cluster-resource-namespace={name}",
                acme.name_server_flag(self.internet_address),
            ]
        given = [
            f"{known[key]}={each}"
            for key, value in (EXTERNAL_DNS_DEFAULTS | values).items()
            for each in (value if isinstance(value, list) else [value])
        ]
        return ["--provider=aws", "--interval=5s", *given]


def definitions(name: str) -> Iterator[Document]:
    if name == CERT_MANAGER.name:
        source = module_source(CERT_MANAGER, CERT_MANAGER_MODULE, os.environ)
        for file in sorted((source / "deploy" / "crds").glob("*.yaml")):
            yield yaml.safe_load(file.read_text())
