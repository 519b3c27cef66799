"""Service accounts, and tokens to act as one."""

from __future__ import annotations

import re

from clickhouse_byoc.local.gcp.access.identity import new_token
from clickhouse_byoc.local.gcp.access.policies import forget_member
from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, failed_precondition, invalid
from clickhouse_byoc.local.gcp.store import Entry, Store, fingerprint, timestamp

COLLECTION = "iam.projects.serviceAccounts"
ACCOUNT_ID = re.compile(r"[a-z]([-a-z0-9]{4,28}[a-z0-9])")
LONGEST_NAME, LONGEST_DESCRIPTION = 100, 256
MAX_LIFETIME_S = 3600


def account(call: Call) -> Entry:
    """Finds the account by email or by unique ID, in any project."""
    found = call.entry()
    for entry in call.store.entries_of(COLLECTION) if found is None else ():
        if entry.document["uniqueId"] == call.resource.rpartition("/")[2]:
            return entry
    if found is None:
        raise ApiError(404, "Unknown service account")
    return found


def require_texts(document: Document) -> None:
    for field, longest in (("displayName", LONGEST_NAME), ("description", LONGEST_DESCRIPTION)):
        if len(document.get(field, "").encode()) > longest:
            raise invalid(f"The field {field} has more than {longest} bytes.", "badRequest")


def create(call: Call) -> Document:
    id_ = call.body["accountId"]
    if not ACCOUNT_ID.fullmatch(id_):
        raise invalid(
            f'The account ID "{id_}" must have 6 to 30 lowercase letters, digits and hyphens.',
            "badRequest",
        )
    email = f"{id_}@{call.project}.iam.gserviceaccount.com"
    path = f"{call.match.path}/{email}"
    if call.entry(path):
        raise ApiError(
            409, f"Service account {id_} already exists within project projects/{call.project}."
        )
    given = call.body.get("serviceAccount") or {}
    require_texts(given)
    unique_id = f"1{call.store.new_id()}0"
    document = {
        **{name: given[name] for name in ("description", "displayName") if given.get(name)},
        "email": email,
        "name": path,
        "oauth2ClientId": unique_id,
        "projectId": call.project,
        "uniqueId": unique_id,
    }
    document["etag"] = fingerprint(document)
    return call.store.add(f"iam/{path}", COLLECTION, document).document


def get(call: Call) -> Document:
    return account(call).document


def list_accounts(call: Call) -> Document:
    found = call.store.entries_of(COLLECTION, f"iam/{call.match.path}/")
    return {"accounts": [entry.document for entry in found]}


def patch(call: Call) -> Document:
    entry, given = account(call), call.body.get("serviceAccount") or {}
    require_texts(given)
    mask = call.body.get("updateMask", "").split(",")
    fields = {"description": "description", "display_name": "displayName"}
    names = [fields.get(name, name) for name in mask]
    if unknown := set(names) - set(fields.values()):
        raise invalid(f"Invalid update mask: {sorted(unknown)}.", "badRequest")
    new = {**entry.document, **{name: given.get(name, "") for name in names}}
    entry.document = new | {"etag": fingerprint(new)}
    return entry.document


def delete(call: Call) -> Document:
    entry = account(call)
    member = f"serviceAccount:{entry.document['email']}"
    forget_member(call.store, member, entry.document["uniqueId"])
    call.store.remove(entry.name)
    call.store.remove(f"{entry.name}:policy")
    return {}


def enable_or_disable(call: Call) -> Document:
    entry = account(call)
    entry.document = {k: v for k, v in entry.document.items() if k != "disabled"}
    if call.method.verb == "disable":
        entry.document["disabled"] = True
    return {}


def generate_access_token(call: Call) -> Document:
    document = account_of_token(call)
    lifetime_s = float(call.body.get("lifetime", f"{MAX_LIFETIME_S}s").removesuffix("s"))
    if not 0 < lifetime_s <= MAX_LIFETIME_S:
        raise invalid(f"The lifetime must be at most {MAX_LIFETIME_S} seconds.", "badRequest")
    expires_at = call.store.clock() + lifetime_s
    member = f"serviceAccount:{document['email']}"
    token = new_token(member, expires_at, call.body.get("scope") or ())
    return {"accessToken": token, "expireTime": timestamp(expires_at)}


def is_disabled(store: Store, member: str) -> bool:
    """Google also refuses the tokens that such an account already has."""
    return bool(account_of_member(store, member).get("disabled"))


def account_of_member(store: Store, member: str) -> Document:
    """Returns an empty document if the member is not a service account of a project here."""
    email = member.removeprefix("serviceAccount:")
    project = email.partition("@")[2].partition(".")[0]
    found = store.find(f"iam/projects/{project}/serviceAccounts/{email}")
    return found.document if found else {}


def account_of_token(call: Call) -> Document:
    email = call.resource.rpartition("/")[2]
    found = call.store.find(f"iam/{call.resource}")
    if found is None:
        raise ApiError(404, "Not found; Gaia id not found for email " + email)
    if found.document.get("disabled"):
        raise failed_precondition("This service account is disabled.")
    return found.document


HANDLERS: dict[str, Handler] = {
    f"{COLLECTION}.create": create,
    f"{COLLECTION}.get": get,
    f"{COLLECTION}.list": list_accounts,
    f"{COLLECTION}.patch": patch,
    f"{COLLECTION}.delete": delete,
    f"{COLLECTION}.disable": enable_or_disable,
    f"{COLLECTION}.enable": enable_or_disable,
    "iamcredentials.projects.serviceAccounts.generateAccessToken": generate_access_token,
}
