"""A load writes files that have been checked, and can be repeated: see decision 0183.

Each attempt has the same token and forms the same blocks, so a table drops those that it has.
"""

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.warehouses.pipes.failures import BAD_RECORD
from clickhouse_byoc.warehouses.pipes.fields import IS_BAD, PROBLEM, Layout
from clickhouse_byoc.warehouses.pipes.files import ETAG, File, is_among
from clickhouse_byoc.warehouses.pipes.formats import ALLOW_MISSING, Settings
from clickhouse_byoc.warehouses.pipes.tables import Names, function_name
from clickhouse_byoc.warehouses.server.statements import identifier, literal

MAX_STAGE_BYTES = 1 << 30
BLOCK_BYTES, BLOCK_ROWS = 128 << 20, 1 << 20
BATCH_FILES, MAX_BATCH_FILES = 100, 250
"""The files of a batch have to fit into one transaction of Keeper."""
NO_LIMIT = 1 << 32
STAGE, TRIAL = "_pipe_stage", "_pipe_trial"
CHANGED = "the file has changed since its check"
EXACT_BLOCKS = "use_strict_insert_block_limits"
READING: Settings = {
    "use_hive_partitioning": 0,
    "s3_retry_attempts": 5,
    # One request keeps its version of a file that is overwritten meanwhile.
    "max_download_threads": 1,
    # No row may be skipped unread.
    "optimize_count_from_files": 0,
    "optimize_move_to_prewhere": 0,
    "use_query_condition_cache": 0,
    "input_format_parquet_filter_push_down": 0,
    "max_query_size": 1 << 26,
    "max_ast_elements": 10**7,
    "max_expanded_ast_elements": 10**8,
}
WRITING: Settings = {
    "deduplicate_insert": "enable",
    "deduplicate_insert_select": "enable_even_for_bad_queries",
    "deduplicate_blocks_in_dependent_materialized_views": 1,
    "max_insert_threads": 1,
    # Bytes depend on the types of the columns, which may change between two attempts.
    "min_insert_block_size_bytes": 0,
    # The hash of a view's block has the number of its pieces, so a view must compute one piece.
    "min_insert_block_size_rows_for_materialized_views": NO_LIMIT,
    "min_insert_block_size_bytes_for_materialized_views": NO_LIMIT,
    "max_block_size": 1 << 23,
    "max_joined_block_size_rows": 0,
    "max_joined_block_size_bytes": 0,
    "join_algorithm": "direct,hash",
    "group_by_two_level_threshold": 0,
    "group_by_two_level_threshold_bytes": 0,
    "max_partitions_per_insert_block": 1000,
}
ONE_BLOCK: Settings = {
    "min_insert_block_size_rows": NO_LIMIT,
    "max_threads": 1,
    "max_bytes_before_external_sort": 0,
    "max_bytes_ratio_before_external_sort": 0,
}
NO_SQUASHING: Settings = {"min_insert_block_size_rows": 0, "min_insert_block_size_bytes": 0}


@dataclass(frozen=True, kw_only=True)
class Load:
    """Keeper has this record from before the first attempt until one has succeeded."""

    token: str
    files: Sequence[File]
    blocks: Settings
    """The settings that divide one file into blocks; empty if the rows go through the stage."""
    notes: Mapping[str, str]
    format_options: Mapping[str, str]
    """The files were checked with these notes and options."""
    hash_folders: Sequence[str]
    """The folders in Keeper in which the tables keep the hashes of their recent blocks."""

    def marker_in(self, folder: str) -> str:
        return f"{folder}/pipe-{self.token}"

    def pack(self) -> bytes:
        return json.dumps(asdict(self), ensure_ascii=False).encode()

    @classmethod
    def unpack(cls, node: bytes) -> Load:
        facts = json.loads(node)
        return cls(**facts | {"files": [File(**each) for each in facts["files"]]})

    @property
    def settings(self) -> Settings:
        return {**WRITING, **(self.blocks or ONE_BLOCK), "insert_deduplication_token": self.token}

    def as_checked(self, pipe: Pipe) -> Pipe:
        status = replace(pipe.status, notes=self.notes)
        return replace(pipe, status=status, format_options=tuple(self.format_options.items()))


