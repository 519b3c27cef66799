"""The worker with a smaller Pulumi program: the cloud's layers of a deployment, without the inside
of its cluster."""

from __future__ import annotations

from pathlib import Path

from clickhouse_byoc.operations.projects import files
from clickhouse_byoc.server.provisioning import worker

PROGRAM = """
from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config import load
from clickhouse_byoc.infra.operation import is_destroy

config = load()
if config.cloud == "gcp":
    from tests.infra.gcp import layers_program as program
elif config.cloud == "azure":
    from tests.azure_provider import layers_program as program
else:
    from tests.access_proof import program

if is_destroy():  # as the whole program does
    program.load = lambda: support_of(config.cloud).config_for_removal(config)
program.build()
"""
write_whole_program = files.write_program


def write_program(folder: Path) -> None:
    write_whole_program(folder)
    (folder / "__main__.py").write_text(PROGRAM)


if __name__ == "__main__":
    files.write_program = write_program
    worker.main()
