"""An API server that asks the local Google Cloud about tokens and permissions, as GKE's does."""

from __future__ import annotations

import json
import ssl
from pathlib import Path

import httpx2

from clickhouse_byoc.common.clouds import Cloud as CloudName
from clickhouse_byoc.local.gcp.access.identity import EMAIL_SCOPE, OWNER, new_token
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.servers import WEBHOOKS
from clickhouse_byoc.permissions.gcp.operator import CLUSTER
from tests.kube_api import started_kube_api
from tests.local.gcp.clients import PROJECT, client
from tests.local.gcp.resources import grant, new_cluster
from tests.local.gcp.stand_ins import api
from tests.waiting import wait_for

RBAC = "rbac.authorization.k8s.io"
SECRETS = "/api/v1/secrets"


def test_the_operator_becomes_an_administrator_only_by_its_role_binding(
    cloud: Cloud, tmp_path: Path, worker_id: str
) -> None:
    new_cluster(cloud)
    email = create_operator(cloud)
    with (
        api(cloud) as url,
        started_kube_api(tmp_path, worker_id, *webhook_options(url, tmp_path)) as kube,
    ):
        trusted = ssl.create_default_context(cafile=str(tmp_path / "pki" / "ca.crt"))

        def connect(member: str, *scopes: str) -> httpx2.Client:
            headers = {"Authorization": f"Bearer {new_token(member, float('inf'), scopes)}"}
            return httpx2.Client(
                base_url=kube.server, verify=trusted, headers=headers, timeout=60, trust_env=False
            )

        with (
            connect(OWNER, EMAIL_SCOPE) as owner,
            connect(f"serviceAccount:{email}", EMAIL_SCOPE) as operator,
            connect(f"serviceAccount:{email}") as without_scope,
        ):
            assert owner.get(SECRETS).status_code == 200
            assert operator.get(SECRETS).status_code == 403
            applied = operator.patch(
                f"/apis/{RBAC}/v1/clusterrolebindings/operators?fieldManager=test",
                content=json.dumps(role_binding(email)),
                headers={"Content-Type": "application/apply-patch+yaml"},
            )
            assert applied.status_code == 201, applied.text
            wait_for(lambda: operator.get(SECRETS).is_success, within_s=30, what="the binding")
            assert without_scope.get(SECRETS).status_code == 403


def create_operator(cloud: Cloud) -> str:
    projects, name = client(cloud, "iam").projects(), f"projects/{PROJECT}"
    account = projects.serviceAccounts().create(name=name, body={"accountId": "operator"}).execute()
    permissions = {"includedPermissions": [row.permission for row in CLUSTER]}
    body = {"roleId": "operator", "role": permissions}
    role = projects.roles().create(parent=name, body=body).execute()
    grant(cloud, role["name"], f"serviceAccount:{account['email']}")
    return str(account["email"])


def webhook_options(url: str, folder: Path) -> list[str]:
    options = []
    for kind, review in WEBHOOKS[CloudName.GCP].items():
        kubeconfig = {
            "clusters": [{"name": "gke", "cluster": {"server": f"{url}/local/gke/{review}"}}],
            "contexts": [{"name": "gke", "context": {"cluster": "gke"}}],
            "current-context": "gke",
        }
        (folder / review).write_text(json.dumps(kubeconfig))
        options.append(f"--{kind}-webhook-config={folder / review}")
    return options


def role_binding(user: str) -> dict[str, object]:
    return {
        "apiVersion": f"{RBAC}/v1",
        "kind": "ClusterRoleBinding",
        "metadata": {"name": "operators"},
        "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [{"apiGroup": RBAC, "kind": "User", "name": user}],
    }
