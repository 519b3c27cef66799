"""Tags that a bucket gets with CreateBucket. moto ignores them."""

from __future__ import annotations

from typing import Any

import xmltodict  # type: ignore[import-untyped]
from moto.s3.responses import S3Response


def tags_of(body: bytes | str) -> dict[str, str]:
    document = xmltodict.parse(body, force_list=("Tag",)) if body else {}
    tags = (document.get("CreateBucketConfiguration") or {}).get("Tags") or {}
    return {tag["Key"]: tag["Value"] or "" for tag in tags.get("Tag", ())}


def install() -> None:
    put = S3Response._bucket_response_put

    def bucket_response_put(
        response: S3Response, request: Any, bucket_name: str, querystring: dict[str, Any]
    ) -> Any:
        answer = put(response, request, bucket_name, querystring)
        if response.data["Action"] == "CreateBucket" and (tags := tags_of(response.body)):
            response.backend.put_bucket_tagging(bucket_name, tags)
        return answer

    S3Response._bucket_response_put = bucket_response_put  # type: ignore[method-assign, assignment]
