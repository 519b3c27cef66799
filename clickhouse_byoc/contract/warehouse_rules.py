"""The rules of the API server that concern several fields of a Warehouse."""

from clickhouse_byoc.contract.packed_parts import FIRST_RELEASE, describe_downgrade
from clickhouse_byoc.contract.schemas.parts import rule
from clickhouse_byoc.contract.separation import POOL_ACCOUNT

KEEPS_ACCOUNT = (
    "serviceAccount selects where the data is: keep it, or restore a backup into a new warehouse"
)
SPEC_RULES = [
    rule(
        f"!has(oldSelf.serviceAccount) || !oldSelf.serviceAccount.startsWith('{POOL_ACCOUNT}')"
        " || has(self.serviceAccount) && self.serviceAccount == oldSelf.serviceAccount",
        KEEPS_ACCOUNT,
    ),
    rule(
        "has(self.encryption) == has(oldSelf.encryption)",
        "encryption cannot be enabled or disabled after creation: create another warehouse"
        " and restore a backup of this one into it",
    ),
    rule(
        "has(self.dataBucket) == has(oldSelf.dataBucket)",
        "dataBucket cannot be added or removed after creation: create another warehouse and"
        " restore a backup of this one into it",
    ),
    rule(
        "!has(self.encryption) || self.storageProfile != 'zero_copy'",
        "storageProfile zero_copy cannot be encrypted: use replicated",
    ),
    rule(
        "!has(self.encryption) || self.storageProfile == 'replicated'"
        " || self.encryption.dataKeys == 1",
        "replicas that share objects cannot receive a new data key one at a time:"
        " encryption.dataKeys must be 1",
    ),
    rule(
        "has(self.restoreFrom) == has(oldSelf.restoreFrom)",
        "restoreFrom cannot be added or removed after creation: create another warehouse to"
        " restore into",
    ),
    rule(
        "!self.seeding || self.storageProfile == 'replicated' && self.disk == 'objectStorage'",
        "seeding needs storageProfile replicated and disk objectStorage",
    ),
    rule(
        "self.storageProfile != 'zero_copy' || self.acceptExperimental",
        "storageProfile zero_copy can lose data and is experimental upstream: to use it"
        " anyway, set acceptExperimental to true",
    ),
    rule(
        "self.storageProfile == 'replicated' || self.disk == 'objectStorage'",
        "storageProfile zero_copy and smt share objects: disk must be objectStorage",
    ),
    rule(
        "!self.packedParts || self.storageProfile == 'replicated' && self.disk == 'objectStorage'",
        "packedParts needs storageProfile replicated and disk objectStorage",
    ),
    rule(
        "!self.replicaVolume.grows || self.disk == 'objectStorage'",
        "replicaVolume.grows needs disk objectStorage, because the data might not fit into the"
        " volume of a smaller replica",
    ),
]

YEAR, MONTH = (f"int(self.spec.version.split('-')[0].split('.')[{index}])" for index in (0, 1))
NO_DOWNGRADE = rule(
    "!has(self.status) || !has(self.status.packedParts) || !self.status.packedParts"
    f" || !has(self.spec.version) || {YEAR} * 100 + {MONTH}"
    f" >= {FIRST_RELEASE[0] * 100 + FIRST_RELEASE[1]}",
    describe_downgrade("spec.version"),
)
NO_LATE_IDENTITY = rule(
    f"!has(self.spec.serviceAccount) || !self.spec.serviceAccount.startsWith('{POOL_ACCOUNT}')"
    " || has(oldSelf.spec.serviceAccount)"
    " && self.spec.serviceAccount == oldSelf.spec.serviceAccount"
    " || !has(oldSelf.status) || !has(oldSelf.status.keeper)"
    " || !has(oldSelf.status.keeper.founded) || !oldSelf.status.keeper.founded",
    KEEPS_ACCOUNT,
)
