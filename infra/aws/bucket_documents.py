"""Reads JSON objects from S3."""

import json
from collections.abc import Callable, Iterator
from typing import Any

from clickhouse_byoc.infra.aws.clients import clients
from clickhouse_byoc.infra.environment import Environment


def document_reader(
    bucket: str, region: str, environment: Environment
) -> Callable[[str], Iterator[Any]]:
    s3 = clients(region, environment)("s3")

    def read(prefix: str) -> Iterator[Any]:
        for page in s3.get_paginator("list_objects_v2").paginate(Bucket=bucket, Prefix=prefix):
            for each in page.get("Contents", ()):
                yield json.load(s3.get_object(Bucket=bucket, Key=each["Key"])["Body"])

    return read
