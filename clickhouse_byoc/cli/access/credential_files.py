"""Credentials in files, so that they appear neither in arguments nor on the terminal."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import TYPE_CHECKING

from clickhouse_byoc.cli.errors import CliError

if TYPE_CHECKING:
    from clickhouse_byoc.operations.access.view import SqlCredentials


def write_private(file: Path, text: str) -> None:
    """Replaces an existing file, which may have wider permissions or be open elsewhere."""
    try:
        file.unlink(missing_ok=True)
        number = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        with os.fdopen(number, "w") as opened:
            opened.write(text)
    except OSError as error:
        raise CliError(f"Cannot write {file}: {error.strerror}.", "Choose another file.") from error


def kubeconfig_note(kubeconfig: str) -> str | None:
    """A requester cannot read the cluster's settings, and GKE's refusal does not name this one."""
    if not json.loads(kubeconfig)["clusters"][0]["cluster"]["server"].endswith(".gke.goog"):
        return None
    return "GKE accepts this kubeconfig only with byoc:cluster.apiAcceptsKubernetesTokens: true."


def client_config(sql: SqlCredentials) -> str:
    """Returns a file for `clickhouse client --config-file`. JSON is valid YAML."""
    host = sql.tailnet_host or sql.host  # both work inside the cluster
    return json.dumps({"host": host, "user": sql.user, "password": sql.password}) + "\n"
