"""Connects to the cluster in a kubeconfig. A process can use several clusters."""

from __future__ import annotations

import binascii
import json
import ssl
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import Cluster, translate_errors
from clickhouse_byoc.operations.kube_auth import KubeconfigError
from clickhouse_byoc.operations.kube_client import Context, connection_to


def cluster_in(
    document: Any, file: Path | None, environment: Mapping[str, str] | None = None
) -> Cluster:
    """`environment` has the credentials to sign in with. Default: those of this process."""
    try:
        with translate_errors("read the kubeconfig"):
            return Cluster(connection_to(current_context(document, file), environment))
    except (KeyError, TypeError, AttributeError) as error:
        raise OperationError(
            f"The kubeconfig {file or 'of the stack'} is incomplete: {error!r}.",
            "It must have clusters, contexts, users and a current context.",
        ) from error
    except (ssl.SSLError, binascii.Error) as error:
        raise OperationError(
            f"The kubeconfig {file or 'of the stack'} has an invalid certificate: {error}."
        ) from error


def current_context(document: Any, file: Path | None) -> Context:
    clusters = {each["name"]: each["cluster"] for each in document["clusters"]}
    contexts = {each["name"]: each["context"] for each in document["contexts"]}
    users = {each["name"]: each["user"] for each in document.get("users") or ()}
    name = document.get("current-context")
    if name not in contexts:
        raise KubeconfigError(f"Context {name!r} not found" if name else "No current context set")
    context = contexts[name]
    return Context(
        cluster=clusters[context["cluster"]],
        user=users[context["user"]] if context.get("user") else {},
        namespace=context.get("namespace") or "default",
        file=file,
    )


def cluster_from_text(
    text: str, stack: str, environment: Mapping[str, str] | None = None
) -> Cluster:
    document = parse_kubeconfig(text)
    if not isinstance(document, dict):
        raise OperationError(
            f"The output 'kubeconfig' of stack {stack} is not a valid kubeconfig.",
            f"Check that the cluster exists: `byoc status --stack {stack}`.",
        )
    return cluster_in(document, None, environment)


def parse_kubeconfig(text: str) -> object:
    """None for invalid YAML, whose error would quote credentials. Our own kubeconfigs are JSON,
    which saves the import of yaml."""
    with suppress(ValueError):
        return json.loads(text)
    import yaml

    with suppress(yaml.YAMLError):
        return yaml.safe_load(text)
    return None
