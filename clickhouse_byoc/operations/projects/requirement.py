"""Where a project's pipelines get this version of the product.

Only a published release is named without an address. Anybody could register that name otherwise,
and run code in pipelines that hold cloud roles.
"""

from __future__ import annotations

import json
from importlib.metadata import Distribution
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from clickhouse_byoc.common.folders import CODE, INSTALLED, PACKAGE
from clickhouse_byoc.components.kubernetes.release import CONTROL_IMAGE

IS_PUBLISHED = bool(CONTROL_IMAGE)
"""The workflow that names the image also publishes the package."""
VENDOR = "vendor"
METADATA = ("METADATA", "WHEEL", "entry_points.txt", "top_level.txt")
"""The files of a wheel's dist-info; installers add others."""


def requirement(installed: Distribution, extra: str | None) -> str:
    """The line for requirements.txt."""
    extras = f"[{extra}]" if extra else ""
    if wheel := vendored_wheel(installed):
        return f"./{wheel}{extras}"
    address = git_address(installed) or (None if INSTALLED else CODE.as_uri())
    source = f" @ {address}" if address else f"=={installed.version}"
    return f"{installed.name}{extras}{source}"


def vendored_wheel(installed: Distribution) -> str | None:
    """Returns the wheel's path in a project, or None if a copy is unnecessary or impossible."""
    if IS_PUBLISHED or git_address(installed) or not INSTALLED:
        return None
    return f"{VENDOR}/{PACKAGE.name}-{installed.version}-py3-none-any.whl"


def git_address(installed: Distribution) -> str | None:
    origin = json.loads(installed.read_text("direct_url.json") or "{}")
    control = origin.get("vcs_info")
    return f"{control['vcs']}+{origin['url']}@{control['commit_id']}" if control else None


def write_wheel(installed: Distribution, target: Path) -> None:
    """Packs the installed files again, because the wheel or folder that they came from may be gone
    or have changed."""
    about = f"{PACKAGE.name}-{installed.version}.dist-info"
    target.parent.mkdir(parents=True, exist_ok=True)
    record = []
    with ZipFile(target, "w") as wheel:
        for file in sorted(installed.files or ()):
            is_code = file.parts[0] == PACKAGE.name and "__pycache__" not in file.parts
            if file.hash and (is_code or (file.parts[0] == about and file.name in METADATA)):
                entry = ZipInfo(str(file))
                entry.external_attr = Path(file.locate()).stat().st_mode << 16
                wheel.writestr(entry, file.read_binary(), ZIP_DEFLATED)
                record.append(f"{file},{file.hash.mode}={file.hash.value},{file.size}\n")
        wheel.writestr(ZipInfo(f"{about}/RECORD"), "".join([*record, f"{about}/RECORD,,\n"]))
