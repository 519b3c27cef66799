import json
from pathlib import Path

import pytest

from clickhouse_byoc.local.control_plane import has_cluster

CASES = {
    "no file": (None, False),
    "a new stack": ({"version": 3, "checkpoint": {"latest": None}}, False),
    "before the cluster": ({"checkpoint": {"latest": {"resources": [{"outputs": {}}]}}}, False),
    "with a cluster": (
        {"checkpoint": {"latest": {"resources": [{"outputs": {"kubeconfig": "x"}}]}}},
        True,
    ),
}


@pytest.mark.parametrize(("state", "expected"), CASES.values(), ids=CASES.keys())
def test_a_stack_with_the_output_of_a_cluster_is_deployed(
    tmp_path: Path, state: dict[str, object] | None, expected: bool
) -> None:
    file = tmp_path / "local.json"
    if state is not None:
        file.write_text(json.dumps(state))
    assert has_cluster(file) is expected
