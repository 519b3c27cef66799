"""Access backup buckets with the controller's identity, or with the credentials of a customer's
bucket."""

import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

import boto3
from boto3.s3.transfer import TransferConfig
from botocore.exceptions import BotoCoreError, ClientError

from clickhouse_byoc.clouds.object_store import (
    File,
    Span,
    StoreError,
    copy_in_parallel,
    read_in_parallel,
)
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.warehouses.backups.external_id import EXTERNAL_ID
from clickhouse_byoc.warehouses.backups.storage import KEY, KEY_ID

PAGES_AT_ONCE = 10
"""Pages of 1,000 objects that one pass deletes, so that other objects are not delayed."""
CHUNK_BYTES = 1 << 20
COPY_IN_PARTS = TransferConfig(multipart_threshold=256 << 20, multipart_chunksize=256 << 20)
"""One request copies at most 5 GB."""
MISSING = ("404", "NoSuchKey", "NotFound")
PASSING = ("SlowDown", "InternalError", "ServiceUnavailable")
THROTTLED_PAUSES_S = (0.5, 1, 2, 4, 8)
ClientOf = Callable[[Place, Mapping[str, str]], Any]


class S3Store:
    scheme = "s3"

    def __init__(self, client_of: ClientOf) -> None:
        self.client_of = client_of
        self.positions: dict[tuple[str, str], dict[str, str]] = {}
        """Where erasures continue. A new listing would pass over all their delete markers."""

    def size(self, place: Place, keys: Mapping[str, str], path: str) -> int | None:
        """Returns None if the object does not exist."""
        key = f"{place.prefix}{path}"
        try:
            with translate_errors(f"check s3://{place.bucket}/{key}"):
                head = self.client_of(place, keys).head_object(Bucket=place.bucket, Key=key)
                return int(head["ContentLength"])
        except MissingError:
            return None
        except ForbiddenError:  # S3 may answer so for a missing key, if a role lists only a prefix
            if self.is_listed(place, keys, key):
                raise
            return None

    def is_listed(self, place: Place, keys: Mapping[str, str], key: str) -> bool:
        with translate_errors(f"check s3://{place.bucket}/{key}"):
            listing = self.client_of(place, keys).get_paginator("list_objects_v2")
            pages = listing.paginate(Bucket=place.bucket, Prefix=key, MaxKeys=1)
            listed = (each["Key"] for page in pages for each in page.get("Contents") or ())
            return next(listed, None) == key

    def read(self, place: Place, keys: Mapping[str, str], path: str) -> Iterable[bytes]:
        key = f"{place.prefix}{path}"
        with translate_errors(f"read s3://{place.bucket}/{key}"):
            answer = self.client_of(place, keys).get_object(Bucket=place.bucket, Key=key)
            yield from answer["Body"].iter_chunks(CHUNK_BYTES)

    def read_all(self, place: Place, keys: Mapping[str, str], paths: Sequence[str]) -> list[bytes]:
        return read_in_parallel(self.reader(place, keys), paths)

    def read_spans(
        self, place: Place, keys: Mapping[str, str], spans: Sequence[Span]
    ) -> list[bytes]:
        read = self.reader(place, keys)
        return read_in_parallel(lambda s: read(s.path, Range=f"bytes={s.first}-{s.last}"), spans)

    def reader(self, place: Place, keys: Mapping[str, str]) -> Callable[..., bytes]:
        """All its reads share one client."""
        with translate_errors(f"read s3://{place.bucket}/{place.prefix}"):
            client = self.client_of(place, keys)

        def read(path: str, **options: str) -> bytes:
            key = f"{place.prefix}{path}"
            with translate_errors(f"read s3://{place.bucket}/{key}"):
                answer = client.get_object(Bucket=place.bucket, Key=key, **options)
                return bytes(answer["Body"].read())

        return read

    def put(self, place: Place, keys: Mapping[str, str], path: str, content: bytes) -> None:
        key = f"{place.prefix}{path}"
        with translate_errors(f"write s3://{place.bucket}/{key}"):
            self.client_of(place, keys).put_object(Bucket=place.bucket, Key=key, Body=content)

    def folders(self, place: Place, keys: Mapping[str, str], start: str) -> list[str]:
        prefix = f"{place.prefix}{start}"
        with translate_errors(f"list s3://{place.bucket}/{prefix}"):
            listing = self.client_of(place, keys).get_paginator("list_objects_v2")
            pages = listing.paginate(Bucket=place.bucket, Prefix=prefix, Delimiter="/")
            found = [each["Prefix"] for page in pages for each in page.get("CommonPrefixes") or ()]
        return [each.removeprefix(place.prefix).removesuffix("/") for each in found]

    def erase(self, place: Place, keys: Mapping[str, str], folder: str) -> bool:
        """Requires a folder, because an empty name would match everything."""
        if not folder.strip("/"):
            raise StoreError(
                f"refusing to delete all of s3://{place.bucket}/{place.prefix}: no folder given"
            )
        prefix = f"{place.prefix}{folder.strip('/')}/"
        position = self.positions.pop((place.bucket, prefix), {})
        with translate_errors(f"delete s3://{place.bucket}/{prefix}"):
            client = self.client_of(place, keys)
            for _ in range(PAGES_AT_ONCE):
                page = client.list_objects_v2(Bucket=place.bucket, Prefix=prefix, **position)
                if found := [{"Key": each["Key"]} for each in page.get("Contents") or ()]:
                    delete(client, place.bucket, found)
                if not page.get("IsTruncated"):  # behind many delete markers, pages are empty
                    return True
                position = {"ContinuationToken": page["NextContinuationToken"]}
        self.positions[place.bucket, prefix] = position
        return False

    def list_files(self, place: Place, folder: str) -> Iterator[File]:
        prefix = f"{place.prefix}{folder}/" if folder else place.prefix
        with translate_errors(f"list s3://{place.bucket}/{prefix}"):
            listing = self.client_of(place, {}).get_paginator("list_objects_v2")
            for page in listing.paginate(Bucket=place.bucket, Prefix=prefix):
                for each in page.get("Contents") or ():
                    yield File(each["Key"].removeprefix(place.prefix), each["Size"])

    def copy(self, source: Place, target: Place, files: Sequence[File]) -> None:
        def copy(file: File) -> None:
            original = {"Bucket": source.bucket, "Key": source.prefix + file.path}
            wanted = {"Bucket": target.bucket, "Key": target.prefix + file.path}
            if file.size < COPY_IN_PARTS.multipart_threshold:
                client.copy_object(CopySource=original, **wanted)
            else:
                client.copy(CopySource=original, **wanted, Config=COPY_IN_PARTS)

        with translate_errors(f"copy from s3://{source.bucket}/{source.prefix}"):
            client = self.client_of(target, {})
            copy_in_parallel(copy, files)

    def is_empty(self, place: Place) -> bool:
        """Servers may neither read nor restore earlier versions."""
        return next(self.list_files(place, ""), None) is None


