"""Reading, writing and deleting a resource of any type."""

from __future__ import annotations

import copy
import re
import uuid

from clickhouse_byoc.local.azure.capacity import REGIONS
from clickhouse_byoc.local.azure.documents import (
    GROUPS,
    SUBSCRIPTIONS,
    AzureError,
    Document,
    ResourcePath,
    at,
    is_within,
    merged,
    parse,
    references,
    require,
    same,
)
from clickhouse_byoc.local.azure.kinds import access, clusters, network, storage, vaults
from clickhouse_byoc.local.azure.kinds.kind import Change, Kind
from clickhouse_byoc.local.azure.rights import Right, authorize
from clickhouse_byoc.local.azure.store import Entry, Store

GROUP = Kind(type=GROUPS, name=r"[\w.()-]{0,89}[\w()-]", has_location=True, links=None)
KINDS = {
    kind.type.lower(): kind
    for kinds in (access, clusters, network, storage, vaults)
    for kind in (GROUP, *kinds.KINDS)
}
MAX_TAGS = 50


def kind_of(path: ResourcePath) -> Kind:
    """Tests may seed other types, which can then be read and deleted."""
    return KINDS.get(path.type.lower()) or Kind(type=path.type)


def existing(store: Store, id_: str) -> Entry:
    if entry := store.find(id_):
        return entry
    path = parse(id_)
    if not same(path.type, SUBSCRIPTIONS):
        existing(store, path.parent)
    codes = {SUBSCRIPTIONS: "SubscriptionNotFound", GROUPS: "ResourceGroupNotFound"}
    code = next((code for type_, code in codes.items() if same(type_, path.type)), None)
    raise AzureError(404, code or "ResourceNotFound", f"'{id_}' could not be found.")


def view(store: Store, entry: Entry) -> Document:
    kind = kind_of(entry.path)
    properties = entry.properties | kind.view(store, entry)
    for key, collection in kind.inline.items():
        children = store.of_type(f"{kind.type}/{collection}", entry.id)
        properties[key] = [
            {"name": each.path.name, **each.properties} if is_flat(kind) else view(store, each)
            for each in children
        ]
    for key, type_ in kind.back_references.items():
        users = (each for each in store.users_of(entry.id) if same(each.path.type, type_))
        properties[key] = [{"id": each.id} for each in users]
    return entry.body | {"properties": properties}


def is_flat(kind: Kind) -> bool:
    """AKS lists pools without `properties`, and takes them only when the cluster is created."""
    return kind.type == clusters.CLUSTERS


def write(store: Store, caller: str, path: ResourcePath, body: Document) -> Entry:
    """Writes atomically, including the children in the body."""
    before = dict(store.entries)
    try:
        return write_with_children(store, caller, path, body)
    except Exception:
        store.entries = before
        raise


def write_with_children(store: Store, caller: str, path: ResourcePath, body: Document) -> Entry:
    require(path.type.lower() in KINDS, "InvalidResourceType", f"{path.type} is not emulated.")
    kind, old, parent = kind_of(path), store.find(path.text), existing(store, path.parent)
    path = old.path if old else parse(parent.id + path.text[len(parent.id) :])
    body = merged(kind.defaults, body)
    body.update(id=path.text, name=path.name, type=kind.type, etag=f'W/"{uuid.uuid4()}"')
    new = Entry(path=path, body=body)
    if old:
        new.creation, new.hidden = old.creation, old.hidden
    change = Change(store=store, caller=caller, new=new, old=old)
    check_envelope(change, kind)
    for reference in outside_references(kind, path, body):
        message = f"Resource {reference} referenced by resource {path.text} was not found."
        require(store.find(reference), "InvalidResourceReference", message)
    access.complete_identity(change)
    kind.write(change)
    for field in kind.fixed if old else ():
        values = (at(each.body, field) or None for each in (old, new) if each)
        require(same(*values), "PropertyChangeNotAllowed", f"Changing {field} is not allowed.")
    new.properties["provisioningState"] = "Succeeded"
    inline = {key: new.properties.pop(key, None) for key in (*kind.inline, *kind.back_references)}
    store.add(new)
    for child in () if old else kind.children:
        store.seed(f"{new.id}/{child}", {"properties": {}})
    for key, collection in kind.inline.items():
        if inline[key] is not None and not (old and is_flat(kind)):
            replace_children(change, collection, inline[key])
    return new


