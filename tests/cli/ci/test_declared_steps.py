"""The review of a pull request starts from the live spec of a warehouse or a service."""

from types import SimpleNamespace

from pulumi_policy.proxy import UNKNOWN_STRING_VALUE, unknown_checking_proxy

from clickhouse_byoc.contract.declared.record import DECLARED, record_text
from clickhouse_byoc.costs.prices import read_prices
from clickhouse_byoc.infra.state_layers import OWN_OBJECTS, resource_of
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.plans.declared_steps import (
    complete_steps,
    price_changes,
    with_live_spec,
)
from clickhouse_byoc.operations.plans.steps import Step
from clickhouse_byoc.operations.plans.value_changes import value_changes
from clickhouse_byoc.policies.declared import as_declared
from tests.cli.ci.dangers import found
from tests.contract.declared_objects import PRIMARY, created

BEFORE = PRIMARY | {"replicas": 2, "memoryGib": 16, "allowedCidrs": ["10.1.0.0/16"]}
OBJECTS = [created("Warehouse", {}, "main"), created("Service", BEFORE, "primary", replicas=5)]


def planned(live, declared):
    """Returns the step as the engine reports it: only the annotation differs."""
    name = live["metadata"]["name"]
    metadata = {"name": name, "annotations": {DECLARED: record_text(declared)}}
    resource = resource_of(f"urn:pulumi:s::p::{OWN_OBJECTS}v1alpha1:{live['kind']}::{name}")
    return Step(
        resource=resource, change=Change.UPDATE, old=live, new=live | {"metadata": metadata}
    )


def test_a_smaller_service_and_a_wider_allow_list_are_dangers_with_a_price():
    edit = {"replicas": 3, "memoryGib": 8, "allowedCidrs": ["10.0.0.0/8"]}
    step = with_live_spec(planned(OBJECTS[1], BEFORE | edit), OBJECTS)
    assert ("spec.replicas", "5", "3") in [(e.path, e.old, e.new) for e in value_changes(step)]
    assert [message for _, message in found(step)] == [
        "the service is open from `10.0.0.0/8`",
        "gets smaller: the GiB of a replica falls from 16 to 8",
        "gets smaller: the most GiB of a replica falls from 16 to 8",
        "is scaled down from 5 to 3 replicas without interruption",
    ]
    prices = read_prices()
    [price] = price_changes([step], OBJECTS, prices.rates("aws", "us-east-1"), prices.fee)
    assert price.message.startswith("changes the monthly price by -")


def test_no_allow_list_and_a_shorter_retention_are_dangers():
    opened = {key: value for key, value in BEFORE.items() if key != "allowedCidrs"}
    steps = (planned(OBJECTS[0], {"backup.keepDays": 1}), planned(OBJECTS[1], opened))
    retention, network = (text for _, text in found(*(with_live_spec(s, OBJECTS) for s in steps)))
    assert "kept for 24 hours instead of 168" in retention
    assert "no longer has an allow-list" in network


def test_policies_see_the_declared_values():
    step = planned(OBJECTS[0], {"dataRetention": "delete"})
    assert as_declared(step.type, step.new)["spec"]["dataRetention"] == "delete"


def test_a_pipe_with_an_unknown_output_stops_no_policy():
    metadata = {"annotations": {DECLARED: UNKNOWN_STRING_VALUE}}
    props = unknown_checking_proxy({"metadata": metadata, "spec": {"service": "primary"}})
    assert as_declared(f"{OWN_OBJECTS}v1alpha1:Pipe", props)["spec"]["service"] == "primary"


def test_the_review_only_gets_objects_because_its_role_may_not_list():
    def find(kind, name, _):
        same = (e for e in OBJECTS if (e["kind"], e["metadata"]["name"]) == (kind.name, name))
        return next(same, None)

    fake_deployment = SimpleNamespace(cluster=lambda: SimpleNamespace(find=find))
    [step], _ = complete_steps(fake_deployment, (planned(OBJECTS[1], BEFORE | {"replicas": 3}),))
    assert (step.old["spec"]["replicas"], step.new["spec"]["replicas"]) == (5, 3)
