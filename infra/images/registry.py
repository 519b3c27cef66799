"""A repository in a registry, as an image store."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Mapping
from http import HTTPStatus
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urljoin, urlsplit, urlunsplit

import requests
from dxf import DXF, DXFBase
from dxf.exceptions import DXFError, DXFUnauthorizedError
from requests.adapters import HTTPAdapter
from urllib3.util.retry import Retry

from clickhouse_byoc.infra.images.login import login
from clickhouse_byoc.infra.images.manifest import (
    KINDS,
    ImageError,
    ImageNotFoundError,
    Manifest,
    TransferInterruptedError,
)
from clickhouse_byoc.infra.images.reference import DOCKER_HUB, Reference

HUB_HOST = "registry-1.docker.io"
TIMEOUT_S, SHORT_TIMEOUT_S = 60, 10
CHUNK_BYTES = 1 << 20
TRANSIENT = (429, 500, 502, 503, 504)
RETRIES = Retry(
    total=4,
    backoff_factor=1,
    status_forcelist=TRANSIENT,
    allowed_methods=None,  # retry all methods; blob uploads do not use this
    raise_on_status=False,
)


class Repository(DXF):
    """Logs in when the registry requires it, with the logins that `environment` leads to.
    Unless it is `patient`, it gives up at the first failure."""

    def __init__(
        self,
        reference: Reference,
        environment: Mapping[str, str] = os.environ,
        *,
        patient: bool = True,
    ) -> None:
        host = HUB_HOST if reference.registry == DOCKER_HUB else reference.registry
        self.reference = reference
        self._environment = environment
        timeout_s = TIMEOUT_S if patient else SHORT_TIMEOUT_S
        super().__init__(
            host, reference.repository, self._sign_in, is_loopback(host), timeout=timeout_s
        )
        session = requests.Session()
        for scheme in ("http://", "https://"):
            session.mount(scheme, HTTPAdapter(max_retries=RETRIES if patient else 0))
        self._sessions = [session]

    def _sign_in(self, client: DXFBase, response: requests.Response) -> None:
        user, password = login(self.reference.registry, self._environment) or (None, None)
        client.authenticate(user, password, response=response)

    def manifest(self, version: str) -> Manifest:
        answer = self._ask("get", f"manifests/{version}", headers={"Accept": ", ".join(KINDS)})
        found = Manifest(content=answer.content, media_type=answer.headers["Content-Type"])
        if version.startswith("sha256:") and found.digest != version:
            raise ImageError(f"{self.reference.registry} returned {found.digest} for {version}")
        return found

    def put_manifest(self, version: str, manifest: Manifest) -> None:
        headers = {"Content-Type": manifest.media_type}
        self._ask("put", f"manifests/{version}", data=manifest.content, headers=headers)

    def has_blob(self, digest: str) -> bool:
        try:
            self._ask("head", f"blobs/{digest}")
        except ImageNotFoundError:
            return False
        return True

    def download(self, digest: str, file: Path) -> None:
        found = hashlib.sha256()
        with self._ask("get", f"blobs/{digest}", stream=True) as answer, file.open("wb") as opened:
            try:
                for chunk in answer.iter_content(CHUNK_BYTES):
                    found.update(chunk)
                    opened.write(chunk)
            except requests.RequestException as error:
                raise TransferInterruptedError(
                    f"{self.reference.registry}: {reason(error)}"
                ) from error
        if digest != f"sha256:{found.hexdigest()}":
            raise ImageError(
                f"{self.reference.registry} returned data that does not match {digest}"
            )

    def upload(self, digest: str, file: Path) -> None:
        """Raises BrokenOffError if another attempt may succeed."""
        place = self._ask("post", "blobs/uploads/")
        target = urlsplit(
            urljoin(place.url, place.headers["Location"])
        )  # some registries omit the host
        query = "&".join(filter(None, (target.query, urlencode({"digest": digest}))))
        self._send_once(urlunsplit(target._replace(query=query)), file)

    def _send_once(self, url: str, file: Path) -> None:
        """An upload address remembers the bytes that it got, so another attempt needs a new one."""
        headers = {**self._headers, "Content-Type": "application/octet-stream"}
        try:
            with file.open("rb") as opened:
                answer = requests.put(url, data=opened, headers=headers, timeout=TIMEOUT_S)
            answer.raise_for_status()
        except requests.RequestException as error:
            status = None if error.response is None else error.response.status_code
            may_pass = status in (None, HTTPStatus.UNAUTHORIZED, *TRANSIENT)  # a token can expire
            problem = f"{self.reference.registry}/{self.reference.repository}: {reason(error)}"
            raise (TransferInterruptedError if may_pass else ImageError)(problem) from error

    def _ask(self, method: str, path: str, **options: Any) -> requests.Response:
        name = f"{self.reference.registry}/{self.reference.repository}"
        try:
            try:
                return self._answer(method, path, options)
            except DXFUnauthorizedError:  # another thread has already logged in
                return self._answer(method, path, options)
        except requests.HTTPError as error:
            if error.response is not None and error.response.status_code == HTTPStatus.NOT_FOUND:
                raise ImageNotFoundError(f"{name} has no {path.rpartition('/')[2]}") from error
            raise ImageError(f"{name}: {reason(error)}") from error
        except (requests.RequestException, DXFError) as error:
            raise ImageError(f"{name}: {reason(error)}") from error

    def _answer(self, method: str, path: str, options: dict[str, Any]) -> requests.Response:
        answer: requests.Response = self._request(method, path, **options)  # type: ignore[no-untyped-call]
        return answer


def is_loopback(host: str) -> bool:
    """Like Docker, we use HTTP for a registry on the same machine."""
    name = host.partition(":")[0]
    return name == "localhost" or name.startswith("127.")


def reason(error: requests.RequestException | DXFError) -> str:
    """The registry's error message, if it has one."""
    answer = getattr(error, "response", None)
    try:
        return "; ".join(str(each["message"]) for each in answer.json()["errors"])  # type: ignore[union-attr]
    except (AttributeError, ValueError, KeyError, TypeError):
        return " ".join(str(error).split()) or type(error).__name__
