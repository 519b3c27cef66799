"""Usage in Cloud Storage and state reports in Pub/Sub."""

import base64
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from google.api_core.exceptions import NotFound

from clickhouse_byoc.clouds.destination import Send, TelemetryError
from clickhouse_byoc.clouds.gcp.rest import Api, GoogleCallError
from clickhouse_byoc.clouds.gcp.storage import FAILURES, RETRIES, TIMEOUT_S, NewClient


@dataclass(frozen=True, kw_only=True)
class UsageBucket:
    bucket: str
    prefix: str
    client: NewClient

    def read(self, key: str) -> str | None:
        with self.translated(), self.client() as client:
            blob = client.bucket(self.bucket).blob(self.prefix + key)
            try:
                found: bytes = blob.download_as_bytes(timeout=TIMEOUT_S, retry=RETRIES)
            except NotFound:
                return None
            return found.decode()

    def write(self, key: str, text: str) -> None:
        """A failed write is repeated, since writing the same text twice is harmless."""
        with self.translated(), self.client() as client:
            blob = client.bucket(self.bucket).blob(self.prefix + key)
            blob.upload_from_string(
                text, content_type="application/json", timeout=TIMEOUT_S, retry=RETRIES
            )

    @contextmanager
    def translated(self) -> Iterator[None]:
        try:
            yield
        except FAILURES as error:
            raise TelemetryError(
                f"reading or writing usage in bucket {self.bucket} failed: {error}"
            ) from error


def topic_sender(topic: str, pubsub: Api) -> Send:
    """The topic is named projects/P/topics/T."""

    def send(message: str) -> None:
        data = base64.b64encode(message.encode()).decode()
        try:
            pubsub.post(f"{topic}:publish", {"messages": [{"data": data}]})
        except GoogleCallError as error:
            raise TelemetryError(f"the state could not be sent to {topic}: {error}") from error

    return send
