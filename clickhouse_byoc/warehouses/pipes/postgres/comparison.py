"""SQL that compares a source table with its target, by counts and checksums of groups of rows."""

from clickhouse_byoc.contract.pipes.postgres import TableMapping
from clickhouse_byoc.warehouses.pipes.postgres.catalog import (
    INTERVAL,
    SourceColumn,
    SourceTable,
    pg_name,
    remote_rows,
)
from clickhouse_byoc.warehouses.pipes.postgres.tables import IS_DELETED, Objects, carried_columns
from clickhouse_byoc.warehouses.server.statements import identifier, literal

GROUPS = 65_536
"""With this many groups, a busy table has some that do not change during a comparison."""
UNCOMPARED_TYPES = ("tstzrange",)
"""The text of these types depends on the time zone of the session."""


def source_text(column: SourceColumn) -> str:
    """Returns a PostgreSQL expression for the value in the form that the conversions expect."""
    name = pg_name(column.name)
    if column.dimensions:
        return f"CASE WHEN array_ndims({name}) > 1 THEN '[]' ELSE to_json({name}::text[])::text END"
    if column.type in ("date", "timestamp", "timestamptz", "bool"):
        return f"to_json({name}) #>> '{{}}'"
    text = INTERVAL.format(name) if column.type == "interval" else f"format('%s', {name})"
    return f"CASE WHEN {name} IS NOT NULL THEN {text} END"


def groups_query(names: Objects, collection: str, mapping: TableMapping, table: SourceTable) -> str:
    """The query returns one row: the counts of both sides, and the groups that differ."""
    carried = [c for c in carried_columns(mapping, table) if c[0].type not in UNCOMPARED_TYPES]
    texts = ", ".join(f"{source_text(column)} AS c{n}" for n, (column, _) in enumerate(carried))
    source = remote_rows(collection, f"SELECT {texts} FROM {pg_name(table.schema, table.name)}")  # noqa: S608
    theirs, ours = {}, {}
    for n, (column, conversion) in enumerate(carried):
        value = conversion.read.format(f"toNullable(c{n})")
        if not column.nullable:
            value = f"ifNull({value}, defaultValueOfTypeName({literal(conversion.type)}))"
        theirs[column.name], ours[column.name] = value, identifier(column.name)

    def hashed(values: dict[str, str]) -> str:
        def digest(columns: tuple[str, ...]) -> str:
            return f"sipHash64(toString(tuple({', '.join(values[each] for each in columns)})))"

        key = tuple(each for each in table.primary_key if each in values) or tuple(values)
        return f"{digest(key)} % {GROUPS} AS _byoc_group, {digest(tuple(values))} AS _byoc_hash"

    return f"""
SELECT sum(theirs) AS source_rows, sum(ours) AS rows,
    groupArrayIf(_byoc_group, theirs != ours OR their_sum != our_sum) AS groups
FROM (
    SELECT _byoc_group, countIf(_byoc_side = 0) AS theirs, countIf(_byoc_side = 1) AS ours,
        sumIf(_byoc_hash, _byoc_side = 0) AS their_sum, sumIf(_byoc_hash, _byoc_side = 1) AS our_sum
    FROM (
        SELECT 0 AS _byoc_side, {hashed(theirs)} FROM {source} UNION ALL
        SELECT 1, {hashed(ours)} FROM {names.full(mapping.target)} FINAL WHERE NOT {IS_DELETED})
    GROUP BY _byoc_group)
SETTINGS output_format_json_quote_64bit_integers = 0
"""  # noqa: S608 - the names are quoted
