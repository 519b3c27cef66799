"""Connects to the cluster in a kubeconfig. A process can use several clusters."""

from __future__ import annotations

import os
import ssl
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from lightkube import KubeConfig

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import MANAGER, TIMEOUT, Cluster, translated
from clickhouse_byoc.operations.kube_client import create_client
from clickhouse_byoc.operations.token_command import isolate_exec, prepare_exec


def cluster_in(
    document: Any, file: Path | None, environment: Mapping[str, str] | None = None
) -> Cluster:
    """`environment` has the credentials to sign in with. Default: those of this process."""
    try:
        for user in document.get("users") or ():
            prepare_exec(user.get("user") or {})
            if environment is not None and dict(environment) != dict(os.environ):
                isolate_exec(user.get("user") or {}, environment)
        config = KubeConfig.from_dict(document, fname=file)
    except (KeyError, TypeError, AttributeError) as error:
        raise OperationError(
            f"The kubeconfig {file or 'of the stack'} is incomplete: {error!r}.",
            "It must have clusters, contexts, users and a current context.",
        ) from error
    try:
        with translated("read the kubeconfig"):
            return Cluster(create_client(config=config, timeout=TIMEOUT, field_manager=MANAGER))
    except ssl.SSLError as error:
        raise OperationError(
            f"The kubeconfig {file or 'of the stack'} has an invalid certificate: {error}."
        ) from error


def cluster_from_text(
    text: str, stack: str, environment: Mapping[str, str] | None = None
) -> Cluster:
    import yaml

    document = yaml.safe_load(text)
    if not isinstance(document, dict):
        raise OperationError(
            f"The output 'kubeconfig' of stack {stack} is not a valid kubeconfig.",
            f"Check that the cluster exists: `byoc status --stack {stack}`.",
        )
    return cluster_in(document, None, environment)
