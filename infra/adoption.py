"""Adopts a warehouse, a service or a pipe that exists before the code declares it."""

import os
from http import HTTPStatus

import pulumi
from pulumi.runtime.rpc import unwrap_rpc_secret

from clickhouse_byoc.common.kubeconfig import open_http
from clickhouse_byoc.common.kubeconfig.api_errors import translate_errors
from clickhouse_byoc.common.kubeconfig.files import parse_document
from clickhouse_byoc.components.kubernetes.guarded_provider import provider_of
from clickhouse_byoc.components.recorded import outputs_of, read_records
from clickhouse_byoc.contract.declared.keys import Values, fixed_keys
from clickhouse_byoc.contract.declared.record import value_text, values_of
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import API_VERSION, NAMESPACE
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.fixed.state import KUBERNETES_PROVIDER
from clickhouse_byoc.infra.following import object_path


def adopt_existing(
    kind: str, name: str, declared: Values, opts: pulumi.ResourceOptions
) -> pulumi.ResourceOptions:
    """Returns `opts` with the import of the object, if the cluster has it and the state has not."""
    kubeconfig = None if is_recorded(kind, name) else recorded_kubeconfig(opts)
    live = kubeconfig and find_object(kubeconfig, kind, name)
    if not live or "deletionTimestamp" in live["metadata"]:
        return opts
    present = values_of(live)
    for key in fixed_keys(kind, present):
        if declared.get(key, present.get(key)) != present.get(key):
            raise pulumi.RunError(
                f"The {kind.lower()} {name} exists already, and its {key} is fixed at"
                f" {value_text(present.get(key))}. Declare that value to adopt it, or use another"
                " name."
            )
    return opts.merge(pulumi.ResourceOptions(import_=f"{NAMESPACE}/{name}"))


def is_recorded(kind: str, name: str) -> bool:
    type_ = f"kubernetes:{API_VERSION}:{kind}"
    found = (held["outputs"] for held in read_records().values() if held["type"] == type_)
    return any("metadata" not in each or each["metadata"]["name"] == name for each in found)


def recorded_kubeconfig(opts: pulumi.ResourceOptions) -> str | None:
    """Returns None while the deployment has no cluster."""
    provider = provider_of(opts)
    for urn, held in read_records().items() if provider else ():
        if provider and urn.endswith(f"{KUBERNETES_PROVIDER}::{provider.pulumi_resource_name}"):
            return str(unwrap_rpc_secret(outputs_of(held)["kubeconfig"]))
    return None


def find_object(kubeconfig: str, kind: str, name: str) -> Document | None:
    try:
        with translate_errors(name), open_http(parse_document(kubeconfig), os.environ) as client:
            response = client.get(object_path(kind, name))
    except OperationError:  # if the object exists after all, its creation fails
        return None
    return dict(response.json()) if response.status_code == HTTPStatus.OK else None
