"""What can be checked of the guide for kind without Docker."""

import re
import subprocess
from pathlib import Path

import yaml

from clickhouse_byoc.infra.config import load_file
from clickhouse_byoc.local.existing_cluster import STORE_IMAGE

ROOT = Path(__file__).parents[2]
EXAMPLES = ROOT / "examples" / "kind"
COMMANDS = "".join(re.findall(r"```sh\n(.*?)```", (ROOT / "docs/kind.md").read_text(), re.DOTALL))


def test_the_workflow_runs_all_commands_of_the_guide(tmp_path):
    steps = yaml.safe_load((ROOT / ".github/workflows/kind.yml").read_text())["jobs"]["guide"][
        "steps"
    ]
    [script] = [each["run"] for each in steps if each.get("name") == "Run the guide"]
    only_parsed = script.replace("bash -ex", "bash -n")
    subprocess.run(["bash", "-ec", f"RUNNER_TEMP={tmp_path}\n{only_parsed}"], cwd=ROOT, check=True)
    assert (tmp_path / "guide.sh").read_text() == COMMANDS
    assert all((ROOT / path).is_file() for path in re.findall(r"examples/[\w./]+", COMMANDS))


def test_its_files_agree_with_each_other():
    storage = load_file(EXAMPLES / "Pulumi.trial.yaml").storage
    _, store, service = yaml.safe_load_all((EXAMPLES / "seaweedfs.yaml").read_text())
    [container], [port] = store["spec"]["template"]["spec"]["containers"], service["spec"]["ports"]
    [mapping] = yaml.safe_load((EXAMPLES / "cluster.yaml").read_text())["nodes"][0][
        "extraPortMappings"
    ]
    assert storage.url == "http://{name}.{namespace}.svc:{0}".format(
        port["port"], **service["metadata"]
    )
    assert storage.keys_secret == f"storage/{container['envFrom'][0]['secretRef']['name']}"
    assert container["image"] == STORE_IMAGE.reference
    assert mapping["containerPort"] == port["nodePort"]
    assert f"BYOC_BUCKET_ENDPOINT=http://127.0.0.1:{mapping['hostPort']}" in COMMANDS
    assert f"in {' '.join(storage.buckets.values())};" in COMMANDS
