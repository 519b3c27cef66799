"""Objects: a text, or a file of the program."""

from __future__ import annotations

import base64
from collections.abc import Collection
from urllib.parse import quote

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.mapping import Document, Names
from clickhouse_byoc.local.plugins.gcp.resource import GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import Asset, AutoName, PluginError, Props

TEXT = "text/plain; charset=utf-8"


class BucketObject(GcpResource):
    type_name = "gcp:storage/bucketObject:BucketObject"
    service = "storage"
    path = "{bucket}-{name}"
    names = Names(renamed={"md5hash": "md5Hash", "outputName": "name"})
    own = (
        *("content", "contexts", "customerEncryption", "detectMd5hash", "forceEmptyContentType"),
        *("source", "sourceMd5hash"),
    )
    acted_on = ("content", "sourceMd5hash")
    rules = Rules(
        replaces=(
            *("bucket", "cacheControl", "contentDisposition", "contentEncoding"),
            *("contentLanguage", "contentType", "kmsKeyName", "metadata", "name", "source"),
            "storageClass",
        ),
        links=("kmsKeyName",),
        secret=("content",),
        auto_name=AutoName(max_length=1024),
    )

    def object_path(self, props: Props) -> str:
        return f"b/{props['bucket']}/o/{quote(props['name'], safe='')}"

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        source = props.get("source")
        if isinstance(source, Asset) is ("content" in props):
            raise PluginError("an object needs either content or source")
        content = source.content() if isinstance(source, Asset) else props["content"].encode()
        type_ = props.get("contentType", TEXT)
        made = self.api.upload(f"b/{props['bucket']}/o", content, type_, name=props["name"])
        settings = {k: v for k, v in document.items() if k not in ("bucket", "contentType", "name")}
        return gcp.send("PATCH", self.object_path(props), settings) if settings else made

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        if "name" not in known:
            raise PluginError("objects cannot be imported")
        return gcp.find(self.object_path(known))

    def from_id(self, id_: str) -> Props:
        return {}

    def outputs(self, id_: str, found: Document, known: Props) -> Props:
        digest = base64.b64decode(found["md5Hash"]).hex()
        return super().outputs(id_, found, known) | {"md5hexhash": digest}

    def change(
        self, gcp: Gcp, id_: str, changed: Collection[str], inputs: Props, live: Document
    ) -> None:
        """Another content is another generation of the same object."""
        self.make(gcp, inputs, self.document(inputs))

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        gcp.send("DELETE", self.object_path(known))
