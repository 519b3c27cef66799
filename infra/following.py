"""Applies the keys that the code has changed to an existing object: decision 0191.

Pulumi ignores the spec of such an object, and updates only the record of its declared keys. Right
before that, a hook of the engine changes the live spec.
"""

import asyncio
import os
from collections.abc import Collection
from contextlib import suppress

import pulumi
from pulumi.runtime.rpc import is_rpc_secret

from clickhouse_byoc.common.kubeconfig import open_http
from clickhouse_byoc.common.kubeconfig.api_errors import translate_errors
from clickhouse_byoc.common.kubeconfig.files import parse_document
from clickhouse_byoc.components.hooks import before_update
from clickhouse_byoc.components.kubernetes.guarded_provider import provider_of
from clickhouse_byoc.components.recorded import outputs_of, read_records
from clickhouse_byoc.contract.declared.keys import Values
from clickhouse_byoc.contract.declared.lines import REAPPLY
from clickhouse_byoc.contract.declared.record import (
    KeyChange,
    changed_keys,
    find_drift,
    find_fixed_edits,
    follow_code,
    recorded_values,
    values_of,
    with_changes,
)
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import API_VERSION, NAMESPACE
from clickhouse_byoc.errors import ChangedMeanwhileError, MissingPermissionError, OperationError

MAX_ATTEMPTS = 5
SECRET = "kubernetes:core/v1:Secret"  # noqa: S105 - a type
CREDENTIALS = "credentialsSecret"


def follow_edits(
    resource: str,
    kind: str,
    name: str,
    code: Values | pulumi.Output[Values],
    opts: pulumi.ResourceOptions,
) -> pulumi.ResourceOptions:
    """Returns `opts` with the hook. `resource` is the object's name in the program."""
    provider, subject = provider_of(opts), f"{kind.lower()} {name}"

    async def apply_edits(args: pulumi.ResourceHookArgs) -> None:
        kubeconfig = await provider.cluster.future() if provider else None
        if kubeconfig is None:
            pulumi.log.warn(f"The cluster is not known yet, so the changes of {subject} are not.")
            return
        declared = await code.future() if isinstance(code, pulumi.Output) else code
        is_secret = isinstance(code, pulumi.Output) and await code.is_secret()
        is_secret |= had_secret(args.urn)
        if declared is None:
            pulumi.log.warn(f"An Output is not known yet, so the changes of {subject} are not.")
            return
        secrets = recorded_secrets() if kind == "Pipe" else set()
        try:
            before, after = await asyncio.to_thread(
                update_object, kubeconfig, kind, name, declared, secrets
            )
        except OperationError as error:
            hidden = f"The change of {subject} has failed. The reason may quote a secret Output."
            raise pulumi.RunError(hidden if is_secret else error.problem) from None
        for change in changed_keys(before, after):
            pulumi.log.info(f"{subject}: {masked(change) if is_secret else change}")
        if recorded_values(before) is None and (drift := find_drift(after)):
            pulumi.log.warn(
                f"The code differs from {subject}, which stays as it is: "
                + "; ".join((masked(each) if is_secret else each).as_drift() for each in drift)
                + f". Correct the code, or run `{REAPPLY}` after the update."
            )

    hook = before_update(f"{resource}-follows-{kind}-{name}", apply_edits, in_previews=True)
    return opts.merge(hook).merge(pulumi.ResourceOptions(ignore_changes=["spec"]))


def masked(change: KeyChange) -> KeyChange:
    return KeyChange(key=change.key, old="[secret]", new="[secret]")


def had_secret(urn: str) -> bool:
    """Checks whether the last update has declared a key of the object with a secret Output."""
    held = read_records()[urn] if urn in read_records() else None  # noqa: SIM401 - no dict
    return held is not None and is_rpc_secret(outputs_of(held).get("metadata"))


def recorded_secrets() -> set[str]:
    """Returns the names of the Secrets that the program has created."""
    found = (outputs_of(held) for held in read_records().values() if held["type"] == SECRET)
    return {each["metadata"]["name"] for each in found if "metadata" in each}


def object_path(kind: str, name: str) -> str:
    return f"/apis/{API_VERSION}/namespaces/{NAMESPACE}/{kind.lower()}s/{name}"


def update_object(
    kubeconfig: str, kind: str, name: str, declared: Values, own_secrets: Collection[str]
) -> tuple[Document, Document]:
    """Returns the object before and after the edits. A preview only lets the API server check
    them, if its role may."""
    path, is_preview = object_path(kind, name), pulumi.runtime.is_dry_run()
    params = {"fieldManager": "byoc"} | ({"dryRun": "All"} if is_preview else {})
    with open_http(parse_document(kubeconfig), os.environ) as client:
        for left in reversed(range(MAX_ATTEMPTS)):
            with translate_errors(f"read {kind.lower()} {name}"):
                live = client.get(path).raise_for_status().json()
            for each in find_fixed_edits(live, declared):
                raise OperationError(f"{kind} {name}: {each}: this key is fixed at creation.")
            wanted = follow_code(live, declared)
            if recorded_values(live) is None and values_of(live).get(CREDENTIALS) in own_secrets:
                # If the program has replaced that Secret, this update deletes it.
                wanted = with_changes(wanted, {CREDENTIALS: declared.get(CREDENTIALS)}, declared)
            tolerated = (ChangedMeanwhileError,) if left else ()
            with suppress(*tolerated):  # the next attempt starts from the new version
                with (
                    suppress(*[MissingPermissionError] * is_preview),  # a role for previews
                    translate_errors(f"change {kind.lower()} {name}"),
                ):
                    client.put(path, params=params, json=wanted).raise_for_status()
                return live, wanted
    raise AssertionError("the last attempt returns or raises")
