"""Names that S3 refuses for new buckets. moto only checks their length."""

from __future__ import annotations

import re
from typing import Any

from moto.s3.exceptions import InvalidBucketName
from moto.s3.models import FakeBucket, S3Backend

VALID_NAME = re.compile(r"[a-z0-9](?:[a-z0-9-]|\.(?!\.)){1,61}[a-z0-9]")
ADDRESS = re.compile(r"\d+\.\d+\.\d+\.\d+")
RESERVED_PREFIXES = ("xn--", "sthree-", "amzn-s3-demo-")
RESERVED_SUFFIXES = ("-s3alias", "--ol-s3", ".mrap", "--x-s3", "--table-s3")


def is_accepted(name: str) -> bool:
    """Applies the naming rules of general purpose buckets in the S3 user guide."""
    return (
        VALID_NAME.fullmatch(name) is not None
        and ADDRESS.fullmatch(name) is None
        and not name.startswith(RESERVED_PREFIXES)
        and not name.endswith(RESERVED_SUFFIXES)
    )


def install() -> None:
    create = S3Backend.create_bucket

    def create_bucket(
        backend: S3Backend, bucket_name: str, *args: Any, **kwargs: Any
    ) -> FakeBucket:
        if not is_accepted(bucket_name):
            raise InvalidBucketName
        return create(backend, bucket_name, *args, **kwargs)

    S3Backend.create_bucket = create_bucket  # type: ignore[method-assign, assignment]
