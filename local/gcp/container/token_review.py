"""The API server's webhook for Google's access tokens: IAM decides who may connect to a cluster.

What an account may do there is decided by the roles in the cluster, and then by `access_review`.
Only those who have all of an owner's permissions for GKE skip both.
"""

from __future__ import annotations

import logging

from clickhouse_byoc.local.gcp.access.evaluation import Need, is_allowed
from clickhouse_byoc.local.gcp.access.identity import PREFIX, member_of, shows_email
from clickhouse_byoc.local.gcp.access.permissions import of_role
from clickhouse_byoc.local.gcp.container.clusters import CLUSTERS
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.iam.service_accounts import account_of_member, is_disabled
from clickhouse_byoc.local.gcp.store import Store

log = logging.getLogger(__name__)

CONNECT = "container.clusters.connect"
MEMBER = "iam.gke.io/user-assertion"
"""The extra attribute of a user by which the access review knows whom to ask IAM about."""


def token_review(store: Store, review: Document) -> Document:
    return {
        "apiVersion": review.get("apiVersion", "authentication.k8s.io/v1"),
        "kind": "TokenReview",
        "status": review_status(store, str(review.get("spec", {}).get("token", ""))),
    }


def review_status(store: Store, token: str) -> Document:
    """Other texts than real tokens count as the owner's elsewhere, but not here: the API server
    also asks about tokens of deleted pods."""
    if not token.startswith(PREFIX):
        return {"authenticated": False}
    member = member_of(token, store.clock())
    if member is None or is_disabled(store, member):
        return {"authenticated": False, "error": "the token is not valid or has expired"}
    email = member.partition(":")[2]
    names = [cluster.name for cluster in store.entries_of(CLUSTERS)]
    connected = [name for name in names if may(store, member, CONNECT, name)]
    if not connected:
        log.warning("a token of %s is refused: it may not connect to any cluster", email)
        return {"authenticated": False, "error": f"{email} lacks the permission {CONNECT}"}
    unique_id = account_of_member(store, member).get("uniqueId", email)
    user = {
        "username": email if shows_email(token) else unique_id,
        "uid": email,
        "groups": ["system:masters"] if may_do_everything(store, member, connected[0]) else [],
        "extra": {MEMBER: [member]},
    }
    return {"authenticated": True, "user": user}


def may_do_everything(store: Store, member: str, cluster: str) -> bool:
    wanted = (each for each in of_role("roles/owner") if each.startswith("container."))
    return all(may(store, member, permission, cluster) for permission in wanted)


def may(store: Store, member: str, permission: str, cluster: str) -> bool:
    return is_allowed(store, member, Need(permission=permission, resource=cluster))
