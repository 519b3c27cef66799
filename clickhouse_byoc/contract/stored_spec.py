"""Edits and copies of a spec as it is stored.

A merge patch replaces a whole list, and a copy must not fix today's defaults in place. So these
functions keep every entry as written, including fields that the typed objects leave out.
"""

from collections.abc import Collection, Iterable, Mapping

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.names import IDENTITIES_FACT, SERVER_ACCOUNT, WAREHOUSE_BUCKETS_FACT
from clickhouse_byoc.contract.separation import SHARED_PREFIX, account_prefix

PLACE_FIELDS = ("dataBucket", "serviceAccount")
DATA_FIELDS = (
    *("version", "image", "storageProfile", "acceptExperimental", "disk", "replicaVolume"),
    *PLACE_FIELDS,
    # Tables refer to its macros, format schemas and keys.
    "serverConfig",
    "packedParts",
)
"""The fields of a warehouse that its data depends on."""
RESTORED_FIELDS = (
    "keeper",
    "dataRetention",
    "systemTables",
    "seeding",
    "garbage",
    "shareOnceVerified",
)


def stored_spec(document: ReadOnlyDocument) -> Document:
    """Returns the spec for passing on whole. Read single fields from the typed object."""
    return dict(document.get("spec") or {})


def stored_fields(spec: ReadOnlyDocument, names: Iterable[str]) -> Document:
    """Returns only the named fields that are set."""
    return {name: spec[name] for name in names if name in spec}


def differing_fields(spec: ReadOnlyDocument, wanted: ReadOnlyDocument) -> Document:
    """An empty list equals an absent one."""
    return {name: value for name, value in wanted.items() if value != spec.get(name, [])}


def tags_after(
    spec: ReadOnlyDocument, add: Mapping[str, str], remove: Collection[str]
) -> list[Document]:
    kept = {each["key"]: each for each in spec.get("tags") or () if each["key"] not in remove}
    return list((kept | {key: {"key": key, "value": value} for key, value in add.items()}).values())


def private_endpoints_after(
    spec: ReadOnlyDocument, add: Iterable[Document], remove: Collection[str]
) -> list[Document]:
    """An endpoint that exists keeps its entry, unless it is also removed."""
    before = spec.get("privateEndpoints") or ()
    kept = {each["id"]: each for each in before if each["id"] not in remove}
    return [*kept.values(), *(each for each in add if each["id"] not in kept)]


def restored_warehouse_spec(source: ReadOnlyDocument, facts: Mapping[str, str]) -> Document:
    """The copy gets an identity of its own, unless the user has chosen the original's place."""
    spec = data_fields(source) | stored_fields(source, RESTORED_FIELDS)
    own = backup_bucket(source)
    if IDENTITIES_FACT not in facts:
        return spec | ({"backup": own} if own else {})
    if has_chosen_place(source, facts):
        return {"serviceAccount": SERVER_ACCOUNT} | spec | ({"backup": own} if own else {})
    return {name: value for name, value in spec.items() if name not in PLACE_FIELDS}


def has_chosen_place(source: ReadOnlyDocument, facts: Mapping[str, str]) -> bool:
    """Checks for a bucket or an account that the deployment has not created."""
    bucket = source.get("backup", {}).get("bucket", {}).get("name")
    account = source.get("serviceAccount", SERVER_ACCOUNT)
    is_ours = account == SERVER_ACCOUNT or account_prefix(account) != SHARED_PREFIX
    is_listed = bucket in facts.get(WAREHOUSE_BUCKETS_FACT, "").split()
    return not is_listed and ("dataBucket" in source or not is_ours)


def drill_warehouse_spec(source: ReadOnlyDocument, facts: Mapping[str, str]) -> Document:
    """The drill's warehouse is as small as possible, and leaves nothing behind. It has only the
    data and the users of its original, and so shares its identity."""
    shared = {"serviceAccount": SERVER_ACCOUNT} if source and IDENTITIES_FACT in facts else {}
    return (
        shared
        | data_fields(source)
        | {
            "keeper": {"replicas": 1},
            "dataRetention": "delete",
            "backup": {"enabled": False, **backup_bucket(source)},
        }
    )


def data_fields(source: ReadOnlyDocument) -> Document:
    """An encrypted warehouse gets its own data key."""
    encryption: Document = {"encryption": {}} if "encryption" in source else {}
    return stored_fields(source, DATA_FIELDS) | encryption


def backup_bucket(source: ReadOnlyDocument) -> Document:
    """Servers do not start if their identity cannot access the bucket for backups. A per-warehouse
    identity can access only its own bucket."""
    bucket = source.get("backup", {}).get("bucket")
    return {"bucket": bucket} if bucket and "serviceAccount" in source else {}
