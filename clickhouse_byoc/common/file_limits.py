"""Size limits for files given to a command. They are well above real use, so that an unexpected
file fails with a clear message instead of taking minutes."""

MIB = 1024 * 1024

MAX_FILE_BYTES = 64 * MIB
"""This limits JSON and recorded load. The state of 10,000 resources is about half this size."""
MAX_JSON_ENTRIES = 4_000_000
MAX_JSON_DEPTH = 100
"""Nesting of lists and mappings; an exported state has about 20 levels."""

MAX_YAML_BYTES = MIB // 2
"""A stack file with a hundred warehouses has 50 KiB."""
MAX_YAML_ENTRIES = 50_000
"""Entries in a document after its aliases are expanded."""
MAX_YAML_DEPTH = 40

MAX_ROWS = 1_000_000
"""Rows of recorded load: one every 30 seconds for a year."""
MAX_DAYS = 366
