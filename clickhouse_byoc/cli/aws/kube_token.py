"""`byoc kube-token`: the caller's AWS identity as a bearer token, like `aws eks get-token`."""

from __future__ import annotations

import argparse
import base64
import os
from collections.abc import Sequence
from datetime import timedelta
from functools import cache
from importlib import import_module
from typing import Any

from clickhouse_byoc.cli.errors import CliError

PREFIX = "k8s-aws-v1."
CLUSTER_HEADER = "x-k8s-aws-id"
URL_LIFETIME = timedelta(seconds=60)  # checked once, when the token is first used
SESSION_NAME = "byoc"


def token(arguments: Sequence[str]) -> str:
    asked = parser().parse_args(arguments)
    client = sts_client(asked.region, asked.role_arn, asked.external_id, asked.profile)
    return signed_token(client, asked.cluster)


def preload() -> None:
    """Does the slow part of `token`, which needs no arguments and no credentials."""
    import_module("botocore.session")
    data_loader().load_data_with_path("endpoints")
    data_loader().list_available_services("service-2")
    data_loader().list_available_services("endpoint-rule-set-1")


@cache
def data_loader() -> Any:
    """Returns a shared loader, which caches the files that it has read."""
    from botocore.loaders import create_loader

    return create_loader(os.environ.get("AWS_DATA_PATH"))


def new_session(profile: str | None = None) -> Any:
    from botocore.session import Session

    session = Session(profile=profile)
    session.register_component("data_loader", data_loader())
    return session


def parser() -> argparse.ArgumentParser:
    made = argparse.ArgumentParser(
        prog="byoc kube-token",
        description="Print a token for the cluster's API server. kubectl runs this.",
    )
    made.add_argument("--cluster", required=True, metavar="NAME", help="name of the EKS cluster")
    made.add_argument("--region", required=True, help="AWS region of the cluster")
    made.add_argument(
        "--profile",
        metavar="NAME",
        help="AWS profile to use, if it exists; --role-arn is then ignored",
    )
    made.add_argument("--role-arn", metavar="ARN", help="role to assume first")
    made.add_argument("--external-id", metavar="ID", help="external id of the role")
    return made


def sts_client(
    region: str,
    role_arn: str | None = None,
    external_id: str | None = None,
    profile: str | None = None,
) -> Any:
    from botocore.exceptions import BotoCoreError

    session = new_session()
    try:
        if profile is not None and profile in session.available_profiles:
            return new_session(profile).create_client("sts", region_name=region)
        if role_arn is None:
            return session.create_client("sts", region_name=region)
        keys = assume_role(session, region, role_arn, external_id)
        return session.create_client(
            "sts",
            region_name=region,
            aws_access_key_id=keys["AccessKeyId"],
            aws_secret_access_key=keys["SecretAccessKey"],
            aws_session_token=keys["SessionToken"],
        )
    except BotoCoreError as error:
        raise identity_error(error) from error


def assume_role(
    session: Any, region: str, role_arn: str, external_id: str | None
) -> dict[str, Any]:
    """Assumes the role with the caller's credentials."""
    from botocore.exceptions import BotoCoreError, ClientError

    asked = {"RoleArn": role_arn, "RoleSessionName": SESSION_NAME}
    if external_id is not None:
        asked["ExternalId"] = external_id
    try:
        client = session.create_client("sts", region_name=region)
        keys: dict[str, Any] = client.assume_role(**asked)["Credentials"]
    except (BotoCoreError, ClientError) as error:
        raise identity_error(error) from error
    return keys


def signed_token(client: Any, cluster: str) -> str:
    """A presigned GetCallerIdentity request for the cluster, in URL-safe base64 without padding."""
    from botocore.exceptions import BotoCoreError

    def name_cluster(request: Any, **_: Any) -> None:
        request.headers[CLUSTER_HEADER] = cluster

    client.meta.events.register("before-sign.sts.GetCallerIdentity", name_cluster)
    try:
        url: str = client.generate_presigned_url(
            "get_caller_identity",
            ExpiresIn=int(URL_LIFETIME.total_seconds()),
            HttpMethod="GET",
        )
    except BotoCoreError as error:
        raise identity_error(error) from error
    return PREFIX + base64.urlsafe_b64encode(url.encode()).decode().rstrip("=")


def identity_error(error: Exception) -> CliError:
    return CliError(
        f"Cannot get an AWS identity: {error}",
        "Log in (`aws sso login`), or set AWS_PROFILE or AWS_ACCESS_KEY_ID.",
    )
