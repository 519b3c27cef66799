"""A repository in a registry, as an image store."""

from __future__ import annotations

import base64
import hashlib
import os
from collections.abc import Mapping
from http import HTTPStatus
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urljoin, urlsplit, urlunsplit

import requests
from requests.adapters import HTTPAdapter
from requests.utils import parse_dict_header
from urllib3.util.retry import Retry

from clickhouse_byoc.common.http_statuses import TRANSIENT_STATUSES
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
RETRIES = Retry(
    total=4,
    backoff_factor=1,
    status_forcelist=TRANSIENT_STATUSES,
    allowed_methods=None,  # all but the upload of a blob, which does not use this
    raise_on_status=False,
)


class Repository:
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
        self._timeout_s = TIMEOUT_S if patient else SHORT_TIMEOUT_S
        self._url = f"{'http' if is_loopback(host) else 'https'}://{host}/v2/{reference.repository}"
        self._authorization: dict[str, str] = {}
        self._session = requests.Session()
        for scheme in ("http://", "https://"):
            self._session.mount(scheme, HTTPAdapter(max_retries=RETRIES if patient else 0))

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
        headers = {**self._authorization, "Content-Type": "application/octet-stream"}
        try:
            with file.open("rb") as opened:
                answer = requests.put(url, data=opened, headers=headers, timeout=TIMEOUT_S)
            answer.raise_for_status()
        except requests.RequestException as error:
            status = None if error.response is None else error.response.status_code
            # A token can expire during an upload.
            may_pass = status in (None, HTTPStatus.UNAUTHORIZED, *TRANSIENT_STATUSES)
            problem = f"{self.reference.registry}/{self.reference.repository}: {reason(error)}"
            raise (TransferInterruptedError if may_pass else ImageError)(problem) from error

    def _ask(self, method: str, path: str, **options: Any) -> requests.Response:
        name = f"{self.reference.registry}/{self.reference.repository}"
        try:
            answer = self._request(method, path, self._authorization, **options)
            if answer.status_code == HTTPStatus.UNAUTHORIZED:
                answer.close()
                self._authorization = authorization = {"Authorization": self._sign_in(answer)}
                answer = self._request(method, path, authorization, **options)
            answer.raise_for_status()
            return answer
        except requests.HTTPError as error:
            if error.response is not None and error.response.status_code == HTTPStatus.NOT_FOUND:
                raise ImageNotFoundError(f"{name} has no {path.rpartition('/')[2]}") from error
            raise ImageError(f"{name}: {reason(error)}") from error
        except requests.RequestException as error:
            raise ImageError(f"{name}: {reason(error)}") from error

    def _request(
        self, method: str, path: str, authorization: Mapping[str, str], **options: Any
    ) -> requests.Response:
        headers = {**options.pop("headers", {}), **authorization}
        url = f"{self._url}/{path}"
        return self._session.request(
            method, url, headers=headers, timeout=self._timeout_s, **options
        )

    def _sign_in(self, refusal: requests.Response) -> str:
        """Returns the header for the registry's challenge: the login itself, or a token for it.
        See https://distribution.github.io/distribution/spec/auth/token/."""
        registry = self.reference.registry
        if not self._url.startswith("https:"):
            raise ImageError(f"{registry} asks for a login, which is not sent without TLS")
        account = login(registry, self._environment)
        basic = account and f"Basic {base64.b64encode(':'.join(account).encode()).decode()}"
        scheme, _, rest = refusal.headers.get("WWW-Authenticate", "").partition(" ")
        challenge = {name.lower(): value for name, value in parse_dict_header(rest).items()}
        if scheme.lower() != "bearer" or not (realm := challenge.get("realm")):
            if not basic:
                raise ImageError(f"{registry} asks for a login, and none is stored for it")
            return basic
        answer = self._session.get(
            urlunsplit(("https", *urlsplit(realm)[1:])),
            params={
                "service": challenge.get("service"),
                "scope": (challenge.get("scope") or "").split(),
            },
            headers={"Authorization": basic} if basic else {},
            timeout=self._timeout_s,
        )
        answer.raise_for_status()
        granted = answer.json()
        return f"Bearer {granted.get('access_token') or granted.get('token')}"


def is_loopback(host: str) -> bool:
    """Like Docker, we use HTTP for a registry on the same machine."""
    name = host.partition(":")[0]
    return name == "localhost" or name.startswith("127.")


def reason(error: requests.RequestException) -> str:
    """The registry's error message, if it has one."""
    try:
        return "; ".join(str(each["message"]) for each in error.response.json()["errors"])  # type: ignore[union-attr]
    except AttributeError, ValueError, KeyError, TypeError:
        return " ".join(str(error).split()) or type(error).__name__
