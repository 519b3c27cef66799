"""Data keys of a warehouse in one pass: observe, decide and apply."""

from dataclasses import dataclass

from clickhouse_byoc.clouds.data_keys import DataKeys
from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.warehouse_status import EncryptionStatus
from clickhouse_byoc.controller.cluster import Cluster
from clickhouse_byoc.scaling.steps import Action, Reason
from clickhouse_byoc.warehouses.lifecycle.status import Condition
from clickhouse_byoc.warehouses.manifests.data_keys import context_of, keyring_name
from clickhouse_byoc.warehouses.server.data_keys import (
    DataKey,
    KeyDecision,
    KeysSeen,
    KeyStep,
    KeyTrouble,
    next_key_step,
    wrapping_keys,
)

REASONS = {
    KeyTrouble.NO_TDE_KEY: Reason.NO_TDE_KEY,
    KeyTrouble.MISSING: Reason.DATA_KEYS_MISSING,
    KeyTrouble.UNAVAILABLE: Reason.TDE_KEY_UNAVAILABLE,
}


@dataclass(frozen=True, kw_only=True)
class Keyring:
    seen: KeysSeen
    decision: KeyDecision
    version: str
    """Version of the Secret that was read; empty if there is none."""

    @property
    def is_refused(self) -> bool:
        """Create nothing for a warehouse whose encryption cannot be set up."""
        return self.decision.trouble is KeyTrouble.NO_TDE_KEY

    @property
    def action(self) -> Action:
        return Action.WAIT if self.decision.step is KeyStep.NONE else Action.ENSURE_KEYS

    @property
    def reason(self) -> Reason:
        trouble = self.decision.trouble
        return Reason.DATA_KEYS_DIFFER if trouble is None else REASONS[trouble]


def observe_keys(
    warehouse: Warehouse, deployment: Deployment, cluster: Cluster, data_keys: DataKeys
) -> Keyring | None:
    """Returns the data keys, or None if the warehouse is not encrypted or is being deleted."""
    encryption = warehouse.encryption
    if encryption is None or warehouse.deleting:
        return None
    keys, version = cluster.data_keys(warehouse)
    needed = {key.kms_key_arn for key in keys} | ({deployment.tde_key_arn} - {""})
    problems = [data_keys.problem(arn) for arn in sorted(needed)]
    seen = KeysSeen(
        wanted=encryption.wanted,
        recorded=encryption.made,
        keys=keys,
        kms_key_arn=deployment.tde_key_arn,
        unavailable="; ".join(filter(None, problems)),
        secret=f"{warehouse.namespace}/{keyring_name(warehouse)}",
    )
    return Keyring(seen=seen, decision=next_key_step(seen), version=version)


def ensure_keys(
    keyring: Keyring,
    warehouse: Warehouse,
    deployment: Deployment,
    cluster: Cluster,
    data_keys: DataKeys,
) -> None:
    """Existing keys are always kept: either one is added, or the same ones are re-encrypted."""
    wrapped = rewrap_keys(keyring, context_of(deployment, warehouse), data_keys)
    cluster.store_data_keys(warehouse, wrapped, keyring.version)


def rewrap_keys(
    keyring: Keyring, context: dict[str, str], data_keys: DataKeys
) -> tuple[DataKey, ...]:
    keys, arn = keyring.seen.keys, keyring.seen.kms_key_arn
    if keyring.decision.step is KeyStep.MAKE:
        return (*keys, data_keys.make(len(keys) + 1, arn, context))
    return tuple(
        key if key.kms_key_arn == arn else data_keys.rewrap(key, arn, context) for key in keys
    )


def encryption_status(keyring: Keyring | None) -> EncryptionStatus | None:
    if keyring is None:
        return None
    count = max(len(keyring.seen.keys), keyring.seen.recorded)
    return EncryptionStatus(data_keys=count, kms_key_arns=tuple(wrapping_keys(keyring.seen)))


def encrypted_condition(keyring: Keyring | None) -> list[Condition]:
    if keyring is None:
        return []
    whole = keyring.decision.step is KeyStep.NONE and keyring.decision.trouble is None
    return [
        Condition(
            type="Encrypted",
            holds=whole,
            reason="DataKeysOpen" if whole else keyring.reason.value,
            message=keyring.decision.message,
        )
    ]
