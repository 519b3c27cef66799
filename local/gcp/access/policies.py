"""IAM policies of resources: who has which role, with etags and conditions."""

from __future__ import annotations

import re
from collections.abc import Iterable

from clickhouse_byoc.local.gcp.access.expressions import InvalidExpressionError, parse
from clickhouse_byoc.local.gcp.access.members import require_member
from clickhouse_byoc.local.gcp.access.permissions import is_role
from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import aborted_error, invalid
from clickhouse_byoc.local.gcp.store import Store, fingerprint

EMPTY_ETAG = "ACAB"
BASIC_ROLES = frozenset({"roles/editor", "roles/owner", "roles/viewer"})
CUSTOM_ROLE = re.compile(r"(projects|organizations)/[^/]+/roles/[\w.]+")


def policy(store: Store, name: str) -> Document:
    found = store.find(f"{name}:policy")
    return found.document if found else {"etag": EMPTY_ETAG}


def put_policy(call: Call, name: str, given: Document) -> Document:
    """Stores a policy in place of the one whose etag it carries."""
    old = policy(call.store, name)
    if given.get("etag", old["etag"]) != old["etag"]:
        raise aborted_error(
            "There were concurrent policy changes. Please retry the whole read-modify-write with"
            " exponential backoff."
        )
    held = grants(old)
    bindings = [
        check_binding(call, binding, given, held) for binding in given.get("bindings") or ()
    ]
    merged = merge_bindings(binding for binding in bindings if binding["members"])
    version = 3 if any("condition" in binding for binding in merged) else 1
    new: Document = {"version": version, **({"bindings": merged} if merged else {})}
    if given.get("auditConfigs"):
        new["auditConfigs"] = given["auditConfigs"]
    new["etag"] = fingerprint({**new, "after": old["etag"]})
    call.store.add(f"{name}:policy", "policies", new, ready_at=call.store.clock())
    return new


def check_binding(
    call: Call, binding: Document, given: Document, held: set[tuple[str, str, str]]
) -> Document:
    """A member that already had a role may keep it, even if the role is deleted."""
    role, condition = binding.get("role", ""), binding.get("condition")
    members = binding.get("members") or []
    for member in members:
        if (*grant_key(binding), member) not in held:
            require_role(call, role)
            require_member(call, member)
    found: Document = {"role": role, "members": sorted(set(members), key=members.index)}
    if not condition:
        return found
    if given.get("version") != 3:
        raise invalid(
            "Specified policy version does not support conditional role bindings: set it to 3.",
            "badRequest",
        )
    if role in BASIC_ROLES:
        raise invalid(f"LintValidationUnits/BasicRolesCheck Error: {role} takes no condition.")
    if not condition.get("title"):
        raise invalid("A condition needs a title.", "badRequest")
    try:
        parse(condition.get("expression", ""))
    except InvalidExpressionError as error:
        raise invalid(f"Error(s) in the condition '{condition['title']}': {error}") from None
    return found | {"condition": condition}


def require_role(call: Call, role: str) -> None:
    if CUSTOM_ROLE.fullmatch(role):
        found = call.store.find(f"iam/{role}")
        if found and not found.document.get("deleted"):
            return
        raise invalid(f"Role ({role}) does not exist in the resource's hierarchy.", "badRequest")
    if not role.startswith("roles/") or not is_role(role):
        raise invalid(f"Role {role} is not supported for this resource.", "badRequest")


def merge_bindings(bindings: Iterable[Document]) -> list[Document]:
    """One binding for each role and condition."""
    found: list[Document] = []
    for binding in bindings:
        for other in found:
            if grant_key(other) == grant_key(binding):
                other["members"] = list(dict.fromkeys([*other["members"], *binding["members"]]))
                break
        else:
            found.append(binding)
    return found


def grant_key(binding: Document) -> tuple[str, str]:
    condition = binding.get("condition") or {}
    return binding.get("role", ""), str(sorted(item for item in condition.items() if item[1]) or "")


def grants(document: Document) -> set[tuple[str, str, str]]:
    bindings = document.get("bindings") or ()
    return {(*grant_key(b), member) for b in bindings for member in b.get("members") or ()}


def changed_roles(old: Document, new: Document) -> list[str]:
    """Roles that somebody gets or loses."""
    return sorted({role for role, _, _ in grants(old) ^ grants(new)})


def forget_member(store: Store, member: str, uid: str) -> None:
    """Policies keep an account that is deleted, under a name that a new one does not have."""
    for entry in store.entries_of("policies"):
        for binding in entry.document.get("bindings", ()):
            binding["members"] = [
                f"deleted:{held}?uid={uid}" if held == member else held
                for held in binding["members"]
            ]


def get_iam_policy(call: Call) -> Document:
    call.require_entry()
    return policy(call.store, f"{call.service}/{call.resource}")


def set_iam_policy(call: Call) -> Document:
    call.require_entry()
    return put_policy(call, f"{call.service}/{call.resource}", call.body.get("policy") or {})
