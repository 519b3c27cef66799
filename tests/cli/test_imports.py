"""Commands that only talk to a cluster start without the slow parts of the product."""

import subprocess
import sys

import pytest

SLOW = ("clickhouse_byoc.infra.config", "boto3", "google.auth", "pulumi_aws", "pulumi_gcp")
LOAD = """
import sys
import clickhouse_byoc.cli.stack, clickhouse_byoc.operations.deployments.cluster_state
from clickhouse_byoc.cli.main import main
command, *slow = sys.argv[1:]
sys.argv[1:] = [command, "--help"]
try:
    main()
except SystemExit as end:
    print(end.code or 0, *(name for name in slow if name in sys.modules), file=sys.stderr)
"""


@pytest.mark.parametrize("command", ["status", "sql", "service", "kube-token"])
def test_a_command_loads_no_configuration_model_and_no_sdk(command: str) -> None:
    done = subprocess.run(
        [sys.executable, "-c", LOAD, command, *SLOW],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.stderr.split() == ["0"]
