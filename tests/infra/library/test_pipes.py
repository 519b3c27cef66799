"""Pipes as resources."""

import functools
from typing import Any

import pulumi
import pytest

from clickhouse_byoc import aws, gcp
from clickhouse_byoc.contract.declared.record import recorded_values
from clickhouse_byoc.contract.names import API_VERSION
from clickhouse_byoc.contract.pipes.objects import pipe_from
from tests.infra.library.programs import SMALL, run_program

PIPE = f"kubernetes:{API_VERSION}:Pipe"
LISTED = {"destinations": [{"name": "kafka", "cidrs": ["10.20.8.0/24"], "ports": [9096]}]}
KAFKA = {"brokers": ["10.20.8.1:9096"], "topics": ["orders"], "authentication": "SCRAM-SHA-512"}
ARGS: dict[str, Any] = {
    "source": {"kafka": KAFKA},
    "credentials": {"username": "loader", "password": "hunter2"},
    "destination": {
        "table": "orders",
        "columns": [{"name": "order_id", "type": "UInt64"}],
        "table_definition": {"sorting_key": ["order_id"]},
    },
    "settings": {"streaming_max_insert_wait_ms": 1000},
}


USER: Any = {"name": "app", "access": "read-write", "password_secret": "own"}
FILES = {"bucket": {"url": "s3://acme-events/*.csv", "format": "CSV", "is_continuous": True}}
WRONG = {
    "source.kinesis: a value is set for an unknown key": {"source": {"kinesis": {}}},
    "Use one of JSONEachRow": {"source": {"kafka": KAFKA | {"format": "Protobuf"}}},
    "source.kafka.topics: a str is not a list": {"source": {"kafka": KAFKA | {"topics": "a"}}},
    "source.kafka.brokers: not set": {"source": {"kafka": {"topics": ["a"]}}},
    "has 2 kinds": {"source": FILES | {"kafka": KAFKA}},
    "destinations opens port 9096": {"source": {"kafka": KAFKA | {"brokers": ["10.20.9.1:9096"]}}},
    "Set password and username": {"credentials": {"password": "hunter2"}},
    "destination.columns: not set": {"destination": {"table": "orders"}},
    "format_options.format_csv_delimiter": {"format_options": {"format_csv_delimiter": 1}},
    "is not a valid name": {"name": "Orders"},
}


def with_output(broker: str) -> dict[str, Any]:
    return ARGS | {"source": {"kafka": KAFKA | {"brokers": pulumi.Output.from_input([broker])}}}


@functools.cache
def declared():
    """One run for all tests, because a deployment takes seconds. Refusals are its outputs."""

    def program():
        deployment = aws.Deployment("byoc", {**SMALL, **LISTED})
        sales = aws.Warehouse("sales", {"deployment": deployment, "users": [USER]})
        writer = aws.Service("writer", {"warehouse": sales, "role": "primary"})
        aws.Pipe("orders", {"service": writer, **with_output("10.20.8.1:9096")})
        args = {"source": FILES, "destination": ARGS["destination"]}
        aws.Pipe("files", {"deployment": deployment, "service": "primary", **args})
        for words, changes in WRONG.items():
            with pytest.raises(aws.ArgumentError) as refused:
                aws.Pipe("wrong", {"service": writer, **ARGS, **changes})
            pulumi.export(words, str(refused.value))

    return run_program(program)


def pipe_named(name: str):
    [found] = (each for each in declared().all(PIPE) if each.name == name)
    return found


def test_the_arguments_become_a_pipe_that_the_controller_reads():
    pipe = pipe_from(pipe_named("orders").inputs)
    assert (pipe.name, pipe.service) == ("orders", "writer")
    assert pipe.source.brokers == ("10.20.8.1:9096",)
    assert pipe.destination.definition.sorting_key == ("order_id",)
    assert pipe.settings == (("streaming_max_insert_wait_ms", 1000),)
    assert gcp.Pipe is aws.Pipe


def test_credentials_are_only_in_a_secret_that_outlives_the_pipe():
    pipe, secret = pipe_named("orders"), declared().named("pipe-orders")
    assert "hunter2" not in str(pipe.inputs)
    assert any(path.startswith("data") for path in secret.secret_paths)
    assert "data" in secret.replace_on_changes
    assert {secret.urn, declared().named("writer").urn} <= pipe.depends_on


def test_the_keys_of_a_pipe_are_recorded_with_the_values_of_outputs():
    pipe = pipe_named("orders")
    assert recorded_values(pipe.inputs)["source.kafka.brokers"] == ["10.20.8.1:9096"]
    assert "desired" not in recorded_values(pipe.inputs)
    assert "spec" in pipe.ignore_changes


def test_a_warehouse_takes_its_users():
    [sales] = (e for e in declared().all(PIPE.replace("Pipe", "Warehouse")) if e.name == "sales")
    assert sales.inputs["spec"]["users"] == {
        "app": {"access": "read-write", "passwordSecret": "own"}
    }


def test_a_service_that_the_deployment_lists_is_named():
    assert pipe_from(pipe_named("files").inputs).source.continuous
    assert declared().named("byoc.service-primary").urn in pipe_named("files").depends_on


@pytest.mark.parametrize("words", WRONG)
def test_a_wrong_argument_is_named(words):
    assert words in declared().outputs[words]
    assert "hunter2" not in declared().outputs[words]


def test_an_output_outside_the_destinations_is_refused_once_it_is_known():
    def program():
        place = {"deployment": aws.Deployment("byoc", SMALL), "service": "primary"}
        aws.Pipe("orders", place | with_output("10.20.8.1:9096"))

    with pytest.raises(aws.ArgumentError, match="no entry of destinations has port 9096"):
        run_program(program)
