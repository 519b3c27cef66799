"""SQL that lists and changes the database users of a warehouse."""

import hashlib
import secrets
from collections.abc import Sequence

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE
from clickhouse_byoc.contract.users import UserAccess, digest
from clickhouse_byoc.warehouses.server.credentials import random_password
from clickhouse_byoc.warehouses.server.statements import identifier, literal

READING = "SELECT, SHOW, dictGet"
WRITING = (
    "INSERT, ALTER UPDATE, ALTER DELETE, TRUNCATE, OPTIMIZE,"
    " SYSTEM VIEWS, SYSTEM SYNC REPLICA, SYSTEM SYNC DATABASE REPLICA"
)
"""The ingress needs the last two to make a change visible on all replicas before it answers."""
DEFINING = (
    f"{WRITING}, ALTER TABLE, ALTER VIEW, CREATE DATABASE, CREATE TABLE, CREATE VIEW,"
    " CREATE DICTIONARY, DROP DATABASE, DROP TABLE, DROP VIEW, DROP DICTIONARY"
)
"""No setting keeps a definition within its database: it may name a disk in any folder."""
PRIVILEGES = {
    UserAccess.READ_ONLY: READING,
    UserAccess.READ_WRITE: f"{READING}, {WRITING}",
    UserAccess.SCHEMA: f"{READING}, {DEFINING}",
}
FREE_MUTATIONS = "allow_nondeterministic_mutations"
OWN_ROWS_ONLY = f"{FREE_MUTATIONS} = 0 CONST"
"""The server runs a mutation with its own rights, and so would read any dictionary for the user."""
SYSTEM_TABLES = (
    *("parts", "parts_columns", "detached_parts", "mutations", "merges", "replicas"),
    *("data_skipping_indices", "projections", "clusters", "macros"),
)
"""Clients and the ingress read these. Other system tables hold the queries of all users."""
SCHEMA_VIEWS = ("information_schema.*", "INFORMATION_SCHEMA.*")
"""Migration and BI tools read these. They show only the user's own databases."""
USERS = """
SELECT name, toString(id) AS id, arrayMap(x -> toString(x), auth_type) AS methods
FROM system.users ORDER BY name FORMAT JSONEachRow
"""
GRANTS = """
SELECT user_name AS user, toString(access_type) AS privilege, database, table, grant_option,
    is_partial_revoke AS is_revoked
FROM system.grants WHERE user_name IS NOT NULL FORMAT JSONEachRow
"""
ROLES = """
SELECT user_name AS user, granted_role_name AS role FROM system.role_grants
WHERE user_name IS NOT NULL ORDER BY role FORMAT JSONEachRow
"""
DATABASES = "SELECT name FROM system.databases ORDER BY name FORMAT JSONEachRow"
RELOAD_USERS = "SYSTEM RELOAD USERS"


def new_password() -> str:
    """Some tools take a leading hyphen for an option."""
    return random_password().replace("-", "x")


def create_user(name: str, password: str) -> str:
    return f"CREATE USER {identifier(name)} {identified_by(password, for_mysql=False)}"


def set_password(name: str, password: str, *, for_mysql: bool) -> str:
    return f"ALTER USER {identifier(name)} {identified_by(password, for_mysql=for_mysql)}"


def identified_by(password: str, *, for_mysql: bool) -> str:
    """Only a hash reaches the server. The MySQL protocol needs its own kind of hash."""
    if for_mysql:
        hashed = hashlib.sha1(hashlib.sha1(password.encode()).digest()).hexdigest()  # noqa: S324
        return f"IDENTIFIED WITH double_sha1_hash BY {literal(hashed)}"
    salt = secrets.token_hex(32)
    hashed = hashlib.sha256((password + salt).encode()).hexdigest()
    return f"IDENTIFIED WITH sha256_hash BY {literal(hashed)} SALT {literal(salt)}"


def grant_access(name: str, access: UserAccess, databases: Sequence[str]) -> list[str]:
    """An empty `databases` grants access to all databases, including later ones."""
    user = identifier(name)
    places = [f"{identifier(each)}.*" for each in databases] or ["*.*"]
    if access is UserAccess.ADMIN:
        found = [f"GRANT CURRENT GRANTS ON {each} TO {user} WITH GRANT OPTION" for each in places]
        if not databases:
            return found
    else:
        found = [f"GRANT {PRIVILEGES[access]} ON {each} TO {user}" for each in places]
    if databases and access is UserAccess.READ_WRITE:
        found.insert(0, f"ALTER USER {user} SETTINGS {OWN_ROWS_ONLY}")
    if not databases:
        found += [f"REVOKE ALL ON {own}.* FROM {user}" for own in ("system", LOCAL_DATABASE)]
    shown = (*(f"system.{each}" for each in SYSTEM_TABLES), *SCHEMA_VIEWS)
    tables = ", ".join(f"SELECT ON {each}" for each in shown)
    return [*found, f"GRANT {tables}, CREATE TEMPORARY TABLE ON *.* TO {user}"]


def drop_user(name: str) -> str:
    return f"DROP USER {identifier(name)}"


def draft_name(name: str) -> str:
    return f"byoc_draft_{digest(name)}"


def drop_draft(name: str) -> str:
    return f"DROP USER IF EXISTS {identifier(draft_name(name))}"


def user_id(name: str) -> str:
    return f"SELECT toString(id) AS id FROM system.users WHERE name = {literal(name)}"  # noqa: S608 - quoted


def rename_user(name: str, new: str) -> str:
    return f"ALTER USER {identifier(name)} RENAME TO {identifier(new)}"


def change_access(
    name: str, draft_password: str, access: UserAccess, databases: Sequence[str]
) -> tuple[list[str], str, list[str]]:
    """Returns the statements that prepare a draft, the one with which the draft replaces the user's
    grants by its own, and those that follow."""
    user, draft, option = identifier(name), draft_name(name), " WITH GRANT OPTION"
    before, after = [drop_draft(name), create_user(draft, draft_password)], [drop_draft(name)]
    for each in grant_access(draft, access, databases):
        before.append(each.removesuffix(option) + option if each.startswith("GRANT") else each)
    if databases and access is UserAccess.READ_WRITE:
        before.append(f"ALTER USER {user} MODIFY SETTINGS {OWN_ROWS_ONLY}")
    else:
        after.append(f"ALTER USER {user} DROP SETTINGS {FREE_MUTATIONS}")
    passed_on = option if access is UserAccess.ADMIN else ""
    return before, f"GRANT CURRENT GRANTS ON *.* TO {user}{passed_on} WITH REPLACE OPTION", after
