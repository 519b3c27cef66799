"""Reads the provider's settings `kubeconfig`, `context` and `cluster`."""

from __future__ import annotations

import os
from pathlib import Path

from clickhouse_byoc.common.kubeconfig.context import Context, current_context
from clickhouse_byoc.common.kubeconfig.files import (
    load_files,
    only_context,
    parse_document,
    with_absolute_paths,
)
from clickhouse_byoc.errors import KubeconfigError
from clickhouse_byoc.local.plugins.provider import PluginError


def parse_kubeconfig(
    given: str | None, *, context: str | None = None, cluster: str | None = None
) -> Context:
    """`given` is the content of a kubeconfig, or its path. Without it, kubectl's files are read."""
    try:
        if given and ("\n" in given or given.lstrip().startswith("{")):
            document = with_absolute_paths(parse_document(given), Path.cwd())
        else:
            document, _ = load_files(os.environ, given)
        selected = only_context(document, context)
        if cluster:
            selected["clusters"] = document["clusters"]
            selected["contexts"][0]["context"]["cluster"] = cluster
        return current_context(selected)
    except KubeconfigError as error:
        raise PluginError(error.problem) from error
