"""Checks the roles of pods on EKS (IRSA or Pod Identity), as far as the cluster shows them."""

import re
from collections.abc import Iterator, Mapping

from clickhouse_byoc.components.kubernetes.names import Namespace, ServiceAccount
from clickhouse_byoc.infra.kubernetes.api import Api
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import problem, unknown, warning

AREA = "buckets"
PREFIX = "eks.amazonaws.com/"
ROLE = f"{PREFIX}role-arn"
ROLE_ARN = re.compile(r"arn:aws[-a-z]*:iam::\d{12}:role/[\w+=,.@/-]+")
WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
WEBHOOK_NAME = re.compile(r"iam-for-pods|pod-identity-webhook")
"""Its name on EKS, and in its own manifests for other clusters."""
AGENT = "/apis/apps/v1/namespaces/kube-system/daemonsets/eks-pod-identity-agent"
DISCOVERY = "/.well-known/openid-configuration"
BUCKET_USERS = {
    ServiceAccount.CONTROLLER: Namespace.SYSTEM,
    ServiceAccount.CLICKHOUSE_SERVER: Namespace.CLICKHOUSE,
    ServiceAccount.CLICKHOUSE_COLLECTOR: Namespace.CLICKHOUSE,
    ServiceAccount.PROMETHEUS: Namespace.MONITORING,
}
SUBJECTS = tuple(f"system:serviceaccount:{space}:{name}" for name, space in BUCKET_USERS.items())


def role_results(api: Api, annotations: Mapping[str, str]) -> Iterator[CheckResult]:
    """Yields nothing for keys, and for the annotations of other identity systems."""
    if not any(name.startswith(PREFIX) for name in annotations):
        return
    role = annotations.get(ROLE, "")
    if not ROLE_ARN.fullmatch(role):
        found = f"{role!r} is not the ARN of a role" if role else "No annotation names a role"
        right = f"Set {ROLE} in byoc:storage.serviceAccountAnnotations to arn:aws:iam::ID:role/NAME"
        yield problem(AREA, "role", found, right)
        return
    names = (hook["name"] for each in api.list(WEBHOOKS) for hook in each.get("webhooks") or ())
    if not any(WEBHOOK_NAME.search(name) for name in names):
        found = "The cluster lacks the pod identity webhook of EKS, so pods would get no token"
        yield problem(AREA, role, found, "Install the webhook, or use byoc:storage.keysSecret")
        return
    issuer = (api.find(DISCOVERY) or {}).get("issuer", "of the cluster")
    right = f"It must trust the OIDC provider {issuer} for {', '.join(SUBJECTS)}"
    yield unknown(AREA, role, "Only pods can assume it, so its trust policy is not checked", right)


def agent_results(api: Api) -> Iterator[CheckResult]:
    """The nodes of EKS Auto Mode have the agent built in, so a missing one is only a warning."""
    if not api.find(AGENT):
        right = "Install the add-on eks-pod-identity-agent, unless the cluster uses EKS Auto Mode"
        yield warning(AREA, "Pod Identity", "The cluster does not run its agent", right)
