"""Reads JSON objects from Cloud Storage."""

from collections.abc import Callable, Iterator
from typing import Any
from urllib.parse import quote

from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.gcp.google import google_in


def document_reader(
    bucket: str, region: str, environment: Environment
) -> Callable[[str], Iterator[Any]]:
    google, objects = google_in(environment), f"b/{bucket}/o"

    def read(prefix: str, token: str | None = None) -> Iterator[Any]:
        page = google.get("storage", objects, prefix=prefix, pageToken=token)
        for each in page.get("items", ()):
            yield google.get("storage", f"{objects}/{quote(each['name'], safe='')}", alt="media")
        if following := page.get("nextPageToken"):
            yield from read(prefix, following)

    return read
