"""KMS refuses to use a key that is disabled, or about to be deleted, and reports how often a
key is rotated."""

from __future__ import annotations

from typing import Any

from moto.core.exceptions import JsonRESTError
from moto.core.responses import ActionResult
from moto.kms.responses import KmsResponse

DEFAULT_ROTATION_DAYS = 365
ROTATION_DAYS = range(90, 2561)


class LocalKmsResponse(KmsResponse):
    def enable_key_rotation(self) -> ActionResult:
        days = self._get_param("RotationPeriodInDays", DEFAULT_ROTATION_DAYS)
        if days not in ROTATION_DAYS:
            raise JsonRESTError("ValidationException", f"{days} is not a valid rotation period.")
        result = super().enable_key_rotation()
        self.named_key().rotation_days = days
        return result

    def get_key_rotation_status(self) -> ActionResult:
        result, key = super().get_key_rotation_status(), self.named_key()
        if not key.key_rotation_status:
            return result
        return ActionResult({"KeyRotationEnabled": True, "RotationPeriodInDays": key.rotation_days})

    def named_key(self) -> Any:
        return self.kms_backend.describe_key(self._get_param("KeyId"))

    def decrypt(self) -> Any:
        return self.use_key("decrypt", "KeyId")

    def encrypt(self) -> Any:
        return self.use_key("encrypt", "KeyId")

    def generate_data_key(self) -> Any:
        return self.use_key("generate_data_key", "KeyId")

    def re_encrypt(self) -> Any:
        return self.use_key("re_encrypt", "SourceKeyId", "DestinationKeyId")

    def use_key(self, operation: str, *named: str) -> Any:
        """A call without a key is decided by moto, from what the ciphertext says."""
        for name in named:
            if key := self._get_param(name):
                self.refuse_unusable(key)
        return getattr(super(), operation)()

    def refuse_unusable(self, key: str) -> None:
        backend = self.kms_backend
        found = backend.keys.get(backend.any_id_to_key_id(key))
        if found is None or found.key_state == "Enabled":
            return
        if found.key_state == "Disabled":
            raise JsonRESTError("DisabledException", f"{found.arn} is disabled.")
        raise JsonRESTError("KMSInvalidStateException", f"{found.arn} is {found.key_state}.")
