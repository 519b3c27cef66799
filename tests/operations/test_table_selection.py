import pytest

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.backups.table_restores import Selection


@pytest.mark.parametrize(
    ("selection", "names"),
    [
        (Selection(table="t"), ("default", "t", "default", "t")),
        (Selection(table="d.t", new_name="u"), ("d", "t", "d", "u")),
        (Selection(table='`d.1`."é"', new_name="e. my-t"), ("d.1", "é", "e", "my-t")),
        (Selection(database="d", new_name="e"), ("d", "", "e", "")),
    ],
)
def test_names_are_read_as_people_type_them(selection, names):
    found = selection.request("b")
    assert (found.database, found.table, found.new_database, found.new_table) == names


@pytest.mark.parametrize(
    "selection",
    [
        Selection(),
        Selection(table="t", database="d"),
        *(Selection(table=each) for each in ("", "a.b.c", "d.", "`d.t", "system.users", "a\nb")),
        Selection(table="t", new_name="_byoc_restore_1"),
        Selection(database="d", new_name="d.t"),
    ],
)
def test_what_names_nothing_of_the_user_is_refused(selection):
    with pytest.raises(InvalidRequestError):
        selection.request("b")
