"""Which rights a restored copy loses, and which policies a backup stands in with."""

import pytest

from clickhouse_byoc.warehouses.backups import protection

ORIGINAL, COPY = ("shop", "orders"), ("shop", "before")
MEMBERS = {"SELECT": {"SELECT"}, "INSERT": {"INSERT"}, "ALL": {"SELECT", "INSERT"}}


def grant(privilege: str, database=None, table=None, column=None, **flags: int) -> dict:
    place = {"database": database, "table": table, "column": column}
    plain = {"grantee": "app", "is_partial_revoke": 0, "grant_option": 0}
    return plain | {"access_type": privilege} | place | flags


def revoke(*what: str, **flags: int) -> dict:
    return grant(*what, is_partial_revoke=1, **flags)


CASES = {
    "the same on both": ([grant("ALL", "shop")], []),
    "more on the original": ([grant("ALL", *ORIGINAL)], []),
    "left from an earlier table": ([grant("SELECT", *COPY)], ["SELECT"]),
    "a member of a group": ([grant("ALL"), revoke("INSERT", *ORIGINAL)], ["INSERT"]),
    "a prefix of the copy": ([grant("SELECT", "shop", "be", is_wildcard=1)], ["SELECT"]),
    "a prefix of both": ([grant("SELECT", "sh", is_wildcard=1)], []),
    "a hidden column": ([grant("ALL"), revoke("SELECT", *ORIGINAL, "pay")], ["SELECT(`pay`)"]),
    "a column of the copy": ([grant("SELECT", *COPY, "pay")], ["SELECT(`pay`)"]),
    "the right to grant": (
        [grant("SELECT", grant_option=1), revoke("SELECT", *ORIGINAL, grant_option=1)],
        ["GRANT OPTION FOR SELECT"],
    ),
}


@pytest.mark.parametrize(("grants", "lost"), CASES.values(), ids=CASES)
def test_a_copy_loses_the_rights_that_its_original_lacks(grants: list, lost: list[str]) -> None:
    assert list(protection.revocations(ORIGINAL, COPY, grants, MEMBERS)) == [
        f"REVOKE {each} ON `shop`.`before` FROM `app`" for each in lost
    ]


OLD_ID = "8d4f3e64-8bf4-82db-77fb-6d3c97083ca9"


@pytest.mark.parametrize(
    ("subjects", "present", "becomes"),
    [
        ("", {"id": OLD_ID, "name": "renamed"}, " TO `renamed`"),
        ("", {"id": "new", "name": "app"}, " TO `app`"),
        ("", {"id": "new", "name": "other"}, ""),
        ("ALL EXCEPT ", {"id": "new", "name": "other"}, " TO ALL"),
    ],
)
def test_a_policy_of_a_backup_finds_its_users(subjects: str, present: dict, becomes: str) -> None:
    text = (
        f"ATTACH ROW POLICY own ON shop.orders FOR SELECT USING n = 1 TO {subjects}ID('{OLD_ID}');"
        f"\n\nDEPENDENCIES\n{OLD_ID}\tUSER\tapp\n"
    )
    [policy] = protection.policies_in_backup([text], [present])
    assert (policy.on, policy.rule) == (ORIGINAL, f" FOR SELECT USING n = 1{becomes}")


def test_an_interrupted_restore_adds_the_remaining_policies_of_the_backup() -> None:
    texts = (f"CREATE ROW POLICY {u} ON shop.orders FOR SELECT USING 0 TO {u}" for u in "ab")
    recorded = protection.parse_policies(texts)
    first, second = protection.policy_statements(recorded, ORIGINAL, [])
    live = protection.parse_policies([first.replace(" OR REPLACE", "")])
    wanted = protection.policies_of(ORIGINAL, live, recorded)
    assert protection.policy_statements(wanted, ORIGINAL, live) == [second]
