"""Adds files of the repository's root to the wheel. The rest is in pyproject.toml."""

from itertools import chain
from pathlib import Path

from setuptools import setup
from setuptools.command.build_py import build_py

SHARED = ("Pulumi.local*.yaml", "requirements.lock", ".gitlab-ci.yml", ".github/**/*", "ci/*")
"""They are read at run time: `byoc new` copies most of them."""
SHARED += ("docs/**/*.md",)  # for `byoc docs`


class Build(build_py):
    def run(self) -> None:
        super().run()
        if not self.editable_mode:
            for file in filter(Path.is_file, chain.from_iterable(map(Path().glob, SHARED))):
                target = Path(self.build_lib, "clickhouse_byoc", file)
                self.mkpath(str(target.parent))
                self.copy_file(str(file), str(target))


setup(cmdclass={"build_py": Build})
