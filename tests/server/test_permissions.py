from uuid import UUID

import pytest

from clickhouse_byoc.server.identity.permissions import Permission, Policy, first_beyond, is_granted

ORGANIZATION, OTHER = UUID(int=1), UUID(int=2)
SERVICE, SIBLING = UUID(int=3), UUID(int=4)


def policy(resource: str, *permissions: Permission, allow: bool = True) -> Policy:
    return Policy(allow=allow, permissions=frozenset(permissions), resources=frozenset((resource,)))


VIEW_ALL = policy("instance/*", Permission.VIEW_SERVICE)
CASES = {
    "no policy": ((), False),
    "this service": ((policy(f"instance/{SERVICE}", Permission.VIEW_SERVICE),), True),
    "another service": ((policy(f"instance/{SIBLING}", Permission.VIEW_SERVICE),), False),
    "every service": ((VIEW_ALL,), True),
    "the organization": ((policy(f"organization/{ORGANIZATION}", Permission.VIEW_SERVICE),), True),
    "another organization": ((policy(f"organization/{OTHER}", Permission.VIEW_SERVICE),), False),
    "manage includes view": ((policy("instance/*", Permission.MANAGE_SERVICE),), True),
    "another permission": ((policy("instance/*", Permission.DELETE_SERVICE),), False),
    "a refusal wins": (
        (VIEW_ALL, policy(f"instance/{SERVICE}", Permission.VIEW_SERVICE, allow=False)),
        False,
    ),
    "refusing manage leaves view": (
        (VIEW_ALL, policy("instance/*", Permission.MANAGE_SERVICE, allow=False)),
        True,
    ),
}


@pytest.mark.parametrize(("policies", "expected"), CASES.values(), ids=CASES.keys())
def test_viewing_a_service(policies: tuple[Policy, ...], expected: bool) -> None:
    assert is_granted(policies, Permission.VIEW_SERVICE, ORGANIZATION, SERVICE) is expected


MANAGE_ALL = policy("instance/*", Permission.MANAGE_SERVICE)
VIEW_ONE = policy(f"instance/{SERVICE}", Permission.VIEW_SERVICE)
NOT_THE_SIBLING = policy(f"instance/{SIBLING}", Permission.VIEW_SERVICE, allow=False)
BEYOND = {
    "nothing given": ((), (), None),
    "the same": ((VIEW_ALL,), (VIEW_ALL,), None),
    "less": ((MANAGE_ALL,), (VIEW_ONE,), None),
    "more": ((VIEW_ALL,), (MANAGE_ALL,), Permission.MANAGE_SERVICE),
    "every service instead of one": ((VIEW_ONE,), (VIEW_ALL,), Permission.VIEW_SERVICE),
    "a service that is refused": (
        (VIEW_ALL, NOT_THE_SIBLING),
        (VIEW_ALL,),
        Permission.VIEW_SERVICE,
    ),
    "the same refusal": ((VIEW_ALL, NOT_THE_SIBLING), (VIEW_ALL, NOT_THE_SIBLING), None),
    "services of the whole organization": (
        (VIEW_ALL,),
        (policy(f"organization/{ORGANIZATION}", Permission.VIEW_SERVICE),),
        Permission.VIEW_SERVICE,
    ),
}


@pytest.mark.parametrize(("own", "others", "expected"), BEYOND.values(), ids=BEYOND.keys())
def test_what_others_would_have_beyond_oneself(
    own: tuple[Policy, ...], others: tuple[Policy, ...], expected: Permission | None
) -> None:
    assert first_beyond(own, others, ORGANIZATION) is expected
