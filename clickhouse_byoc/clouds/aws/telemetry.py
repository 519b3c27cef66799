"""Usage in S3 and state reports in SQS."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import boto3
from botocore.exceptions import BotoCoreError, ClientError

from clickhouse_byoc.clouds.destination import Send, TelemetryError

NewClient = Callable[[], Any]


@dataclass(frozen=True, kw_only=True)
class UsageBucket:
    bucket: str
    prefix: str
    client: NewClient

    def read(self, key: str) -> str | None:
        try:
            found = self.client().get_object(Bucket=self.bucket, Key=self.prefix + key)
        except ClientError as error:
            if error.response["Error"]["Code"] in ("NoSuchKey", "404"):
                return None
            raise self.refused(error) from error
        except BotoCoreError as error:
            raise self.refused(error) from error
        text: str = found["Body"].read().decode()
        return text

    def write(self, key: str, text: str) -> None:
        try:
            self.client().put_object(
                Bucket=self.bucket,
                Key=self.prefix + key,
                Body=text.encode(),
                ContentType="application/json",
            )
        except (BotoCoreError, ClientError) as error:
            raise self.refused(error) from error

    def refused(self, error: Exception) -> TelemetryError:
        return TelemetryError(f"reading or writing usage in bucket {self.bucket} failed: {error}")


def queue_sender(queue_url: str, client: NewClient) -> Send:
    def send(message: str) -> None:
        try:
            client().send_message(QueueUrl=queue_url, MessageBody=message)
        except (BotoCoreError, ClientError) as error:
            raise TelemetryError(f"the state could not be sent to {queue_url}: {error}") from error

    return send


def aws_client(service: str, region: str, role_arn: str | None = None) -> Any:
    """Uses the identity of the pod, or a role in the receiving account."""
    if not role_arn:
        return boto3.client(service, region_name=region)
    granted = boto3.client("sts", region_name=region).assume_role(
        RoleArn=role_arn, RoleSessionName="clickhouse-byoc-telemetry"
    )["Credentials"]
    return boto3.client(
        service,
        region_name=region,
        aws_access_key_id=granted["AccessKeyId"],
        aws_secret_access_key=granted["SecretAccessKey"],
        aws_session_token=granted["SessionToken"],
    )
