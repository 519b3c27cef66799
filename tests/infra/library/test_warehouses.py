"""Warehouses and services as resources."""

import functools

import pulumi
import pytest

from clickhouse_byoc import aws
from clickhouse_byoc.contract.names import API_VERSION
from tests.infra.library.programs import SMALL, deployment, run_program
from tests.shapes.shapes import shape

WAREHOUSE, SERVICE = (f"kubernetes:{API_VERSION}:{kind}" for kind in ("Warehouse", "Service"))
DOMAIN = {"endpoints": {"domain": "db.example.com", "tls_secret": "tls"}}


def declare(deployment):
    sales = aws.Warehouse("sales", aws.WarehouseArgs(deployment=deployment, volume_gib=30))
    writer = aws.Service("writer", aws.ServiceArgs(warehouse=sales, role="primary"))
    aws.Service("bi", aws.ServiceArgs(warehouse=sales, name="reader", role="secondary", replicas=1))
    pulumi.export("host", writer.host)


@functools.cache
def declared():
    return run_program(lambda: declare(aws.Deployment("byoc", {**SMALL, **DOMAIN})))


def test_they_are_the_objects_that_listing_them_gives():
    services = [
        {"name": "writer", "role": "primary"},
        {"name": "reader", "role": "secondary", "replicas": 1},
    ]
    args = {**SMALL, "warehouses": [{"name": "sales", "volume_gib": 30, "services": services}]}
    listed = run_program(lambda: aws.Deployment("byoc", args))
    for own, other in (
        ("sales", "warehouse-sales"),
        ("writer", "service-writer"),
        ("bi", "service-reader"),
    ):
        assert declared().named(own).inputs == listed.named(f"byoc.{other}").inputs
        assert declared().named(own).provider_name == "byoc.kubernetes"
        assert declared().named(own).ignore_changes == ("spec",)
    assert declared().outputs["host"] == "writer-private.db.example.com"


def test_they_are_deleted_before_the_controller_and_the_primary_last():
    sales, writer, reader = map(declared().named, ("sales", "writer", "bi"))
    assert any(urn.endswith("::byoc.platform-controller") for urn in sales.depends_on)
    assert sales.depends_on | {sales.urn} <= writer.depends_on
    assert writer.urn in reader.depends_on


def test_what_holds_data_is_protected_unless_the_deployment_is_not():
    assert [bool(declared().named(n).protect) for n in ("sales", "writer", "bi")] == [1, 1, 0]
    opts = pulumi.ResourceOptions(protect=False)
    seen = run_program(lambda: declare(aws.Deployment("byoc", SMALL, opts)))
    assert not any(each.protect for each in (*seen.all(WAREHOUSE), *seen.all(SERVICE)))


@pytest.mark.parametrize("example", ["gcp-least", "azure-trial"])
def test_a_warehouse_gets_the_buckets_that_the_deployment_has_for_it(example):
    document = shape(example).document | {"storage": {"warehouseBuckets": ["sales"]}}
    seen = run_program(lambda: declare(deployment(document)))
    own, outputs = seen.named("sales").inputs["spec"]["dataBucket"], seen.component_outputs["byoc"]
    assert own == outputs["warehouses"]["sales"]["dataBucket"] != outputs["buckets"]["data"]


def test_on_aws_only_a_new_warehouse_gets_its_own_identity():
    args = {**SMALL, **DOMAIN, "storage": {"warehouse_buckets": ["sales"]}}
    seen = run_program(lambda: declare(aws.Deployment("byoc", args)))
    assert seen.named("sales").inputs["spec"]["serviceAccount"] == "byoc-separate-sales"
    with pytest.raises(pulumi.RunError, match="warehouse_buckets: sales exists already"):
        run_program(lambda: declare(aws.Deployment("byoc", args)), state=declared().state)


CASES = {
    "size": ({}, {"memory_gib": 10}, "Service 'one'.*\n  memory_gib: 10 is not a multiple of 4"),
    "nodes": ({}, {"memory_gib": 64}, "Service 'one'.*\n  memory_gib: 64 does not fit"),
    "listed service": ({}, {"name": "reports"}, 'name: "reports" is used twice'),
    "listed warehouse": ({"name": "main"}, {}, "Warehouse 'sales'.*\n  name: \"main\" is used twi"),
    "no primary": ({}, {"role": "secondary"}, "warehouse sales has no primary. Declare"),
    "no key": ({"tde": True}, {}, r"Warehouse 'sales'.*\n  tde: true .*encryption\.tde"),
}


@pytest.mark.parametrize(("warehouse", "service", "message"), CASES.values(), ids=CASES)
def test_they_are_checked_against_the_deployment(warehouse, service, message):
    def program():
        sales = aws.Warehouse("sales", {"deployment": aws.Deployment("byoc", SMALL), **warehouse})
        aws.Service("one", {"warehouse": sales, "role": "primary", **service})

    with pytest.raises(aws.ArgumentError, match=message):
        run_program(program)
