"""Finds and merges kubeconfig files, and selects one of their contexts."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping, Sequence
from contextlib import suppress
from copy import deepcopy
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.this_machine import expand_home
from clickhouse_byoc.errors import KubeconfigError

KINDS = ("cluster", "user", "context")
FILE_FIELDS = ("certificate-authority", "client-certificate", "client-key", "tokenFile")


def select_context(
    environment: Mapping[str, str], *, context: str | None, path: str | None = None
) -> dict[str, Any]:
    """Returns a kubeconfig with only this context (by default, the current one), its cluster and
    its user. It reads `path`, else the files in KUBECONFIG, else ~/.kube/config. File references
    become absolute, and the result can be written as JSON."""
    document, source = load_files(environment, path)
    return only_context(document, context, source)


def load_files(environment: Mapping[str, str], path: str | None) -> tuple[dict[str, Any], str]:
    """Returns the merged kubeconfig, and its name for messages. Missing files are skipped."""
    files = candidate_files(environment, path)
    existing = [file for file in files if file.exists()]
    if not existing:
        raise KubeconfigError(
            f"There is no kubeconfig at {' or '.join(map(str, files))}.",
            "Check the path." if path else "Set KUBECONFIG to the file that kubectl uses.",
        )
    source = f"The kubeconfig {os.pathsep.join(map(str, existing))}"
    return merge([read_file(file) for file in existing]), source


def candidate_files(environment: Mapping[str, str], path: str | None) -> list[Path]:
    listed = [name for name in environment.get("KUBECONFIG", "").split(os.pathsep) if name]
    names = [path] if path else listed or ["~/.kube/config"]
    return [expand_home(name, environment) for name in names]


def read_file(file: Path) -> dict[str, Any]:
    try:
        content = file.read_bytes()
    except OSError as error:
        raise KubeconfigError(f"Cannot read the kubeconfig {file}: {error.strerror}.") from error
    source = f"The kubeconfig {file}"
    return with_absolute_paths(parse_document(content, source), file.absolute().parent, source)


def parse_document(text: str | bytes, source: str = "The kubeconfig") -> dict[str, Any]:
    """An empty text is an empty kubeconfig. Errors never quote the text, which has credentials."""
    document: object = ...
    with suppress(ValueError):
        document = json.loads(text)  # saves the import of yaml for the kubeconfigs of stacks
    if document is ...:
        import yaml

        class Loader(yaml.SafeLoader):
            """Leaves dates as text, as kubectl does."""

        Loader.add_constructor("tag:yaml.org,2002:timestamp", lambda _, node: node.value)
        with suppress(yaml.YAMLError):
            document = next(yaml.load_all(text, Loader), None) or {}
    if not isinstance(document, dict):
        raise KubeconfigError(f"{source} is not a valid YAML mapping.")
    return document


def with_absolute_paths(
    document: Mapping[str, Any], folder: Path, source: str = "The kubeconfig"
) -> dict[str, Any]:
    """A command without a slash stays as it is, because it is looked up in PATH."""
    result = deepcopy(dict(document))
    for kind in KINDS:
        for section in sections(result, kind, source).values():
            for field in filter(section.get, FILE_FIELDS):
                section[field] = str(folder / str(section[field]))
            plugin = section.get("exec")
            if isinstance(plugin, dict) and os.sep in str(plugin.get("command")):
                plugin["command"] = str(folder / plugin["command"])
    return result


def sections(document: Mapping[str, Any], kind: str, source: str) -> dict[str, dict[str, Any]]:
    """Returns the clusters, users or contexts by name. Of two with one name, the first counts."""
    entries = document.get(f"{kind}s") or []
    if not isinstance(entries, list) or not all(
        isinstance(entry, dict) and isinstance(entry.get(kind) or {}, dict) for entry in entries
    ):
        raise KubeconfigError(f"{source} is invalid: {kind}s must be a list of name and {kind}.")
    return {str(entry.get("name") or ""): entry.get(kind) or {} for entry in reversed(entries)}


def merge(documents: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """The first file that defines a name, or the current context, wins."""
    current = next(filter(None, (each.get("current-context") for each in documents)), None)
    return {"current-context": current} | {
        f"{kind}s": [entry for each in documents for entry in each.get(f"{kind}s") or ()]
        for kind in KINDS
    }


def only_context(
    document: Mapping[str, Any], name: str | None, source: str = "The kubeconfig"
) -> dict[str, Any]:
    """A context whose user is not defined is anonymous, as for kubectl."""
    clusters, users, contexts = (sections(document, kind, source) for kind in KINDS)
    name = name or str(document.get("current-context") or "")
    if name not in contexts:
        problem = f"has no context {name!r}" if name else "has no current context"
        choice = f"Its contexts are: {', '.join(sorted(contexts))}." if contexts else "It has none."
        raise KubeconfigError(f"{source} {problem}. {choice}")
    context = contexts[name]
    cluster, user = str(context.get("cluster") or ""), str(context.get("user") or "")
    if cluster not in clusters:
        raise KubeconfigError(f"{source} has no cluster {cluster!r}, which context {name!r} names.")
    if not clusters[cluster].get("server"):
        raise KubeconfigError(f"{source} has no server for cluster {cluster!r}.")
    return {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": name,
        "contexts": [{"name": name, "context": context}],
        "clusters": [{"name": cluster, "cluster": clusters[cluster]}],
        "users": [{"name": user, "user": users[user]}] if user in users else [],
    }
