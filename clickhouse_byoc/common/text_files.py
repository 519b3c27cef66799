"""Read text files given to a command, in whatever encoding the editor or shell wrote them."""

import codecs
import json
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.file_limits import MAX_FILE_BYTES, MAX_JSON_DEPTH, MAX_JSON_ENTRIES, MIB

BYTE_ORDER_MARKS = (
    (codecs.BOM_UTF8, "utf-8"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
)


class FileError(Exception):
    """The message describes the problem, without the file name and the final full stop."""


def read_text(path: Path, *, most_bytes: int = MAX_FILE_BYTES) -> str:
    """Decodes UTF-8, or the encoding given by the byte order mark."""
    try:
        with path.open("rb") as file:
            content = file.read(most_bytes + 1)
    except (OSError, ValueError) as error:  # ValueError: a null byte in the name
        raise FileError(getattr(error, "strerror", None) or str(error)) from error
    if len(content) > most_bytes:
        raise FileError(
            f"the file is larger than {format_size(most_bytes)}, the limit for such a file"
        )
    return decode_text(content)


def decode_text(content: bytes) -> str:
    mark, encoding = next(
        (row for row in BYTE_ORDER_MARKS if content.startswith(row[0])), (b"", "utf-8")
    )
    try:
        text = content[len(mark) :].decode(encoding)
    except UnicodeDecodeError as error:
        if mark and encoding != "utf-8":
            raise FileError("the file is damaged UTF-16; save it as UTF-8") from error
        line = content.count(b"\n", 0, len(mark) + error.start) + 1
        raise FileError(f"line {line} is not UTF-8; save the file as UTF-8") from error
    if "\0" in text:  # UTF-16 without a byte order mark, UTF-32, or not text at all
        line = text.count("\n", 0, text.index("\0")) + 1
        raise FileError(f"line {line} has a zero byte; save the file as UTF-8")
    return text


def read_json(path: Path, *, most_bytes: int = MAX_FILE_BYTES) -> Any:
    return parse_json(read_text(path, most_bytes=most_bytes))


def parse_json(text: str, *, most_entries: int = MAX_JSON_ENTRIES) -> Any:
    if not text.strip():
        raise FileError("the file is empty")
    if sum(map(text.count, ",[{")) > most_entries:
        raise FileError(f"the file has more than {most_entries:,} entries, the limit for JSON")
    try:
        document = json.loads(text)
    except json.JSONDecodeError as error:
        raise FileError(
            f"line {error.lineno} is not valid JSON: {describe_json_error(error)}"
        ) from error
    except RecursionError as error:
        raise FileError(TOO_DEEP) from error
    except ValueError as error:  # a number with thousands of digits
        raise FileError("a number has thousands of digits") from error
    check_depth(document)
    if "\\ud" in text or "\\uD" in text:
        check_characters(document)
    return document


def describe_json_error(error: json.JSONDecodeError) -> str:
    if error.msg.startswith("Unterminated string"):
        return "a quotation mark is not closed"
    return (error.msg[:1].lower() + error.msg[1:]).removesuffix(" at")


TOO_DEEP = f"lists and mappings are nested more than {MAX_JSON_DEPTH} levels deep"


def check_depth(document: Any) -> None:
    level = [document]
    for _ in range(MAX_JSON_DEPTH + 1):
        level = [
            item for parent in level for item in items(parent) if isinstance(item, dict | list)
        ]
        if not level:
            return
    raise FileError(TOO_DEEP)


def items(value: Any) -> Iterable[Any]:
    if isinstance(value, dict):
        return value.values()
    return value if isinstance(value, list) else ()


def check_characters(document: Any) -> None:
    """JSON can contain unpaired surrogates, which terminals and files cannot encode."""
    try:
        json.dumps(document, ensure_ascii=False).encode()
    except UnicodeEncodeError as error:
        raise FileError(
            "a string contains half of a surrogate pair (\\ud800 to \\udfff)"
        ) from error


def format_size(count: int) -> str:
    return f"{count // MIB} MiB" if count >= MIB else f"{count // 1024} KiB"
