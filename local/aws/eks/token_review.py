"""The API server's webhook for EKS tokens: a token is a presigned GetCallerIdentity, and the
cluster's access entries define what its signer may do."""

from __future__ import annotations

import base64
import binascii
import json
import logging
from datetime import UTC, datetime, timedelta

from werkzeug.wrappers import Request, Response

from clickhouse_byoc.local.aws.eks.access import CLUSTER_ADMIN, AccessEntry
from clickhouse_byoc.local.aws.eks.backend import LocalEksBackend, all_clusters
from clickhouse_byoc.local.aws.eks.cluster import LocalCluster
from clickhouse_byoc.local.aws.eks.endpoint import is_reachable
from clickhouse_byoc.local.aws.eks.updates import Document
from clickhouse_byoc.local.aws.iam.callers import Caller, caller_of
from clickhouse_byoc.local.aws.iam.presigned import (
    InvalidSignatureError,
    Presigned,
    account_of_signer,
    parse_presigned,
)

log = logging.getLogger(__name__)

PREFIX = "k8s-aws-v1."
CLUSTER_HEADER = "x-k8s-aws-id"
LIFETIME = timedelta(minutes=15)

Signer = tuple[LocalEksBackend, LocalCluster, Caller]


def token_review(request: Request) -> Response:
    review = json.loads(request.get_data())
    status = review_status(str(review.get("spec", {}).get("token", "")), datetime.now(UTC))
    answer = {
        "apiVersion": review.get("apiVersion", "authentication.k8s.io/v1"),
        "kind": "TokenReview",
        "status": status,
    }
    return Response(json.dumps(answer), content_type="application/json")


def review_status(token: str, now: datetime) -> Document:
    if not token.startswith(PREFIX):
        return {"authenticated": False}
    try:
        signed = parse_presigned(decode_token(token))
        require_identity_request(signed)
        backend, cluster, caller = signer(signed, now)
    except InvalidSignatureError as error:
        log.warning("EKS token refused: %s", error)
        return {"authenticated": False, "error": str(error)}
    if not is_reachable(backend.ec2, cluster):
        log.warning("EKS token refused: nobody is admitted to %s", cluster.name)
        return {
            "authenticated": False,
            "error": f"{cluster.name} has no public endpoint, and no security group admits a"
            " network to port 443",
        }
    entry = cluster.access_entries.get(caller.principal_arn)
    if entry is None:
        log.warning("EKS token refused: %s has no access to %s", caller.arn, cluster.name)
        return {"authenticated": False, "error": f"{caller.arn} has no access entry"}
    return {"authenticated": True, "user": user(entry, caller)}


def decode_token(token: str) -> str:
    text = token.removeprefix(PREFIX)
    try:
        return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4)).decode()
    except (binascii.Error, UnicodeDecodeError) as error:
        raise InvalidSignatureError("the token is not base64") from error


def require_identity_request(signed: Presigned) -> None:
    if signed.query.get("Action") != "GetCallerIdentity" or signed.path != "/":
        raise InvalidSignatureError("the token is not a GetCallerIdentity request")
    if len(signed.scope) == 5 and signed.scope[3] != "sts":
        raise InvalidSignatureError("the token is not signed for STS")
    if CLUSTER_HEADER not in signed.signed_headers:
        raise InvalidSignatureError(f"the token does not sign {CLUSTER_HEADER}")


def signer(signed: Presigned, now: datetime) -> Signer:
    """Tries every cluster, because the token's signature covers a cluster name that it omits.

    Among clusters with the same name, the one that admits the caller wins.
    """
    problem = InvalidSignatureError("there is no cluster")
    found: list[Signer] = []
    for backend, cluster in all_clusters():
        try:
            account = account_of_signer(signed, {CLUSTER_HEADER: cluster.name}, now, LIFETIME)
        except InvalidSignatureError as error:
            problem = error
            continue
        found.append((backend, cluster, caller_of(account, signed.access_key_id)))
    if not found:
        raise problem
    return next(
        (each for each in found if each[2].principal_arn in each[1].access_entries), found[0]
    )


def user(entry: AccessEntry, caller: Caller) -> Document:
    """Access policies other than the cluster administrator's are not known to the API server."""
    groups = list(entry.kubernetes_groups)
    admin = entry.policies.get(CLUSTER_ADMIN)
    if admin and admin.access_scope["type"] == "cluster":
        groups.append("system:masters")
    session = caller.arn.rsplit("/", 1)[-1]
    return {
        "username": entry.username.replace("{{SessionName}}", session),
        "uid": f"aws-iam-authenticator:{caller.account}:{caller.user_id.split(':')[0]}",
        "groups": groups,
        "extra": {"arn": [caller.arn], "canonicalArn": [caller.principal_arn]},
    }
