"""A fault that the status can name must have a case that runs its remedy on the engine."""

import importlib
import pkgutil
import re

from clickhouse_byoc.scaling.replicas import StartRepair
from clickhouse_byoc.warehouses import server
from clickhouse_byoc.warehouses.server import faults
from clickhouse_byoc.warehouses.server.faults import Fault
from clickhouse_byoc.warehouses.server.schema_differences import Difference
from tests.clickhouse.silent_faults import ALL_CASES

COVERED = {each for case in ALL_CASES.values() for each in case.covers}
TESTED_OTHERWISE = {
    *("describe_fault", "describe_volume_table"),
    *("describe_error", "describe_failure", "describe_rule", "describe_user"),
}
"""The first is tested by its kinds, and the second on a warehouse with a bucket. The others are not
about tables."""


def test_each_kind_of_fault_has_a_case() -> None:
    assert {*Fault, *Difference, *StartRepair} - COVERED == set()


def test_each_description_of_a_fault_has_a_case() -> None:
    modules = pkgutil.iter_modules(server.__path__, f"{server.__name__}.")
    names = {name for each in modules for name in vars(importlib.import_module(each.name))}
    described = {name for name in names if name.startswith("describe_")} - TESTED_OTHERWISE
    assert described - {getattr(each, "__name__", "") for each in COVERED} == set()


def test_each_kind_that_the_queries_select_is_declared() -> None:
    selected = re.findall(r"UNION ALL\s+SELECT '(\w+)'", faults.FAULTS)
    assert selected and set(selected) <= set(Fault)
