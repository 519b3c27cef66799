"""`byoc aws-session`: a role's credentials in the format of an AWS profile's credential_process."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Mapping, Sequence
from typing import Any

from clickhouse_byoc.cli.aws.kube_token import assume_role
from clickhouse_byoc.cli.errors import CliError, exit_code, report

FORM = 1
"""Version of the credential_process format."""


def main(arguments: Sequence[str]) -> int:
    """Prints the credentials and returns the exit code."""
    import botocore.session

    asked = parser().parse_args(arguments)
    try:
        keys = assume_role(
            botocore.session.Session(), asked.region, asked.role_arn, asked.external_id
        )
    except CliError as error:
        report(error)
        return exit_code(error)
    sys.stdout.write(json.dumps(document(keys)) + "\n")
    return 0


def parser() -> argparse.ArgumentParser:
    made = argparse.ArgumentParser(
        prog="byoc aws-session",
        description="Print the credentials of a role. AWS SDKs run this for a profile.",
    )
    made.add_argument("--role-arn", required=True, metavar="ARN", help="role to assume")
    made.add_argument("--external-id", metavar="ID", help="external id of the role")
    made.add_argument("--region", required=True, help="AWS region of the STS endpoint")
    return made


def document(keys: Mapping[str, Any]) -> dict[str, Any]:
    """Includes the expiry time, so that SDKs renew the credentials in time."""
    return {
        "Version": FORM,
        "AccessKeyId": keys["AccessKeyId"],
        "SecretAccessKey": keys["SecretAccessKey"],
        "SessionToken": keys["SessionToken"],
        "Expiration": keys["Expiration"].isoformat(),
    }
