"""Where the product's files are, in a checkout or an installation."""

from pathlib import Path

PACKAGE = Path(__file__).resolve().parents[1]
INSTALLED = not (PACKAGE / "infra").is_symlink()
"""In a checkout, the package has links to folders at the top of the repository."""
CODE = PACKAGE if INSTALLED else PACKAGE.parent
"""The folder with infra, components and policies, and the files that `byoc new` copies."""
