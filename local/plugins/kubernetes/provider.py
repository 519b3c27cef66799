"""The provider: its settings, the resource type that serves all kinds, and Helm releases."""

from __future__ import annotations

import os
import threading
from collections.abc import Iterable
from typing import ClassVar

from clickhouse_byoc.errors import KubeconfigError
from clickhouse_byoc.local.plugins.kubernetes import helm_release
from clickhouse_byoc.local.plugins.kubernetes.client import Client
from clickhouse_byoc.local.plugins.kubernetes.cluster import Cluster, Settings
from clickhouse_byoc.local.plugins.kubernetes.identity import kind_of_type
from clickhouse_byoc.local.plugins.kubernetes.kubeconfig import parse_kubeconfig
from clickhouse_byoc.local.plugins.kubernetes.objects import ClusterObject
from clickhouse_byoc.local.plugins.provider import (
    UNKNOWN,
    Change,
    ConfigKey,
    Failure,
    PluginError,
    Props,
    Provider,
    Resource,
)
from clickhouse_byoc.local.plugins.schema import Kind

IDENTIFIER = "clusterIdentifier"
SWITCH = ConfigKey(json=True)
UNSUPPORTED = {
    "renderYamlToDirectory": "rendering to a directory",
    "alwaysRender": "rendering to a directory",
    "helmReleaseSettings": "settings of Helm",
    "skipUpdateUnreachable": "updates that skip an unreachable cluster",
}


class KubernetesProvider(Provider):
    name = "kubernetes"
    sdk = "pulumi-kubernetes"
    config: ClassVar[dict[str, ConfigKey]] = {
        "kubeconfig": ConfigKey(),
        "context": ConfigKey(),
        "cluster": ConfigKey(),
        IDENTIFIER: ConfigKey(),
        "namespace": ConfigKey(),
        "enableServerSideApply": SWITCH,
        "enablePatchForce": SWITCH,
        "enableConfigMapMutable": SWITCH,
        "enableSecretMutable": SWITCH,
        "deleteUnreachable": SWITCH,
        "suppressDeprecationWarnings": SWITCH,
        "suppressHelmHookWarnings": SWITCH,
        "suppressHelmReleaseBetaWarning": SWITCH,
        "kubeClientSettings": SWITCH,
    }

    def __init__(self) -> None:
        super().__init__()
        self._given: Props = {}
        self._lock = threading.Lock()
        self._cluster: Cluster | None = None
        self._object = ClusterObject(self.cluster)

    def check_config(self, config: Props) -> Iterable[Failure]:
        for name, what in UNSUPPORTED.items():
            if name in config:
                yield Failure(
                    property=name, reason=f"the local kubernetes plugin does not support {what}"
                )
        if config.get("enableServerSideApply") is False:
            yield Failure(
                property="enableServerSideApply",
                reason="the local kubernetes plugin knows server-side apply only",
            )
        rest = {name: value for name, value in config.items() if name not in UNSUPPORTED}
        yield from super().check_config(rest)

    def diff_config(self, old: Props, new: Props) -> Iterable[Change]:
        """As in the official plugin, another address or CA replaces all objects, unless both
        configurations have the same identifier. Adding an identifier replaces nothing."""
        yield from super().diff_config(old, new)
        if IDENTIFIER in old and IDENTIFIER in new:
            if old[IDENTIFIER] != new[IDENTIFIER]:
                yield Change(path=(IDENTIFIER,), kind=Kind.UPDATE, replaces=True)
            return
        before, after = _server(old), _server(new)
        if new.get("kubeconfig") is UNKNOWN or (before and after and before != after):
            yield Change(path=("kubeconfig",), kind=Kind.UPDATE, replaces=True)

    def configure(self, config: Props) -> None:
        self._given = config

    def resource(self, type_: str) -> Resource:
        if type_ == helm_release.TYPE:
            return helm_release.HelmRelease(self.cluster)
        kind_of_type(type_)
        return self._object

    def cluster(self) -> Cluster:
        """Reads the kubeconfig on first use, so that what needs no cluster works without one."""
        with self._lock:
            if self._cluster is None:
                self._cluster = connect(self._given)
            return self._cluster


def connect(config: Props) -> Cluster:
    access = parse_kubeconfig(
        config.get("kubeconfig"),
        context=config.get("context"),
        cluster=config.get("cluster"),
    )
    mutable = {"enableConfigMapMutable": "ConfigMap", "enableSecretMutable": "Secret"}
    by_variable = os.environ.get("PULUMI_K8S_DELETE_UNREACHABLE") == "true"
    settings = Settings(
        namespace=config.get("namespace"),
        force=bool(config.get("enablePatchForce")),
        mutable_kinds=frozenset(kind for key, kind in mutable.items() if config.get(key)),
        delete_unreachable=bool(config.get("deleteUnreachable", by_variable)),
        show_warnings=not config.get("suppressDeprecationWarnings"),
    )
    return Cluster(Client(access), settings)


def _server(config: Props) -> tuple[str, bytes | None] | None:
    kubeconfig = config.get("kubeconfig")
    if kubeconfig is UNKNOWN or not kubeconfig:
        return None
    try:
        access = parse_kubeconfig(
            kubeconfig, context=config.get("context"), cluster=config.get("cluster")
        )
        return access.server, access.authority
    except PluginError, KubeconfigError:
        return None
