"""The review of a pull request starts from the live spec of a warehouse or a service."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from pulumi_policy.proxy import UNKNOWN_STRING_VALUE, unknown_checking_proxy

from clickhouse_byoc.contract.declared.record import DECLARED, record_text
from clickhouse_byoc.costs.prices import read_prices
from clickhouse_byoc.infra.state_layers import OWN_OBJECTS, resource_of
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.plans.declared_steps import (
    complete_steps,
    read_live,
    with_live_spec,
)
from clickhouse_byoc.operations.plans.price_changes import price_changes
from clickhouse_byoc.operations.plans.saved_plan import StaleError, check_fresh
from clickhouse_byoc.operations.plans.steps import Step
from clickhouse_byoc.operations.plans.value_changes import value_changes
from clickhouse_byoc.policies.declared import as_declared
from tests.cli.ci.dangers import found
from tests.cli.ci.reviews import FACTS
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
        "gets smaller: a replica's memory in GiB falls from 16 to 8",
        "gets smaller: its maximum in GiB falls from 16 to 8",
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


def fake_deployment(*objects):
    """Its cluster can only get objects, because the role for plans may not list."""

    def find(kind, name, _):
        same = (e for e in objects if (e["kind"], e["metadata"]["name"]) == (kind.name, name))
        return next(same, None)

    return SimpleNamespace(cluster=lambda as_engine: SimpleNamespace(find=find))


def test_the_review_starts_from_the_live_value():
    steps = (planned(OBJECTS[1], BEFORE | {"replicas": 3}),)
    [step] = complete_steps(fake_deployment(*OBJECTS), steps).steps
    assert (step.old["spec"]["replicas"], step.new["spec"]["replicas"]) == (5, 3)


def test_a_plan_is_out_of_date_once_a_value_that_it_overwrites_has_changed():
    steps = (planned(OBJECTS[1], BEFORE | {"replicas": 3}),)
    made = replace(FACTS, live=complete_steps(fake_deployment(*OBJECTS), steps).live)

    def facts_with(**spec):
        now = fake_deployment(created("Service", BEFORE, "primary", **spec))
        return replace(FACTS, live=read_live(now, made.live))

    check_fresh(made, facts_with(replicas=5, desired="Stopped"))
    with pytest.raises(StaleError, match="replicas of service primary has changed since"):
        check_fresh(made, facts_with(replicas=9))


def test_an_adopted_service_is_not_new_and_names_what_is_not_applied():
    live = OBJECTS[1] | {"metadata": {"name": "primary"}}
    update = planned(live, BEFORE | {"replicas": 5, "allowedCidrs": ["10.1.2.0/24"]})
    imported = replace(update, change=Change.CREATE, old={})
    completed = complete_steps(fake_deployment(live), (imported, update))
    assert [step.change for step in completed.steps] == [Change.UPDATE]
    assert found(*completed.steps) == []
    [danger] = completed.dangers
    assert danger.message.startswith("keeps its live values of `allowedCidrs` until")


def test_a_new_service_and_a_deleted_one_have_a_price():
    prices, step = read_prices(), planned(OBJECTS[1], BEFORE)
    rates = prices.rates("aws", "us-east-1"), prices.fee
    [more] = price_changes([replace(step, change=Change.CREATE, old={})], OBJECTS[:1], *rates)
    [less] = price_changes([replace(step, change=Change.DELETE, new={})], OBJECTS, *rates)
    assert more.message.startswith("changes the monthly price by +")
    assert less.message == more.message.replace("+", "-")


READER = {"access": "read-only", "databases": ["shop", "hr"]}


@pytest.mark.parametrize(
    ("edit", "words"),
    [
        ({"users.ada": READER | {"databases": ["shop"]}}, None),
        ({"users.ada": READER | {"access": "schema"}}, "`ada` gets the level schema on `shop`"),
        ({"users.ada": READER | {"databases": ["pay"]}}, "read-only on `pay`"),
        ({"users.ada": {"access": "read-only"}}, "read-only on all databases"),
        ({"users.ada": READER, "users.bob": {"access": "admin"}}, "`bob` gets the level admin"),
        ({}, "`ada` is dropped"),
        ({"users.ada": READER, "backup.periodHours": 48}, "every 48 hours instead of every"),
    ],
)
def test_more_access_a_dropped_user_and_rarer_backups_are_dangers(edit, words):
    live = created("Warehouse", {"users.ada": READER}, "main")
    messages = [text for _, text in found(with_live_spec(planned(live, edit), [live]))]
    assert [words in each for each in messages] == [True] * bool(words)


def test_inserts_without_a_quorum_are_a_danger():
    step = with_live_spec(planned(OBJECTS[1], BEFORE | {"zoneSafeInserts": False}), OBJECTS)
    [(_, message)] = found(step)
    assert "no longer wait for a second replica" in message
