"""Permission rows of a version of this package: the current one, a git revision or a saved file."""

import json
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Iterable, Mapping
from io import BytesIO
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.folders import CODE
from clickhouse_byoc.common.text_files import FileError, read_json
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.access.values import Difference
from clickhouse_byoc.infra.accounts import access_rows_of
from clickhouse_byoc.infra.config.stack import Cloud

CURRENT = "current"

Row = dict[str, Any]


class UnknownVersionError(InvalidRequestError):
    pass


def compare(before: str, after: str, cloud: str | None = None) -> Difference:
    chosen = cloud_of((before, after), cloud)
    added, removed = difference(rows_of(before, CODE, chosen), rows_of(after, CODE, chosen))
    return Difference(added=added, removed=removed)


def cloud_of(versions: Iterable[str], named: str | None) -> Cloud:
    """The named cloud, or that of the saved files. Earlier releases saved only rows of AWS."""
    files = [file for file in map(Path, versions) if file.is_file()]
    names = [str(read_saved_rows(file).get("cloud", Cloud.AWS)) for file in files]
    names += [named.lower()] if named else []
    if unknown := [name for name in names if name not in tuple(Cloud)]:
        raise InvalidRequestError(f"The cloud {unknown[0]!r} is not one of {', '.join(Cloud)}.")
    if len(set(names)) > 1:
        raise InvalidRequestError(
            f"Cannot compare permissions on different clouds: {' and '.join(sorted(set(names)))}."
        )
    return Cloud(names[0]) if names else Cloud.AWS


def rows_of(version: str, project: Path, cloud: Cloud = Cloud.AWS) -> list[Row]:
    """`current`, a file written by `byoc access show --json`, or a git revision of this
    repository."""
    if version == CURRENT:
        return read_rows(project, cloud)
    file = Path(version)
    if file.is_file():
        return list(read_saved_rows(file)["rows"])
    if file.suffix == ".json" or file.is_absolute():
        raise UnknownVersionError(f"There is no file {version}.")
    with tempfile.TemporaryDirectory() as folder:
        unpack(version, project, Path(folder))
        return read_rows(Path(folder), cloud)


def read_saved_rows(file: Path) -> dict[str, Any]:
    try:
        document = read_json(file)
    except FileError as error:
        raise UnknownVersionError(f"{file}: {error}") from error
    rows = document.get("rows") if isinstance(document, dict) else None
    if not isinstance(rows, list) or not all(map(is_row, rows)):
        raise UnknownVersionError(f"{file} was not written by `byoc access show --json`")
    return dict(document)


TEXTS = ("role", "action", "resource")


def is_row(row: object) -> bool:
    return (
        isinstance(row, dict)
        and all(isinstance(row.get(name), str) for name in TEXTS)
        and is_list_of_text(row.get("phases"))
        and isinstance(row.get("conditions"), list)
        and all(map(is_condition, row["conditions"]))
    )


def is_condition(condition: object) -> bool:
    match condition:
        case [str(), str(), values]:
            return is_list_of_text(values)
    return False


def is_list_of_text(value: object) -> bool:
    return isinstance(value, list) and all(isinstance(each, str) for each in value)


def unpack(revision: str, project: Path, folder: Path) -> None:
    done = subprocess.run(
        ["git", "archive", revision], cwd=project, capture_output=True, check=False
    )
    if done.returncode != 0:
        raise UnknownVersionError(
            f"{revision!r} is neither a file written by `byoc access show --json` nor a"
            f" git revision: {done.stderr.decode().strip()}",
            "Revisions are those of the product, and need a `byoc` that runs from its checkout."
            " Otherwise save that file with the earlier release.",
        )
    with tarfile.open(fileobj=BytesIO(done.stdout)) as archive:
        archive.extractall(folder, filter="data")
    if not (folder / "permissions").is_dir():
        raise UnknownVersionError(f"The git revision {revision!r} has no folder `permissions`.")


def read_rows(folder: Path, cloud: Cloud) -> list[Row]:
    """Runs in a separate process, because Python cannot import two versions of one module."""
    done = subprocess.run(
        [sys.executable, "-c", access_rows_of(cloud).READER],
        capture_output=True,
        check=True,
        text=True,
        cwd=folder,
    )
    rows: list[Row] = json.loads(done.stdout)
    return rows


def difference(before: list[Row], after: list[Row]) -> tuple[list[Row], list[Row]]:
    """What the second version adds and removes."""
    old, new = ({key(row): row for row in rows} for rows in (before, after))
    added = [row for name, row in new.items() if name not in old]
    removed = [row for name, row in old.items() if name not in new]
    return added, removed


def key(row: Row) -> str:
    """Permissions that only moved to another component or feature count as unchanged."""
    same = {name: row[name] for name in ("role", "action", "resource", "phases", "conditions")}
    return json.dumps(same, sort_keys=True)


def row_text(row: Mapping[str, Any]) -> str:
    conditions = "; ".join(
        f"{operator} {key} {', '.join(values)}".strip()
        for operator, key, values in row["conditions"]
    )
    phases = "" if row["role"] != "operator" else f" ({', '.join(row['phases'])})"
    when = f" when {conditions}" if conditions else ""
    return f"{row['role']}{phases}: {row['action']} on {row['resource']}{when}"
