"""Answers the storage gateway from the store of Resource Manager."""

from __future__ import annotations

from dataclasses import dataclass

from clickhouse_byoc.local.azure.documents import AzureError
from clickhouse_byoc.local.azure.entra import STORAGE, Entra, claims_of
from clickhouse_byoc.local.azure.kinds.storage import ACCOUNTS, key_of
from clickhouse_byoc.local.azure.rights import Right, allows
from clickhouse_byoc.local.azure.storage.gate import InvalidTokenError, Need
from clickhouse_byoc.local.azure.store import Store


@dataclass(frozen=True, kw_only=True)
class StoreGate:
    store: Store
    entra: Entra

    def has_account(self, account: str) -> bool:
        return self.store.named(ACCOUNTS, account) is not None

    def creation_of(self, account: str, child: str) -> str | None:
        parent = self.store.named(ACCOUNTS, account)
        found = parent and self.store.find(f"{parent.id}/{child}")
        return found.creation if found else None

    def key_of(self, account: str) -> str | None:
        found = self.store.named(ACCOUNTS, account)
        is_allowed = found and found.properties.get("allowSharedKeyAccess") is not False
        return key_of(found) if found and is_allowed else None

    def keeps_deleted(self, account: str) -> bool:
        parent = self.store.named(ACCOUNTS, account)
        found = parent and self.store.find(f"{parent.id}/blobServices/default")
        return bool(found and (found.properties.get("deleteRetentionPolicy") or {}).get("enabled"))

    def allows(self, token: str, need: Need) -> bool:
        try:
            claims = claims_of(token) if need.is_delegated else self.entra.verify(token, [STORAGE])
        except AzureError as error:
            raise InvalidTokenError(error.message) from error
        if not (account := self.store.named(ACCOUNTS, need.account)):
            return False
        right = Right(
            action=need.action,
            scope=f"{account.id}/{need.child}".rstrip("/"),
            is_data_action=need.is_data_action,
            sub_operation=need.sub_operation,
            attributes=need.attributes,
        )
        return allows(self.store, claims["oid"], right)
