"""What a user's program imports."""

import ast
import dataclasses
import inspect
import subprocess
import sys
from collections import defaultdict
from itertools import zip_longest
from pathlib import Path
from typing import get_args, get_type_hints, is_typeddict

import pulumi
import pytest

from clickhouse_byoc import aws, azure, gcp, kubernetes
from tests.infra.library.programs import SMALL
from tests.package.argument_types import sources

UNCHANGED = """
import gc, logging, os, sys, threading, warnings
import pulumi, pulumi.runtime, pulumi_aws, pulumi_azure, pulumi_gcp, pulumi_kubernetes

def snapshot():
    found = {
        "path": [*sys.path], "finders": [*sys.meta_path], "environment": dict(os.environ),
        "collector": (gc.isenabled(), gc.get_threshold(), gc.get_freeze_count()),
        "threads": threading.active_count(), "logging": [*logging.root.handlers],
    }
    for name, module in [*sys.modules.items()]:
        if name.partition(".")[0] == "pulumi":
            for key, value in vars(module).items():
                found[name, key] = id(value)
                if isinstance(value, type):
                    found |= {(name, key, k): id(v) for k, v in vars(value).items() if callable(v)}
    return found

before = snapshot()
import clickhouse_byoc.aws, clickhouse_byoc.azure, clickhouse_byoc.gcp
after = snapshot()
print([key for key in before if before[key] != after[key]])
print([name for name in sys.modules if name.endswith("preview_speed")])
"""
UNIT_TEST = f"""
import asyncio
import pulumi

class Mocks(pulumi.runtime.Mocks):
    def new_resource(self, args):
        cluster = {{"identities": [{{"oidcs": [{{"issuer": "https://issuer"}}]}}],
                   "endpoint": "https://api", "certificateAuthority": {{"data": "ca"}}}}
        return args.name, args.inputs | (cluster if args.typ.endswith(":Cluster") else {{}})

    def call(self, args):
        return {{}}

asyncio.set_event_loop(asyncio.new_event_loop())
pulumi.runtime.set_mocks(Mocks(), preview=False)
from clickhouse_byoc.aws import Deployment

@pulumi.runtime.test
def check():
    return Deployment("byoc", {SMALL}).cluster_name.apply(print)

check()
"""


def output_of(program):
    return subprocess.check_output([sys.executable, "-c", program], text=True).split()


def test_importing_it_patches_nothing():
    assert output_of(UNCHANGED) == ["[]", "[]"]


def test_a_user_can_test_a_program_with_the_mocks_of_pulumi():
    assert output_of(UNIT_TEST) == ["clickhouse-cloud-acme"]


def test_the_types_of_arguments_follow_the_configuration():
    outdated = [file.name for file, source in sources().items() if file.read_text() != source]
    assert not outdated, "run `python -m tests.package.reference_pages`"


def needed_types(module):
    """Returns the product's types in the arguments of all exports, at any depth."""
    exported = (getattr(module, name) for name in module.__all__)
    waiting = list(filter(callable, exported))
    found = set(waiting)
    while waiting:
        each = waiting.pop()
        if (is_record(each) or inspect.isfunction(each)) and each is not aws.Cloud:
            hints = get_type_hints(each, localns={"pulumi": pulumi, **vars(pulumi.output)})
            new = {kind for hint in hints.values() for kind in own_types(hint)} - found
            found |= new
            waiting += new
    return {each for each in found if inspect.isclass(each)}


def is_record(kind):
    return dataclasses.is_dataclass(kind) or is_typeddict(kind)


def own_types(hint):
    if inspect.isclass(hint) and hint.__module__.startswith("clickhouse_byoc"):
        yield hint
    for inner in get_args(hint):
        yield from own_types(inner)


@pytest.mark.parametrize("module", [aws, azure, gcp, kubernetes])
def test_every_type_that_an_argument_needs_is_exported(module):
    places = (module, module.inputs)
    exported = [getattr(place, name) for place in places for name in place.__all__]
    bases = {base for each in exported for base in getattr(each, "__mro__", ())}
    assert {each.__name__ for each in needed_types(module) - bases} == set()


def undescribed_fields(file, names):
    """An editor shows the string that follows a field in the source."""
    for node in ast.parse(file.read_text()).body:
        if isinstance(node, ast.ClassDef) and (names is None or node.name in names):
            for field, after in zip_longest(node.body, node.body[1:]):
                if isinstance(field, ast.AnnAssign) and not isinstance(after, ast.Expr):
                    yield f"{node.name}.{field.target.id}"


def test_editors_show_a_description_of_every_argument():
    records = {
        base
        for module in (aws, azure, gcp, kubernetes)
        for each in needed_types(module) - {aws.Cloud}  # only functions create one
        for base in filter(is_record, each.__mro__)
    }
    classes = defaultdict(set)
    for each in records:
        classes[Path(inspect.getfile(each)).resolve()].add(each.__name__)
    # A TypedDict does not know its bases, so the generated files are read whole.
    files = classes | {file.resolve(): None for file in sources()}
    missing = {file: list(undescribed_fields(file, names)) for file, names in files.items()}
    missing = {f"{file.parent.name}/{file.name}": each for file, each in missing.items() if each}
    assert missing == {}
