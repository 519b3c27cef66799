"""moto in this process: every test has an account of its own."""

from collections.abc import Iterator

import pytest

from tests.moto_account import moto_account


@pytest.fixture(autouse=True)
def aws() -> Iterator[None]:
    with moto_account():
        yield
