"""The ingress certificate: from an ACME authority, with DNS validation, renewed by cert-manager."""

from typing import Any

from pulumi_kubernetes.apiextensions import CustomResource

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.names import Namespace
from clickhouse_byoc.components.kubernetes.platform.args import CertificatesArgs, IssuerArgs
from clickhouse_byoc.components.kubernetes.workload import Children

API_VERSION = "cert-manager.io/v1"
ISSUER = "byoc-acme"
"""Cluster-scoped, so the name must not collide with the owner's issuers."""
CERTIFICATE = "ingress"


def create_certificates(
    children: Children, deployment: Deployment, args: CertificatesArgs | IssuerArgs, tls_secret: str
) -> None:
    """A ClusterIssuer, because cert-manager does not use its own cloud identity for a namespaced
    Issuer."""
    issuers = []
    if isinstance(args, CertificatesArgs):
        issuers.append(
            CustomResource(
                f"{children.prefix}-issuer",
                api_version=API_VERSION,
                kind="ClusterIssuer",
                metadata=metadata(deployment, ISSUER, "certificates"),
                spec=issuer_spec(args),
                opts=children.options(*args.after),
            )
        )
    CustomResource(
        f"{children.prefix}-certificate",
        api_version=API_VERSION,
        kind="Certificate",
        metadata=metadata(deployment, CERTIFICATE, "certificates", namespace=Namespace.INGRESS),
        spec=certificate_spec(args, tls_secret),
        opts=children.options(*issuers),
    )


def issuer_spec(args: CertificatesArgs) -> dict[str, Any]:
    """cert-manager proves ownership of the domain with its own cloud identity.

    It creates the Secret of the ACME account in its own namespace.
    """
    proof = {args.solver.provider: dict(args.solver.settings)}
    return {
        "acme": {
            "email": args.email,
            "server": args.server,
            "privateKeySecretRef": {"name": f"{ISSUER}-account"},
            "solvers": [{"selector": {"dnsZones": [args.domain]}, "dns01": proof}],
        }
    }


def certificate_spec(args: CertificatesArgs | IssuerArgs, tls_secret: str) -> dict[str, Any]:
    issuer = args.name if isinstance(args, IssuerArgs) else ISSUER
    return {
        "secretName": tls_secret,
        "issuerRef": {"name": issuer, "kind": "ClusterIssuer", "group": "cert-manager.io"},
        "dnsNames": [f"*.{name}" for name in (args.domain, *args.subdomains)],
        "privateKey": {"algorithm": "ECDSA", "size": 256, "rotationPolicy": "Always"},
        "usages": ["server auth", "digital signature"],
    }
