"""Create and re-encrypt data keys with Cloud KMS.

Cloud KMS has no call that creates a key without revealing it. So the controller generates the key
itself, and discards it once it is encrypted.
"""

import base64
import secrets
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from datetime import datetime

from clickhouse_byoc.clouds.data_keys import DataKeyError, KeyProblems
from clickhouse_byoc.clouds.gcp.key_service import KeyService
from clickhouse_byoc.clouds.gcp.rest import GoogleCallError
from clickhouse_byoc.warehouses.server.data_keys import KEY_BYTES, DataKey

WITHDRAWN = (403, 404)
"""Answers that mean a key cannot be used, rather than a temporary failure."""


class CloudKmsKeys:
    def __init__(self, service: KeyService, clock: Callable[[], datetime]) -> None:
        self.service = service
        self.problems = KeyProblems(self.problem_now, clock)

    def problem(self, kms_key_arn: str) -> str:
        return self.problems.of(kms_key_arn)

    def problem_now(self, key: str) -> str | None:
        try:
            state = self.service.state(key)
        except GoogleCallError as error:
            return f"{key}: {error}" if error.status in WITHDRAWN else None
        return "" if state == "ENABLED" else f"{key} is {state}"

    def make(self, number: int, kms_key_arn: str, context: Mapping[str, str]) -> DataKey:
        with translate_errors(f"create data key {number} with {kms_key_arn}"):
            plain = secrets.token_bytes(KEY_BYTES)
            return self.wrapped(number, plain, kms_key_arn, context)

    def rewrap(self, key: DataKey, kms_key_arn: str, context: Mapping[str, str]) -> DataKey:
        """Needs permission to decrypt with the old key. The controller only has it while the owner
        changes the key."""
        doing = f"re-encrypt data key {key.number} from {key.kms_key_arn} to {kms_key_arn}"
        with translate_errors(doing):
            wrapped = base64.b64decode(key.wrapped)
            plain = self.service.decrypt(key.kms_key_arn, wrapped, context)
            return self.wrapped(key.number, plain, kms_key_arn, context)

    def wrapped(
        self, number: int, plain: bytes, kms_key: str, context: Mapping[str, str]
    ) -> DataKey:
        wrapped = base64.b64encode(self.service.encrypt(kms_key, plain, context)).decode()
        return DataKey(number=number, wrapped=wrapped, kms_key_arn=kms_key)


@contextmanager
def translate_errors(doing: str) -> Iterator[None]:
    try:
        yield
    except GoogleCallError as error:
        raise DataKeyError(f"could not {doing}: {error}") from error
