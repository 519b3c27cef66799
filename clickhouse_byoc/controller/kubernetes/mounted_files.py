"""Makes the kubelet update the files of mounted Secrets and ConfigMaps at once.

It does so when a pod changes, and otherwise only after a minute or two.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.controller.kubernetes.client import KubeClient

CHANGED_AT = f"{GROUP}/passwords-changed-at"
"""The name predates the annotation's other uses."""


def update_mounted_files(
    kube: KubeClient, namespace: str, pods: Mapping[str, str], now: datetime
) -> None:
    changed = {"metadata": {"annotations": {CHANGED_AT: now.isoformat()}}}
    for pod in kube.list("Pod", namespace, pods):
        kube.patch("Pod", namespace, pod["metadata"]["name"], changed)
