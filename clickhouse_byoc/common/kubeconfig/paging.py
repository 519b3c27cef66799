"""Reads a list from an API server page by page."""

from collections.abc import Iterator, Mapping
from typing import Any

import httpx2


def list_pages(
    http: httpx2.Client, path: str, query: Mapping[str, str], *, size: int, timeout_s: float
) -> Iterator[dict[str, Any]]:
    """The timeout is for each page. Raises httpx2.HTTPError."""
    params = {**query, "limit": str(size)}
    while True:
        page = http.get(path, params=params, timeout=timeout_s).raise_for_status().json()
        yield page
        if not (token := page["metadata"].get("continue")):
            return
        params["continue"] = token
