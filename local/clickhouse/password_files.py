"""Passwords and settings of people in users.xml and the files merged into it, read again when they
change.

The server does this for the whole of users.xml; the embedded engine reads it once.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from clickhouse_byoc.local.clickhouse.profile_settings import settings_in
from clickhouse_byoc.local.clickhouse.server_config import (
    ConfigError,
    ServerConfig,
    load,
    merged_files,
)

HASH = "password_sha256_hex"
AUTHENTICATION = re.compile(r"(?<= IDENTIFIED WITH ).*?(?= HOST | SETTINGS | DEFAULT |;|$)", re.M)


@dataclass(kw_only=True)
class PasswordFiles:
    file: Path
    env: Mapping[str, str]
    seen: tuple[tuple[str, int], ...] = field(default=())
    settings: Mapping[str, str] = field(default_factory=dict)
    """The settings of the profile for human users."""

    @classmethod
    def of(cls, config: ServerConfig) -> PasswordFiles:
        named = config.text("users_config") or "users.xml"
        found = cls(file=config.main_file.parent / named, env=config.env)
        found.seen = found.file_versions()
        found.settings = settings_in(load(found.file, {}, found.env))
        return found

    def file_versions(self) -> tuple[tuple[str, int], ...]:
        """Returns each file's resolved path and modification time. The path matters because a
        Secret's files are replaced, not modified."""
        files = [self.file, *merged_files(self.file)]
        return tuple((str(file.resolve()), file.stat().st_mtime_ns) for file in files)

    def changes(self) -> Mapping[str, list[str]]:
        """The hashes of each user, where the files have changed since the last look."""
        try:
            now = self.file_versions()
            if now == self.seen:
                return {}
            users = load(self.file, {}, self.env)
        except OSError:  # they are being replaced
            return {}
        self.seen, self.settings = now, settings_in(users)
        names = {user.tag for root in users.roots for user in root.findall("users/*")}
        found = {name: hashes_of(users, name) for name in names}
        return {name: hashes for name, hashes in found.items() if hashes}


def hashes_of(users: ServerConfig, name: str) -> list[str]:
    single = users.text(f"users.{name}.{HASH}")
    methods = users.texts(f"users.{name}.auth_methods.*.{HASH}")
    if single and methods:
        raise ConfigError(f"users.{name}: auth_methods and {HASH} cannot be used together.")
    return methods or ([single] if single else [])


def with_hashes(text: str, hashes: list[str]) -> str:
    """The statement that defines a user, with other passwords."""
    methods = ", ".join(f"sha256_hash BY '{found.upper()}'" for found in hashes)
    return AUTHENTICATION.sub(methods, text, count=1)