def delete(client: Any, bucket: str, found: list[dict[str, str]]) -> None:
    """S3 throttles single keys in a response that is a success, which boto3 does not repeat."""
    for pause_s in (*THROTTLED_PAUSES_S, None):
        answer = client.delete_objects(Bucket=bucket, Delete={"Objects": found, "Quiet": True})
        errors = answer.get("Errors") or ()
        if not errors:
            return
        lasting = [each for each in errors if each.get("Code") not in PASSING]
        if lasting or pause_s is None:
            first = (lasting or errors)[0]
            raise StoreError(
                f"{bucket} could not delete {first.get('Key')}: {first.get('Message')}"
            )
        failed = {each.get("Key") for each in errors}
        found = [each for each in found if each["Key"] in failed]
        time.sleep(pause_s)


class MissingError(StoreError):
    pass


class ForbiddenError(StoreError):
    """A HEAD request was refused. Its answer has no body, and so no reason."""


@contextmanager
def translate_errors(doing: str) -> Iterator[None]:
    try:
        yield
    except ClientError as error:
        code = error.response.get("Error", {}).get("Code", "")
        kind = MissingError if code in MISSING else ForbiddenError if code == "403" else StoreError
        raise kind(f"could not {doing}: {error}") from error
    except BotoCoreError as error:
        raise StoreError(f"could not {doing}: {error}") from error


def s3_client(place: Place, keys: Mapping[str, str]) -> Any:
    """Uses the customer's credentials, the role of the bucket, or the identity of this pod."""
    region = place.region or None
    if place.secret:
        return boto3.client(
            "s3",
            region_name=region,
            aws_access_key_id=keys[KEY_ID],
            aws_secret_access_key=keys[KEY],
        )
    if place.role_arn:
        answer = boto3.client("sts", region_name=region).assume_role(
            RoleArn=place.role_arn,
            RoleSessionName=place.role_session_name or "clickhouse-backups",
            ExternalId=keys[EXTERNAL_ID],
        )["Credentials"]
        return boto3.client(
            "s3",
            region_name=region,
            aws_access_key_id=answer["AccessKeyId"],
            aws_secret_access_key=answer["SecretAccessKey"],
            aws_session_token=answer["SessionToken"],
        )
    return boto3.client("s3", region_name=region)
