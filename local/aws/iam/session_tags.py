"""Transitive session tags, which pass to every role that a session assumes. Such a session needs
sts:TagSession besides sts:AssumeRole, even if it passes no tags itself."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from moto.eks.models import eks_backends
from moto.sts.models import sts_backends

from clickhouse_byoc.local.aws.iam.callers import PARTITION

TAGS_ATTRIBUTE = "transitive_tags"
"""Attribute of moto's sessions that were assumed here."""


def session_of(account: str, access_key_id: str) -> Any | None:
    return sts_backends[account][PARTITION].get_assumed_role_from_access_key(access_key_id)


def transitive_tags(session: Any | None) -> dict[str, str]:
    if session is None:
        return {}
    kept: dict[str, str] | None = getattr(session, TAGS_ATTRIBUTE, None)
    return dict(pod_tags(session)) if kept is None else kept


def keep(session: Any, tags: Mapping[str, str], keys: Iterable[str], former: Any | None) -> None:
    """Stores the passed tags that are named as transitive, and those of the previous session."""
    own = {key: value for key, value in tags.items() if key in set(keys)}
    setattr(session, TAGS_ATTRIBUTE, transitive_tags(former) | own)


def pod_tags(session: Any) -> Iterator[tuple[str, str]]:
    """All tags of EKS Pod Identity are transitive, unless the association has none:
    https://docs.aws.amazon.com/eks/latest/userguide/pod-id-abac.html"""
    for cluster in eks_backends[session.account_id][session.region_name].clusters.values():
        if not session.session_name.startswith(f"eks-{cluster.name[:20]}-"):
            continue
        for association in getattr(cluster, "pod_identities", {}).values():
            if association.role_arn == session.role_arn and not association.disable_session_tags:
                yield "eks-cluster-arn", cluster.arn
                yield "eks-cluster-name", cluster.name
                yield "kubernetes-namespace", association.namespace
                yield "kubernetes-service-account", association.service_account
