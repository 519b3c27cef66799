"""`byoc kube-token --context`: the credential of a context in the caller's own kubeconfig."""

from __future__ import annotations

import argparse
import os
import re
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.common.kubeconfig import select_context
from clickhouse_byoc.common.kubeconfig.context import current_context
from clickhouse_byoc.common.kubeconfig.credentials import obtain_credential
from clickhouse_byoc.errors import KubeconfigError

KEY = re.compile(
    r"-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE KEY-----", re.DOTALL
)
LIFETIME = timedelta(minutes=10)
"""Clients ask again after this time, and so notice a changed kubeconfig."""


def token(arguments: Sequence[str]) -> dict[str, str]:
    """Returns the status of an ExecCredential, because it can also be a client certificate."""
    given = parser().parse_args(arguments)
    try:
        context = current_context(select_context(os.environ, context=given.context))
        if context.server != given.server:
            raise CliError(
                f"Your context {given.context} is for {context.server}, but the stack was deployed"
                f" to {given.server}.",
                "Use the kubeconfig of that cluster. If only its address is new, run `byoc up`.",
            )
        if {"kube-token", "--context"} <= set((context.user.get("exec") or {}).get("args") or ()):
            raise CliError(
                f"Your context {given.context} is the stack's own, which has no credentials.",
                "Set KUBECONFIG to the file that you got from the cluster's owner.",
            )
        credential = obtain_credential(context, os.environ)
    except KubeconfigError as error:
        raise CliError(error.problem, error.remedy) from error
    expires_at = min(filter(None, (credential.renew_at, datetime.now(UTC) + LIFETIME)))
    status = {"expirationTimestamp": f"{expires_at:%Y-%m-%dT%H:%M:%SZ}"}
    if credential.authorization:
        status["token"] = credential.authorization.removeprefix("Bearer ")
    pair = (credential.certificate_and_key or b"").decode()
    if key := KEY.search(pair):
        status |= {"clientCertificateData": KEY.sub("", pair), "clientKeyData": key[0]}
    return status


def preload() -> None:
    """`token` needs no library of a cloud."""


def parser() -> argparse.ArgumentParser:
    made = argparse.ArgumentParser(
        prog="byoc kube-token",
        description="Print the credential of a context for its API server. Pulumi runs this.",
    )
    made.add_argument("--context", required=True, metavar="NAME", help="in your kubeconfig")
    made.add_argument("--server", required=True, metavar="URL", help="the only one that gets it")
    return made
