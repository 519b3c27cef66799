"""Applies and destroys examples for Google Cloud with the genuine provider:

python -m tests.genuine_tools.gcp_examples [EXAMPLE ...]     by default all; 2 minutes each

Arm pools run as x86 pools here.
"""

from __future__ import annotations

import json
import re
import sys
import tempfile
from pathlib import Path

from clickhouse_byoc.infra.config.stack import Cloud
from tests.genuine_tools.gcp_deployment import gcp_deployment
from tests.infra.config.documents import Document
from tests.programs import program
from tests.shapes.shapes import Shape, shapes


def live(shape: Shape, cli: Path) -> None:
    with (
        tempfile.TemporaryDirectory() as folder,
        gcp_deployment(without_arm(shape.document), Path(folder), cli) as deployment,
    ):
        deployment.up()
        deployment.expect_no_changes()
        left = deployment.destroy()
        assert left.is_clean, left


def without_arm(document: Document) -> Document:
    """The provider on conda-forge is older than the one in pulumi-gcp, and lacks `taint_config`."""
    changed: Document = json.loads(re.sub(r'"[cn]4a-', '"n4-', json.dumps(document)))
    return changed


def main(names: list[str]) -> int:
    cli = Path(program("pulumi"))
    examples = {shape.name: shape for shape in shapes(Cloud.GCP)}
    failed = 0
    for name in names or examples:
        try:
            live(examples[name], cli)
        except AssertionError as failure:
            failed += 1
            print(f"{name}: {failure}", flush=True)
        else:
            print(f"{name}: applied, unchanged, destroyed", flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
