"""The blobs of a container. All methods raise AzureCallError."""

import base64
import re
import time
import uuid
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from email.utils import formatdate, parsedate_to_datetime
from typing import Any, BinaryIO
from urllib.parse import quote, urlsplit
from xml.etree import ElementTree

import httpx2

from clickhouse_byoc.clouds.azure.endpoints import BLOB, child_url
from clickhouse_byoc.clouds.azure.rest import Api, AzureCallError
from clickhouse_byoc.clouds.data_bucket import ListedObject
from clickhouse_byoc.common.http_statuses import TRANSIENT_STATUSES

MAX_BATCH, MAX_PAGE = 256, 5000
"""Limits of Blob Storage."""
BLOCK_BYTES = 8 << 20
"""A blob has at most 50,000 blocks, so 390 GiB."""
COPIED_BLOCK_BYTES = 64 << 20
BATCH_ANSWER = re.compile(r"Content-ID: (\d+)\s+HTTP/1\.1 (\d+ [^\r\n]*)", re.IGNORECASE)
GONE = "BlobNotFound"


@dataclass(frozen=True)
class Container:
    bucket: str
    """Written as account.container."""
    api: Api

    @property
    def url(self) -> str:
        try:
            return child_url(BLOB, self.bucket, self.api.environment)
        except ValueError as error:
            raise AzureCallError(str(error)) from error

    def call(self, method: str, key: str, **request: Any) -> httpx2.Response:
        return self.api.call(method, f"{self.url}/{quote(key)}", **request)

    def find(self, method: str, key: str, **request: Any) -> httpx2.Response | None:
        """Returns None if the blob does not exist. A missing container is an error."""
        try:
            return self.call(method, key, **request)
        except AzureCallError as error:
            if error.code == GONE:
                return None
            raise

    def chunks(self, key: str) -> Iterator[bytes]:
        """A failure repeats only one range. All ranges are of the same version."""
        found = self.call("HEAD", key).headers
        for first in range(0, int(found["content-length"]), BLOCK_BYTES):
            wanted = f"bytes={first}-{first + BLOCK_BYTES - 1}"
            headers = {"x-ms-range": wanted, "If-Match": found["etag"]}
            yield self.call("GET", key, headers=headers).content

    def write(self, key: str, content: bytes) -> httpx2.Response:
        return self.call("PUT", key, headers={"x-ms-blob-type": "BlockBlob"}, content=content)

    def upload(self, key: str, source: BinaryIO) -> None:
        contents = iter(lambda: source.read(BLOCK_BYTES), b"")
        self.write_blocks(key, ({"content": each} for each in contents))

    def copy(self, key: str, url: str, size: int) -> None:
        """Azure reads each block from the blob at the URL, which may be in another account."""
        ranges = (
            {
                "x-ms-copy-source": url,
                "x-ms-copy-source-authorization": self.api.authorization(),
                "x-ms-source-range": f"bytes={first}-{min(first + COPIED_BLOCK_BYTES, size) - 1}",
            }
            for first in range(0, size, COPIED_BLOCK_BYTES)
        )
        self.write_blocks(key, ({"headers": each} for each in ranges))

    def write_blocks(self, key: str, requests: Iterable[dict[str, Any]]) -> None:
        """Blocks are invisible until their list is written."""
        blocks = ""
        for request in requests:
            block = base64.b64encode(uuid.uuid4().bytes).decode()
            self.call("PUT", key, params={"comp": "block", "blockid": block}, **request)
            blocks += f"<Latest>{block}</Latest>"
        if blocks:
            listed = f"<BlockList>{blocks}</BlockList>"
            self.call("PUT", key, params={"comp": "blocklist"}, content=listed)
        else:
            self.write(key, b"")

    def listing(self, prefix: str, *, deleted: bool = False) -> Iterator[ListedObject]:
        """The live blobs, or the soft-deleted ones."""
        marker = ""
        while True:
            found, marker = self.page(prefix, marker, deleted=deleted)
            yield from found
            if not marker:
                return

    def page(
        self, prefix: str, marker: str, *, deleted: bool = False
    ) -> tuple[list[ListedObject], str]:
        """Returns a page and the next marker. Where many blobs were deleted, pages are empty."""
        query = {"restype": "container", "comp": "list", "prefix": prefix}
        optional = {"marker": marker, "include": "deleted" if deleted else ""}
        query |= {name: value for name, value in optional.items() if value}
        answer = self.api.call("GET", self.url, params=query | {"maxresults": str(MAX_PAGE)})
        page = xml_of(answer, "EnumerationResults")
        blobs = page.iterfind("Blobs/Blob")
        found = [listed_object(b) for b in blobs if (b.findtext("Deleted") == "true") == deleted]
        return found, page.findtext("NextMarker", "")

    def folders(self, prefix: str) -> Iterator[str]:
        """The names of blobs with this prefix, up to the next slash."""
        query = {"restype": "container", "comp": "list", "prefix": prefix, "delimiter": "/"}
        while True:
            page = xml_of(self.api.call("GET", self.url, params=query), "EnumerationResults")
            yield from (each.findtext("Name", "") for each in page.iterfind("Blobs/BlobPrefix"))
            query["marker"] = page.findtext("NextMarker", "")
            if not query["marker"]:
                return

    def delete_blob(self, key: str) -> httpx2.Response:
        return self.call("DELETE", key)

    def delete(self, keys: Sequence[str]) -> None:
        """A blob that is already gone is no error."""
        for first in range(0, len(keys), MAX_BATCH):
            failed = self.delete_batch(keys[first : first + MAX_BATCH])
            for pause_s in self.api.pauses_s:
                if failed and all(
                    int(status[:3]) in TRANSIENT_STATUSES for status in failed.values()
                ):
                    time.sleep(pause_s)
                    failed = self.delete_batch(list(failed))
            for key, status in failed.items():
                raise AzureCallError(f"{key}: {status}", int(status[:3]))

    def delete_batch(self, keys: Sequence[str]) -> dict[str, str]:
        """The status of each deletion that failed."""
        boundary, folder = f"batch_{uuid.uuid4()}", urlsplit(self.url).path
        parts = "".join(
            f"--{boundary}\r\nContent-Type: application/http\r\n"
            f"Content-Transfer-Encoding: binary\r\nContent-ID: {number}\r\n\r\n"
            f"DELETE {folder}/{quote(key)} HTTP/1.1\r\n"
            f"x-ms-date: {formatdate(usegmt=True)}\r\n"
            f"Authorization: {self.api.authorization()}\r\nContent-Length: 0\r\n\r\n"
            for number, key in enumerate(keys)
        )
        answer = self.api.call(
            "POST",
            self.url,
            params={"restype": "container", "comp": "batch"},
            headers={"Content-Type": f"multipart/mixed; boundary={boundary}"},
            content=f"{parts}--{boundary}--\r\n",
        )
        found = dict(BATCH_ANSWER.findall(answer.text))
        statuses = (found.get(str(number), "500 no answer") for number in range(len(keys)))
        return {
            key: status
            for key, status in zip(keys, statuses, strict=True)
            if not status.startswith(("202", "404"))
        }


def xml_of(answer: httpx2.Response, root: str) -> ElementTree.Element:
    try:
        found = ElementTree.fromstring(answer.content)  # noqa: S314 - from Azure, over TLS
    except ElementTree.ParseError as error:
        raise AzureCallError(f"the response is not XML: {error}") from error
    if found.tag != root:
        raise AzureCallError(f"the response is {found.tag}, not {root}")
    return found


def listed_object(blob: ElementTree.Element) -> ListedObject:
    return ListedObject(
        key=blob.findtext("Name", ""),
        size_bytes=int(blob.findtext("Properties/Content-Length", "")),
        written_at=parsedate_to_datetime(blob.findtext("Properties/Last-Modified", "")),
    )
