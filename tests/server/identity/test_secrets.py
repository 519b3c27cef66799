"""The cost of a password's hash, which the other tests of the server lower."""

import pytest
from argon2 import Type, extract_parameters

from clickhouse_byoc.server.identity.secrets import hash_password, password_matches


@pytest.fixture
def cheap_hashes() -> None:
    """Takes the place of the fixture that lowers the cost."""


def test_a_password_is_hashed_slowly() -> None:
    hashed = hash_password("correct horse")
    cost = extract_parameters(hashed)
    assert cost.type is Type.ID
    assert cost.memory_cost >= 64 * 1024
    assert cost.time_cost >= 3
    assert password_matches("correct horse", hashed)
    assert not password_matches("wrong horse", hashed)
