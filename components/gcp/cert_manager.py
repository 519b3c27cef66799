"""cert-manager, for which GKE has no add-on. It proves ownership of the domain in Cloud DNS."""

from dataclasses import dataclass

import pulumi
from pulumi_kubernetes.helm.v3 import Release

from clickhouse_byoc.components.gcp.cloud import IDENTITY_ANNOTATION

NAMESPACE = "cert-manager"
VERSION = "v1.21.3"
REPOSITORY = "https://charts.jetstack.io"


@dataclass(frozen=True, kw_only=True)
class CertManagerArgs:
    service_account: pulumi.Input[str] | None
    """Address of the service account that may change the DNS zone; None if the pod itself may."""


class CertManager(pulumi.ComponentResource):
    """The published Helm chart, with its custom resource definitions."""

    def __init__(
        self, name: str, args: CertManagerArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:CertManager", name, None, opts)
        Release(
            name,
            name=NAMESPACE,
            chart="cert-manager",
            version=VERSION,
            repository_opts={"repo": REPOSITORY},
            namespace=NAMESPACE,
            create_namespace=True,
            values={
                "crds": {"enabled": True},
                "serviceAccount": {
                    "name": "cert-manager",
                    "annotations": {}
                    if args.service_account is None
                    else {IDENTITY_ANNOTATION: args.service_account},
                },
            },
            opts=pulumi.ResourceOptions(parent=self),
        )
        self.register_outputs({})
