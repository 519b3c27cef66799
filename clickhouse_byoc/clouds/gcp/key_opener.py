"""Decrypt data keys with Cloud KMS, in the pod of a server."""

import base64
from collections.abc import Mapping
from dataclasses import dataclass

from clickhouse_byoc.clouds.gcp.key_service import KeyService
from clickhouse_byoc.clouds.gcp.rest import GoogleCallError
from clickhouse_byoc.clouds.key_opener import KeyUnavailableError
from clickhouse_byoc.warehouses.server.data_keys import DataKey


@dataclass(frozen=True)
class CloudKmsOpener:
    service: KeyService

    def open(self, key: DataKey, context: Mapping[str, str]) -> bytes:
        try:
            wrapped = base64.b64decode(key.wrapped)
            return self.service.decrypt(key.kms_key_arn, wrapped, context)
        except (GoogleCallError, ValueError) as error:
            raise KeyUnavailableError(
                f"{key.kms_key_arn} could not decrypt data key {key.number}: {error}"
            ) from error
