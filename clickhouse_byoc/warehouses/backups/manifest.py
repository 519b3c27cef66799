"""The manifest of a backup: which files it lists, and where their bytes are stored."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from urllib.parse import unquote

from clickhouse_byoc.warehouses.backups.table_statistics import matches

DEFINITIONS = rb"metadata/[^/<]+/[^/<]+\.sql"
MUTATIONS = rb"data/[^/<]+/[^/<]+/mutations/[^/<]+"
ENTRY = rb"<base_backup>(?P<base>[^<]*)<|<file><name>(?P<name>%s)</name>(?s:(?P<fields>.*?))</file>"
FIELD = re.compile(r"<(\w+)>([^<]*)</")
ON_DISK = re.compile(r"Disk\('[^']*', '([^']*)'\)")


class ManifestError(ValueError):
    """The backup does not say where one of its files is."""


@dataclass(frozen=True, kw_only=True)
class StoredFile:
    """A file's beginning, or all of it, may be stored in the base backup."""

    name: str
    checksum: str
    base_checksum: str
    """Checksum of the prefix stored in the base backup; empty if the base has none of the file."""
    stored_as: str
    """Name of the rest in this backup; empty if the base has all of the file."""


@dataclass(frozen=True, kw_only=True)
class Manifest:
    path: str
    base: str
    """The base backup as BACKUP named it; empty for a full backup."""
    files: tuple[StoredFile, ...]

    @property
    def base_path(self) -> str:
        found = ON_DISK.fullmatch(self.base)
        if found is None:
            raise ManifestError(f"the base of backup {self.path} is not in the same folder")
        return found[1].strip("/")


def read_manifest(path: str, chunks: Iterable[bytes], names: bytes) -> Manifest:
    """Keeps only the files whose names match the pattern `names`."""
    base, files = "", []
    for found in matches(re.compile(ENTRY % names), chunks):
        if found["base"] is not None:
            base = found["base"].decode()
        else:
            files.append(stored_file(found["name"].decode(), found["fields"].decode()))
    return Manifest(path=path, base=base, files=tuple(files))


def stored_file(name: str, text: str) -> StoredFile:
    fields: dict[str, str] = dict(FIELD.findall(text))
    checksum, in_base = fields.get("checksum", ""), fields.get("use_base") == "true"
    whole = in_base and fields.get("base_size", fields["size"]) == fields["size"]
    return StoredFile(
        name=name,
        checksum=checksum,
        base_checksum=fields.get("base_checksum", checksum) if in_base else "",
        stored_as="" if whole else fields.get("data_file", name),
    )


def table_of(name: str) -> tuple[str, str]:
    _, database, table, *_ = name.removesuffix(".sql").split("/")
    return unquote(database), unquote(table)


def locate_files(chain: Sequence[Manifest]) -> dict[str, list[str]]:
    """Returns the objects that make up each file of the first backup, in order. Each further
    manifest is the base of the one before."""
    in_base: dict[str, list[str]] = {}
    located: dict[str, list[str]] = {}
    for manifest in reversed(chain):
        located = {file.name: pieces(file, manifest, in_base) for file in manifest.files}
        in_base = {file.checksum: located[file.name] for file in manifest.files}
    return located


def pieces(file: StoredFile, manifest: Manifest, in_base: dict[str, list[str]]) -> list[str]:
    if file.base_checksum and file.base_checksum not in in_base:
        raise ManifestError(f"the base of backup {manifest.path} lacks {file.name}")
    own = [f"{manifest.path}/{file.stored_as}"] if file.stored_as else []
    return [*in_base.get(file.base_checksum, ()), *own]
