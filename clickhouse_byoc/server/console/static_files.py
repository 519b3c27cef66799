"""Style sheets, scripts and fonts. An address has the hash of its file, so browsers keep it."""

from __future__ import annotations

import hashlib
from functools import cache
from pathlib import Path

from starlette.datastructures import QueryParams
from starlette.middleware.gzip import GZipMiddleware
from starlette.responses import Response
from starlette.staticfiles import StaticFiles
from starlette.types import ASGIApp, Scope

STATIC = Path(__file__).with_name("static")
FOREVER = "public, max-age=31536000, immutable"


def static_url(name: str) -> str:
    return f"/static/{name}?v={version_of(STATIC / name)}"


def static_files() -> ASGIApp:
    """Pages are not compressed: their length would reveal the secrets that some show (BREACH)."""
    return GZipMiddleware(VersionedFiles(directory=STATIC), compresslevel=6)


class VersionedFiles(StaticFiles):
    async def get_response(self, path: str, scope: Scope) -> Response:
        """During an upgrade, a page of one server can ask another for a version that it lacks."""
        response = await super().get_response(path, scope)
        is_current = QueryParams(scope["query_string"]).get("v") == version_of(STATIC / path)
        response.headers["Cache-Control"] = FOREVER if is_current else "no-cache"
        return response


@cache
def version_of(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()[:12]
