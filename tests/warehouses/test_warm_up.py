"""What a new replica reads into its cache."""

from dataclasses import replace

from clickhouse_byoc.warehouses.server.warm_up import (
    Partition,
    Shape,
    choose_columns,
    columns_by_table,
    warm_up_statement,
)

NEW = Partition(
    database="shop",
    table="t",
    id="2",
    rows=1000,
    compact_bytes=0,
    column_bytes={"a": 400, "b": 400, "key": 400},
)
OLD = replace(NEW, id="1")


def shape(column: str, rows: int, *partitions: Partition) -> Shape:
    names = [each.logged_name for each in partitions]
    return Shape(columns=[f"shop.t.{column}"], partitions=names, rows=rows)


def test_the_columns_that_were_scanned_most_often_fill_the_cache() -> None:
    shapes = [shape("key", 50, NEW), shape("a", 9000, NEW), shape("b", 4000, NEW, OLD)]
    assert choose_columns(shapes, [NEW, OLD], 1000) == {"shop.t.2": ["a"], "shop.t.1": ["b"]}


def test_a_column_that_does_not_fit_leaves_room_for_the_next() -> None:
    huge = replace(NEW, column_bytes={"a": 10**12, "b": 400})
    shapes = [shape("a", 9000, huge), shape("b", 10, huge)]
    assert choose_columns(shapes, [huge], 1000) == {"shop.t.2": ["b"]}


def test_compact_parts_count_once_for_all_columns() -> None:
    compact = replace(NEW, compact_bytes=700, column_bytes={"a": 0, "b": 0})
    shapes = [shape("a", 20, compact), shape("b", 10, compact)]
    assert choose_columns(shapes, [compact], 1000) == {"shop.t.2": ["a", "b"]}
    assert choose_columns(shapes, [compact], 800) == {}


def test_names_are_read_as_the_log_quotes_them() -> None:
    logged = ["default.`o.d`.`x y.null`", "`a\\`b`.t.n", "_table_function.numbers"]
    assert columns_by_table([Shape(columns=logged, partitions=[], rows=1)]) == {
        ("default", "o.d"): {"x y", "x y.null"},
        ("a`b", "t"): {"n"},
    }


def test_what_was_dropped_since_is_not_read() -> None:
    assert warm_up_statement([shape("gone", 10, NEW), shape("a", 10, OLD)], [NEW], 1000) == ""
