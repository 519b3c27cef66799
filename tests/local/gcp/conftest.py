from __future__ import annotations

import pytest

from clickhouse_byoc.local.gcp.cloud import Cloud
from tests.local.gcp.clients import new_cloud


@pytest.fixture
def cloud() -> Cloud:
    return new_cloud()
