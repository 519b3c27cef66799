"""Calls the public API as the signed-in user. The console has no other access to data."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from httpx2 import ASGITransport, AsyncClient, Response
from starlette.requests import Request

from clickhouse_byoc.server.console.field_errors import PART

FORWARDED_HEADERS = ("cookie", "user-agent", "sec-fetch-site", "x-forwarded-for")
INSIDE = "http://console"
TIMEOUT_S = 60
FORM_HEADER = "X-Form-Token"


class RefusedError(Exception):
    """The API refused a request. The message can be shown to users."""

    def __init__(self, status: int, text: str) -> None:
        self.status = status
        self.text = text
        super().__init__(text)

    def about(self, fields: Mapping[int, str]) -> str:
        """The text for a form that knows from the status which field is meant."""
        if self.status not in fields or PART.match(self.text):
            return self.text
        return f"{fields[self.status]}: {self.text}"


class PublicApi:
    def __init__(self, request: Request, app: Any) -> None:
        host = request.client.host if request.client else "unknown"
        headers = {
            name: request.headers[name] for name in FORWARDED_HEADERS if name in request.headers
        }
        if request.method == "GET":
            # Links on other sites may lead here. Such a page only reads, if need be with a query.
            headers["sec-fetch-site"] = "same-origin"
        elif "sec-fetch-site" not in headers and "origin" in request.headers:
            headers["origin"] = request.headers["origin"]
        self._client = AsyncClient(
            transport=ASGITransport(app, client=(host, 0), raise_app_exceptions=False),
            base_url=INSIDE,
            headers=headers,
            timeout=TIMEOUT_S,
        )

    async def get(self, path: str, **query: Any) -> Any:
        asked = {name: value for name, value in query.items() if value is not None}
        return await self._send("GET", path, params=asked)

    async def get_envelope(self, path: str, **query: Any) -> dict[str, Any]:
        """The answer with the fields beside its result."""
        asked = {name: value for name, value in query.items() if value is not None}
        answer: dict[str, Any] = (await self._request("GET", f"/v1{path}", params=asked)).json()
        return answer

    async def find(self, path: str, **query: Any) -> Any | None:
        """Returns None if nothing is configured or the feature does not exist."""
        try:
            return await self.get(path, **query)
        except RefusedError as refused:
            if refused.status in (403, 404, 424):
                return None
            raise

    async def post(self, path: str, body: Mapping[str, Any] | None = None) -> Any:
        return await self._send("POST", path, json=body or {})

    async def put(self, path: str, body: Mapping[str, Any]) -> Any:
        return await self._send("PUT", path, json=body)

    async def patch(self, path: str, body: Mapping[str, Any]) -> Any:
        return await self._send("PATCH", path, json=body)

    async def delete(self, path: str) -> Any:
        return await self._send("DELETE", path)

    async def change_headers(self) -> dict[str, str]:
        """Returns the headers for a request that bypasses this client: see relay.py."""
        return {**self._client.headers, FORM_HEADER: await self._form_token()}

    async def sign_in(self, email: str, password: str) -> list[str]:
        """Returns the cookies to set."""
        body = {"email": email, "password": password}
        return cookies(await self._request("POST", "/auth/sign-in", json=body))

    async def return_from_provider(self, query: str) -> tuple[str, list[str]]:
        """Ends a single sign-on. Returns where to go, and the cookies to set."""
        response = await self._request("GET", f"/auth/open-id/callback?{query}")
        return response.headers["location"], cookies(response)

    async def join(self, token: str, name: str, password: str) -> list[str]:
        """Accepts an invitation. Returns the cookies to set."""
        body = {"token": token, "name": name, "password": password}
        return cookies(await self._request("POST", "/auth/join", json=body))

    async def change_password(self, old: str, new: str) -> list[str]:
        """Returns the cookies to set."""
        body = {"oldPassword": old, "newPassword": new}
        headers = {FORM_HEADER: await self._form_token()}
        return cookies(await self._request("POST", "/auth/password", json=body, headers=headers))

    async def sign_out(self) -> list[str]:
        headers = {FORM_HEADER: await self._form_token()}
        return cookies(await self._request("POST", "/auth/sign-out", headers=headers))

    async def auth(self, path: str, **query: str) -> Any:
        return result(await self._request("GET", f"/auth/{path}", params=query))

    async def own_address(self) -> str | None:
        """The person's IP address, also behind a trusted proxy."""
        address: str | None = (await self.auth("session")).get("address")
        return address

    async def _send(self, method: str, path: str, **arguments: Any) -> Any:
        headers = {} if method == "GET" else {FORM_HEADER: await self._form_token()}
        return result(await self._request(method, f"/v1{path}", headers=headers, **arguments))

    async def _form_token(self) -> str:
        """Proves that a change comes from a page of the console."""
        session = await self.auth("session")
        return str(session["formToken"])

    async def _request(self, method: str, path: str, **arguments: Any) -> Response:
        response = await self._client.request(method, path, **arguments)
        if response.is_error:
            raise RefusedError(response.status_code, error_text(response))
        return response


def result(response: Response) -> Any:
    answer = response.json() if response.content else None
    return answer.get("result") if isinstance(answer, dict) else answer


def cookies(response: Response) -> list[str]:
    return response.headers.get_list("set-cookie")


def error_text(response: Response) -> str:
    """Strips the code word that the text begins with."""
    try:
        text = str(response.json()["error"])
    except ValueError, KeyError, TypeError:
        return f"The server responded with status {response.status_code}."
    word, separator, rest = text.partition(": ")
    return rest if separator and word.isupper() else text
