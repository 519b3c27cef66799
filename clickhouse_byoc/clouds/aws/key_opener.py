"""Decrypt data keys with KMS, in the pod of a server."""

import base64
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

from clickhouse_byoc.clouds.key_opener import KeyUnavailableError
from clickhouse_byoc.warehouses.server.data_keys import DataKey

PATIENT = Config(
    retries={"mode": "standard", "total_max_attempts": 5}, connect_timeout=5, read_timeout=10
)
SESSION = "clickhouse-data-keys"


@dataclass(frozen=True)
class KmsOpener:
    kms: Any

    def open(self, key: DataKey, context: Mapping[str, str]) -> bytes:
        try:
            answer = self.kms.decrypt(
                KeyId=key.kms_key_arn,
                CiphertextBlob=base64.b64decode(key.wrapped),
                EncryptionContext=dict(context),
            )
        except (BotoCoreError, ClientError, ValueError) as error:
            raise KeyUnavailableError(
                f"{key.kms_key_arn} could not decrypt data key {key.number}: {error}"
            ) from error
        plain: bytes = answer["Plaintext"]
        return plain


def delegate_client(region: str, role_arn: str) -> Any:
    """Assumes the role that may decrypt data keys, with the identity of the pod."""
    sts = boto3.client("sts", region_name=region, config=PATIENT)
    try:
        given = sts.assume_role(RoleArn=role_arn, RoleSessionName=SESSION)["Credentials"]
    except (BotoCoreError, ClientError) as error:
        raise KeyUnavailableError(f"cannot assume role {role_arn}: {error}") from error
    return boto3.client(
        "kms",
        region_name=region,
        config=PATIENT,
        aws_access_key_id=given["AccessKeyId"],
        aws_secret_access_key=given["SecretAccessKey"],
        aws_session_token=given["SessionToken"],
    )
