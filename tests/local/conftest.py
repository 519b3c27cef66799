from collections.abc import Iterator

import pytest

from tests.local.file_server import Site, served


@pytest.fixture
def site() -> Iterator[Site]:
    with served() as made:
        yield made
