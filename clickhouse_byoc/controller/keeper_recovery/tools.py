"""What the controller needs to copy the definitions in Keeper, and to recover a warehouse."""

from dataclasses import dataclass

from clickhouse_byoc.controller.keeper_recovery.definitions import KeeperDefinitions, SecretCopies
from clickhouse_byoc.controller.keeper_recovery.replicas import ReplicaRecovery


@dataclass(frozen=True, kw_only=True)
class RecoveryTools:
    definitions: KeeperDefinitions
    copies: SecretCopies
    replicas: ReplicaRecovery
