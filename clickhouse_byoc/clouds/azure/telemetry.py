"""Usage in Blob Storage and state reports in a Storage queue."""

import base64
import gzip
from contextlib import AbstractContextManager
from dataclasses import dataclass
from xml.sax.saxutils import escape

from clickhouse_byoc.clouds.azure.container import Container
from clickhouse_byoc.clouds.azure.endpoints import QUEUE, child_url
from clickhouse_byoc.clouds.azure.rest import Api, AzureCallError, translate_errors
from clickhouse_byoc.clouds.destination import Send, TelemetryError

MAX_MESSAGE_BYTES = 64 * 1024
"""The limit of a Storage queue, which a deployment with many services exceeds."""


@dataclass(frozen=True)
class UsageContainer:
    container: Container
    prefix: str

    def read(self, key: str) -> str | None:
        with self.translate_errors():
            found = self.container.find("GET", self.prefix + key)
        return found.content.decode() if found else None

    def write(self, key: str, text: str) -> None:
        with self.translate_errors():
            self.container.write(self.prefix + key, text.encode())

    def translate_errors(self) -> AbstractContextManager[None]:
        failure = f"reading or writing usage in bucket {self.container.bucket} failed"
        return translate_errors(TelemetryError, failure)


def queue_sender(queue: str, api: Api) -> Send:
    """The queue is named account.queue."""

    def send(message: str) -> None:
        body = f"<QueueMessage><MessageText>{message_text(message)}</MessageText></QueueMessage>"
        try:
            api.call("POST", f"{child_url(QUEUE, queue)}/messages", content=body)
        except (AzureCallError, ValueError) as error:
            raise TelemetryError(f"the state could not be sent to {queue}: {error}") from error

    return send


def message_text(message: str) -> str:
    """Returns the JSON, or Base64 of its gzip if it is too long."""
    text = escape(message)
    if len(text.encode()) <= MAX_MESSAGE_BYTES:
        return text
    return base64.b64encode(gzip.compress(message.encode())).decode()
