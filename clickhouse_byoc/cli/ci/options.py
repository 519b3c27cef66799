"""Options and exit codes shared by the `byoc ci` commands."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

EXIT_DRIFTED = 3
OUT = Path(".byoc", "ci")
OutOption = Annotated[
    Path, typer.Option("--out", metavar="FOLDER", help="Folder for the result files.")
]
