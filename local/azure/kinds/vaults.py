"""Key vaults, and the resources that encrypt with their keys."""

from __future__ import annotations

from urllib.parse import urlsplit

from clickhouse_byoc.local.azure.documents import Document, at, is_within, require, same, timestamp
from clickhouse_byoc.local.azure.kinds.access import principal_of
from clickhouse_byoc.local.azure.kinds.kind import ALWAYS_200, Change, Kind
from clickhouse_byoc.local.azure.kinds.network import SERVICE_ENDPOINT, check_network_rules
from clickhouse_byoc.local.azure.rights import Right, authorize
from clickhouse_byoc.local.azure.store import Entry, Store

VAULTS = "Microsoft.KeyVault/vaults"
KEYS = f"{VAULTS}/keys"
ENCRYPTION_SETS = "Microsoft.Compute/diskEncryptionSets"
SUFFIX = ".vault.azure.net"


def write_vault(change: Change) -> None:
    store, name = change.store, change.new.path.name.lower()
    deleted = store.deleted_vaults.get(name)
    if same(change.properties.pop("createMode", ""), "recover") and not change.old:
        is_here = deleted and same(deleted[0].id, change.new.id)
        require(is_here, "SoftDeletedVaultDoesNotExist", f"There is no deleted vault '{name}'.")
        vault, *keys = store.deleted_vaults.pop(name)
        change.new.body, change.new.hidden = vault.body, vault.hidden
        for key in keys:
            store.add(key)
        return
    message = "A vault with the same name already exists in deleted state."
    require(not deleted, "ConflictError", message, 409)
    require(
        change.properties.get("enablePurgeProtection")
        or not at(change.old and change.old.properties, "enablePurgeProtection"),
        "BadRequest",
        "Enabling the purge protection for a vault is an irreversible action.",
    )
    check_network_rules(change, "Microsoft.KeyVault")
    change.properties["vaultUri"] = f"https://{name}{SUFFIX}/"


def delete_vault(store: Store, entry: Entry) -> None:
    """The vault's role assignments are lost."""
    entry.hidden["deletionDate"] = timestamp()
    store.deleted_vaults[entry.path.name.lower()] = [entry, *store.of_type(KEYS, entry.id)]


def deleted_vaults(store: Store, subscription: str) -> list[Document]:
    vaults = (each for each, *_ in store.deleted_vaults.values())
    return [
        {
            "id": f"{subscription}/providers/Microsoft.KeyVault/locations/"
            f"{each.body['location']}/deletedVaults/{each.path.name}",
            "name": each.path.name,
            "type": "Microsoft.KeyVault/deletedVaults",
            "properties": {
                "vaultId": each.id,
                "location": each.body["location"],
                "tags": each.body.get("tags", {}),
                "deletionDate": each.hidden["deletionDate"],
                "purgeProtectionEnabled": bool(each.properties.get("enablePurgeProtection")),
            },
        }
        for each in vaults
        if is_within(each.id, subscription)
    ]


def check_key_access(store: Store, url: str, principal: str, code: str) -> Entry:
    """Checks that an Azure service can encrypt with a key, and returns the key."""
    parts = urlsplit(url)
    vault = store.named(VAULTS, parts.netloc.removesuffix(SUFFIX))
    key = vault and store.find(vault.id + "/".join(parts.path.split("/")[:3]))
    require(key, code, f"The key {url} was not found.")
    assert vault is not None and key is not None
    is_protected = vault.properties.get("enablePurgeProtection")
    require(is_protected, code, f"The vault {vault.path.name} needs purge protection.")
    is_trusted = same(at(vault.properties, "networkAcls.bypass"), "AzureServices")
    require(is_trusted or is_open(vault), code, f"{vault.path.name} refuses trusted services.")
    can_wrap = {"wrapKey", "unwrapKey"} <= set(key.properties["keyOps"])
    require(can_wrap, code, f"The key {url} does not permit wrapKey and unwrapKey.")
    for verb in ("read", "wrap/action", "unwrap/action") if principal else ():
        right = Right(action=f"{KEYS}/{verb}", scope=key.id, is_data_action=True)
        authorize(store, principal, right, code, 400)
    return key


def is_open(vault: Entry) -> bool:
    own = vault.properties
    is_public = not same(own.get("publicNetworkAccess"), "Disabled")
    return is_public and not same(at(own, "networkAcls.defaultAction"), "Deny")


def write_encryption_set(change: Change) -> None:
    """A system-assigned identity can only get its role afterwards."""
    has_own = at(change.new.body, "identity.principalId")
    url = at(change.properties, "activeKey.keyUrl", "")
    principal = "" if has_own else principal_of(change.new)
    check_key_access(change.store, url, principal, "KeyVaultAccessForbidden")


KINDS = (
    Kind(
        type=VAULTS,
        name=r"(?!.*--)[a-zA-Z][a-zA-Z0-9-]{1,22}[a-zA-Z0-9]",
        has_location=True,
        is_async=True,
        name_taken="VaultAlreadyExists",
        holds_references=False,
        links=SERVICE_ENDPOINT,
        defaults={"properties": {"enableSoftDelete": True, "softDeleteRetentionInDays": 90}},
        fixed=("properties.softDeleteRetentionInDays",),
        write=write_vault,
        delete=delete_vault,
    ),
    Kind(
        type=KEYS,
        write=lambda change: require(False, "NotEmulated", "Create keys through the data plane."),
    ),
    Kind(
        type=ENCRYPTION_SETS,
        has_location=True,
        is_async=True,
        statuses=ALWAYS_200,
        in_use="DiskEncryptionSetInUse",
        linked_action="read",
        write=write_encryption_set,
    ),
)
