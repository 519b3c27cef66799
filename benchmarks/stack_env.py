"""The environment of the local stack for a benchmark, or the same with a state of its own."""

from __future__ import annotations

import json
import os
import sys
import uuid
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

import boto3

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.local.environment import with_variables
from clickhouse_byoc.local.instance import Instance, find_instance

ROOT = Path(__file__).resolve().parent.parent


def local_instance() -> Instance:
    instance = find_instance(ROOT)
    if instance is None or not instance.env_file.exists():
        sys.exit("The local cloud is not up: run `make up` first.")
    return instance


def local_env() -> dict[str, str]:
    return with_variables(json.loads(local_instance().env_file.read_text()), os.environ)


def env_with_own_state(folder: Path) -> dict[str, str]:
    """Returns the local stack's environment with an empty backend in `folder`.

    Pulumi writes its debug log, as it does for a real stack.
    """
    backend, home = folder / "state", folder / "home"
    backend.mkdir()
    home.mkdir()
    (home / "plugins").symlink_to(local_instance().pulumi_home / "plugins")
    return {**local_env(), "PULUMI_BACKEND_URL": f"file://{backend}", "PULUMI_HOME": str(home)}


@contextmanager
def s3_backend(env: Mapping[str, str]) -> Iterator[str]:
    """The URL of a backend in a new bucket of the local AWS."""
    if local_instance().cloud is not Cloud.AWS:
        sys.exit("The local cloud has no S3: run `make down` and `make up`.")
    endpoint, region = env["AWS_ENDPOINT_URL"], "us-east-1"
    session = boto3.Session(
        env["AWS_ACCESS_KEY_ID"], env["AWS_SECRET_ACCESS_KEY"], region_name=region
    )
    bucket = session.resource("s3", endpoint_url=endpoint).Bucket(f"state-{uuid.uuid4().hex}")
    bucket.create()
    try:
        yield f"s3://{bucket.name}?region={region}&endpoint={endpoint}&use_path_style=true"
    finally:
        bucket.objects.delete()
        bucket.delete()