def streamed_blocks(rows: int, size: int, *, can_cut: bool) -> Settings:
    """Returns settings that form the same blocks of one file on any server. `size` is the bytes of
    its rows in memory. Servers before 26.4 cannot cut a block, so their parser must not vary."""
    each = max(1, min(BLOCK_ROWS, BLOCK_BYTES * rows // max(size, 1)))
    parser = {
        "input_format_parallel_parsing": 0,
        "input_format_parquet_prefer_block_bytes": NO_LIMIT,
        "input_format_parquet_max_block_size": max(1, each // 16),
        "max_block_size": max(1, each // 16),
    }
    return {
        "min_insert_block_size_rows": each,
        "max_insert_block_size": each,
        "parallelize_output_from_storages": 0,
        "input_format_parquet_preserve_order": 1,
        **({EXACT_BLOCKS: 1, "input_format_max_block_size_bytes": 1 << 24} if can_cut else parser),
    }


def take_batch(waiting: Sequence[File], max_files: int, max_bytes: float) -> list[File]:
    """Returns the first file, and those that fit beside it and have the same fields in their
    paths."""
    batch, size = [waiting[0]], waiting[0].size
    for each in waiting[1:]:
        fits = len(batch) < max_files and size + each.size <= max_bytes
        if fits and each.folders == batch[0].folders:
            batch.append(each)
            size += each.size
    return batch


def format_of(layout: Layout) -> dict[str, str | int]:
    """Returns the settings for `rows_query`. The Parquet reader would take `_path` for a column
    that the file lacks, so only the check of the file's schema requires columns."""
    return {**layout.settings, ALLOW_MISSING["Parquet"]: 1}


def rows_query(layout: Layout, digest: str, files: Sequence[File]) -> str:
    """Selects the rows of the files. It fails at a bad record, and at another version of a file.
    Without the CAST, 26.3 would also test the empty value of a LowCardinality dictionary."""
    pipe, etags = layout.pipe, ", ".join(literal(each.etag) for each in files) or "''"
    read = "".join(f"{identifier(each.name)}, " for each in layout.read)
    named = f"concat('{BAD_RECORD} ', hex(source._path), ' ', hex(left({PROBLEM}, 400)))"
    return f"""
WITH {layout.aliases} SELECT {", ".join(layout.values)} FROM (
    SELECT * EXCEPT _pipe_key, _pipe_key AS _path FROM (
        SELECT {read}replaceRegexpOne(_path, '^[^/]*/', '') AS _pipe_key,
            _file, _size, _time, {ETAG} AS _pipe_etag
        FROM {function_name(pipe)}({identifier(Names(pipe).collection(digest))},
            format = {literal(layout.format)}, structure = {literal(layout.structure)})
        WHERE {is_among(files) if files else "0"})) AS source
WHERE NOT throwIf(CAST(source._pipe_etag NOT IN ({etags}), 'UInt8'), '{CHANGED}')
    AND if({IS_BAD}, toUInt8(if({PROBLEM} = '', '1', {named})), 1)
"""  # noqa: S608 - the names are quoted


def create_stage(layout: Layout, digest: str, files: Sequence[File]) -> str:
    rows = rows_query(layout, digest, files)
    return f"CREATE OR REPLACE TEMPORARY TABLE {STAGE} ENGINE = Memory AS {rows}"


def create_trial(pipe: Pipe) -> str:
    """The table has the constraints and the computed columns of the destination."""
    return f"CREATE TEMPORARY TABLE {TRIAL} AS {Names(pipe).destination} ENGINE = Null"


def try_stage(layout: Layout) -> str:
    return insert_statement(layout, TRIAL, f"SELECT * FROM {STAGE}")  # noqa: S608 - a constant


def insert_statement(layout: Layout, table: str, rows: str = "") -> str:
    """Without a query for the rows, they come from the stage. Its pieces vary with the threads that
    have filled it, and a block's hash has their number, so a sort joins them."""
    rows = rows or f"SELECT * FROM {STAGE} ORDER BY rowNumberInAllBlocks()"  # noqa: S608 - a constant
    columns = ", ".join(identifier(each.column.name) for each in layout.fields)
    return f"INSERT INTO {table} ({columns}) {rows}"
