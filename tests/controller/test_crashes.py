import pytest

from clickhouse_byoc.controller.autoscaler.crashes import crashes_of

MEMORY = {"8Gi": 8 * 1024**3, "16G": 16 * 10**9, "2Pi": 2 * 1024**5, "8589934592000m": 8589934592}


def pod(limit):
    ended = {"reason": "OOMKilled", "finishedAt": "2026-12-01T08:00:00Z"}
    return {
        "spec": {"containers": [{"name": "server", "resources": {"limits": {"memory": limit}}}]},
        "status": {"containerStatuses": [{"name": "server", "lastState": {"terminated": ended}}]},
    }


@pytest.mark.parametrize(("limit", "size"), MEMORY.items())
def test_a_killed_container_had_its_limit_in_use(limit, size):
    [crash] = crashes_of(pod(limit))
    assert crash.resident_bytes == size


def test_a_container_without_a_limit_tells_no_size():
    assert list(crashes_of(pod(None))) == []
