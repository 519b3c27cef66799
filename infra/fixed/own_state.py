"""Lets the running program read the state of its own stack, from the engine."""

from typing import Any

import pulumi
from pulumi.runtime import rpc, settings
from pulumi.runtime.proto import resource_pb2

from clickhouse_byoc.infra.fixed.state import STORAGE_CLASS, Resource
from clickhouse_byoc.infra.state_layers import OWN_OBJECTS

READ_STATE = "pulumi:pulumi:readStackResourceOutputs"
"""A function of the engine. Unlike a StackReference it returns the outputs of every resource, so it
also works after an interrupted deployment, and after one by an earlier release."""


async def find_own_state() -> list[Resource]:
    """Calls the engine directly, because the SDK would convert every object of the cluster."""
    monitor, root = settings.get_monitor(), settings.get_root_resource()
    assert monitor is not None
    assert root is not None
    await root.urn.future()  # until then, the engine may be writing the state
    name = f"{pulumi.get_organization()}/{pulumi.get_project()}/{pulumi.get_stack()}"
    request = resource_pb2.ResourceInvokeRequest(tok=READ_STATE)
    request.args["stackName"] = name
    answer = getattr(monitor.Invoke(request), "return")
    return [resource(urn, held) for urn, held in answer["outputs"].items()]


def resource(urn: str, held: Any) -> Resource:
    type_ = str(held["type"])
    if type_.startswith("kubernetes:") and not type_.startswith((STORAGE_CLASS, OWN_OBJECTS)):
        return {"urn": urn, "type": type_}
    outputs = rpc.deserialize_properties(held["outputs"], keep_unknowns=False)
    return {"urn": urn, "type": type_, "outputs": rpc.unwrap_rpc_secret(outputs)}
