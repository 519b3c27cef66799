"""An import says so if the source's password stays in the warehouse."""

from contextlib import suppress
from unittest.mock import Mock

import httpx2
import pytest

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.importing import run
from clickhouse_byoc.operations.sql.target import Target


@pytest.mark.parametrize(("refused", "count"), [(b"DROP", 2), (b"KILL", 0), (b"", 0)])
def test_each_collection_that_may_stay_is_named(
    refused: bytes, count: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A warehouse that refuses every statement never got the password."""

    def answer(request: httpx2.Request) -> httpx2.Response:
        return httpx2.Response(503 if request.content.startswith(refused) else 200)

    def connect() -> tuple[httpx2.Client, Target]:
        target = Target(base="http://mock.invalid/", user="default", password="")
        return httpx2.Client(transport=httpx2.MockTransport(answer)), target

    monkeypatch.setattr(run, "check_connection", lambda *_: None)
    source = Mock(addresses=["a:9000", "b:9000"], user="u", password="p", hide_password=str)
    warnings: list[str] = []
    with (
        suppress(OperationError),
        run.open_import(connect, source, Mock(), (), warn=warnings.append),
    ):
        pass
    assert len(set(warnings)) == count
    assert all("DROP NAMED COLLECTION IF EXISTS byoc_import_" in each for each in warnings)
