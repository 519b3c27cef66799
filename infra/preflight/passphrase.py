"""Checks that Pulumi will find the stack's passphrase. Under `byoc` it cannot ask for one."""

from collections.abc import Iterator
from pathlib import Path

import yaml

from clickhouse_byoc.common.yaml_files import read_yaml_text
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem

AREA, SUBJECT = "state", "passphrase"
VARIABLE = "PULUMI_CONFIG_PASSPHRASE"
FILE_VARIABLE = f"{VARIABLE}_FILE"
REMEDY = f"set {FILE_VARIABLE} to the file with this stack's passphrase"


def check_passphrase(file: Path, environment: Environment) -> Iterator[CheckResult]:
    """Yields nothing for a stack with another secrets provider, or one that does not exist yet."""
    keys = yaml.load(read_yaml_text(file), yaml.BaseLoader)  # noqa: S506 - it makes only text
    if "encryptionsalt" not in keys or keys.get("secretsprovider", SUBJECT) != SUBJECT:
        return
    named = environment.get(FILE_VARIABLE)
    if VARIABLE in environment:
        yield ok(AREA, SUBJECT, f"in {VARIABLE}")
    elif not named:
        yield problem(AREA, SUBJECT, f"{FILE_VARIABLE} is not set", REMEDY)
    elif not (file.parent / named).is_file():  # Pulumi runs in the project's folder
        yield problem(AREA, SUBJECT, f"{FILE_VARIABLE} does not name a file", REMEDY)
    else:
        yield ok(AREA, SUBJECT, f"in {named}")