def check_envelope(change: Change, kind: Kind) -> None:
    store, path, body = change.store, change.new.path, change.new.body
    namespace = kind.type.partition("/")[0]
    require(
        not any(same(namespace, each) for each in store.settings.unregistered),
        "MissingSubscriptionRegistration",
        f"The subscription is not registered to use namespace '{namespace}'.",
        409,
    )
    is_valid = re.fullmatch(kind.name, path.name)
    require(is_valid, "InvalidResourceName", f"'{path.name}' is not a valid name for {kind.type}.")
    if kind.name_taken and not change.old:
        is_free = not is_taken(store, kind, path.name)
        require(is_free, kind.name_taken, f"The name {path.name} is already taken.", 409)
    tags = body.get("tags") or {}
    require(len(tags) <= MAX_TAGS, "TooManyTags", f"At most {MAX_TAGS} tags are allowed.")
    for name, value in tags.items():
        is_valid = re.fullmatch(r"[^<>%&\\?/]{1,512}", name)
        require(is_valid, "InvalidTagNameCharacters", f"The tag name '{name}' is not valid.")
        require(len(value) <= 256, "InvalidTagValueLength", f"The tag '{name}' is too long.")
    if kind.has_location:
        region = body["location"] = body.get("location", "").lower().replace(" ", "")
        message = f"The provided location '{region}' is not available for {kind.type}."
        require(region in REGIONS, "LocationNotAvailableForResourceType", message)
        is_open = kind is GROUP or region not in store.settings.closed_regions
        require(is_open, "RequestDisallowedByAzure", f"{region} accepts no new customers.", 403)
        is_unmoved = not change.old or change.old.body["location"] == region
        require(is_unmoved, "InvalidResourceLocation", f"{path.name} is in another location.", 409)


def is_taken(store: Store, kind: Kind, name: str) -> bool:
    return bool(store.named(kind.type, name)) or name.lower() in store.settings.taken_names


def outside_references(kind: Kind, path: ResourcePath, body: Document) -> list[str]:
    own = {k: v for k, v in at(body, "properties", {}).items() if k not in kind.back_references}
    found = references([body.get("identity"), own]) if kind.links is not None else ()
    return [each for each in dict.fromkeys(found) if not is_within(each, path.text)]


def authorize_links(store: Store, caller: str, path: ResourcePath, body: Document) -> None:
    """Resource Manager checks every reference in a request, also those that do not change."""
    kind = kind_of(path)
    links = dict(kind.links or {})
    for collection in kind.inline.values():
        links |= KINDS[f"{kind.type}/{collection}".lower()].links or {}
    for reference in outside_references(kind, path, body):
        target = kind_of(parse(reference))
        if verb := links.get(target.type, target.linked_action):
            right = Right(action=f"{target.type}/{verb}", scope=reference)
            authorize(store, caller, right, "LinkedAuthorizationFailed")
    for right in kind.linked_rights(body):
        authorize(store, caller, right, "LinkedAuthorizationFailed")


def replace_children(change: Change, collection: str, children: list[Document]) -> None:
    store, parent = change.store, change.new
    kept = {each["name"].lower() for each in children}
    for each in store.of_type(f"{parent.path.type}/{collection}", parent.id):
        if each.path.name.lower() not in kept:
            delete(store, each)
    for child in copy.deepcopy(children):
        path = parse(f"{parent.id}/{collection}/{child.pop('name')}")
        body = {"properties": child} if is_flat(kind_of(parent.path)) else child
        write_with_children(store, change.caller, path, body)


def delete(store: Store, entry: Entry) -> None:
    """Deleting a resource group deletes everything in it."""
    is_group = same(entry.path.type, GROUPS)
    inside = store.below(entry.id) if is_group else []
    going = [entry, *(each for each in inside if same(each.path.parent, entry.id))]
    for each in going:
        code = kind_of(each.path).in_use
        for user in store.users_of(each.id) if code else ():
            is_free = is_within(user.id, entry.id) or not holds_references(user)
            require(is_free, code, f"{each.id} is in use by {user.id} and cannot be deleted.")
    links = store.of_type(f"{network.PRIVATE_ZONES}/virtualNetworkLinks", entry.id)
    is_linked = links and same(entry.path.type, network.PRIVATE_ZONES)
    require(not is_linked, "CannotDeleteResource", "Nested resources must be deleted first.", 409)
    for each in going:
        kind_of(each.path).delete(store, each)
    store.remove(entry.id)


def holds_references(entry: Entry) -> bool:
    kind = kind_of(entry.path)
    return kind.holds_references and kind.links is not None


def check_locks(store: Store, method: str, path: ResourcePath) -> None:
    for lock in () if same(path.type, access.LOCKS) else store.of_type(access.LOCKS):
        is_above = is_within(path.text, lock.path.parent)
        if method == "DELETE":
            is_locked = is_above or is_within(lock.id, path.text)
        else:
            is_locked = is_above and method != "GET" and lock.properties["level"] == "ReadOnly"
        message = f"The scope '{path.text}' cannot be changed because {lock.path.parent} is locked."
        require(not is_locked, "ScopeLocked", message, 409)
