"""The objects of the one chart that the local cloud has: cert-manager, from its Go module."""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Callable, Mapping

import yaml

from clickhouse_byoc.local.catalog import HELM_TEMPLATE
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.go_tools import CERT_MANAGER, CERT_MANAGER_MODULE, module_source
from clickhouse_byoc.local.internet import acme
from clickhouse_byoc.local.obtain import obtain
from clickhouse_byoc.local.plugins.provider import PluginError, Props

CHART = {
    "chart": CERT_MANAGER.name,
    "repositoryOpts": {"repo": "https://charts.jetstack.io"},
    "version": f"v{CERT_MANAGER.version}",
}
"""The inputs of a release that select it."""
SEPARATOR = re.compile(r"^---", re.MULTILINE)
"""Helm splits here even if text follows on the same line, and charts rely on it."""
NOT_RUNNING = ("cainjector", "startupapicheck", "webhook")
"""The module does not have their programs."""


def render(release: Props, env: Mapping[str, str], say: Callable[[str], None]) -> list[Props]:
    """Workloads come last. Raises PluginError for values that the chart refuses."""
    try:
        program = obtain(HELM_TEMPLATE, env, say).path
        charts = module_source(CERT_MANAGER, CERT_MANAGER_MODULE, env) / "deploy" / "charts"
    except LocalError as error:
        raise PluginError(f"{error.problem} {error.remedy}") from error
    done = subprocess.run(
        [
            program,
            charts / release["chart"],
            release["version"],
            release["name"],
            release["namespace"],
        ],
        input=json.dumps(local_values(env) | release.get("values", {})),
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode:
        raise PluginError(done.stderr.strip())
    objects = [
        document
        for name, text in json.loads(done.stdout).items()
        if name.endswith(".yaml") and not name.rpartition("/")[2].startswith(NOT_RUNNING)
        for part in SEPARATOR.split(text)
        if (document := yaml.load(part, yaml.CSafeLoader))
    ]
    return sorted(objects, key=lambda each: each["kind"] == "Deployment")


def local_values(env: Mapping[str, str]) -> Props:
    """The local main program of cert-manager has no health endpoint."""
    values: Props = {"livenessProbe": {"enabled": False}}
    if address := env.get(acme.ADDRESS_VARIABLE):
        values["extraArgs"] = [acme.name_server_flag(address)]
        values["hostAliases"] = acme.host_aliases(address)
    return values
