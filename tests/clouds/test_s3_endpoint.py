import boto3
import pytest
from botocore.session import Session

from clickhouse_byoc.clouds.aws.cloud import s3_endpoint


def test_the_endpoint_is_found_without_looking_for_credentials(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """Every pass of a controller that has just started waits for it."""
    monkeypatch.setattr(boto3, "DEFAULT_SESSION", None)
    monkeypatch.setattr(Session, "get_credentials", lambda _: pytest.fail("looked for credentials"))
    monkeypatch.setenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true")
    assert s3_endpoint.__wrapped__("eu-west-3") == "https://s3.eu-west-3.amazonaws.com"
