"""The stack file of an infrastructure. All functions are pure."""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import yaml

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.infra.stack_form import StackForm

NAMESPACE = "byoc:"
HEADER = "# Written by the control plane. Change the infrastructure there, not here.\n"
ENGINE_KEYS = ("secretsprovider", "encryptedkey", "encryptionsalt")
"""Added by the engine when it creates the stack. Without them, other machines cannot decrypt it."""
EVERYBODY = ("0.0.0.0/0",)
OPEN = "openToInternet"


@dataclass(frozen=True, kw_only=True)
class Changes:
    """Changes to a stack file. None leaves a setting unchanged."""

    tags: Mapping[str, str] | None = None
    private_link: bool | None = None
    private_load_balancer: bool | None = None
    public_load_balancer: bool | None = None
    deletes_data: bool | None = None
    """Whether the buckets are deleted with the deployment. They cannot be guarded again."""
    spare_identities: int | None = None
    """The least number. A higher one in the file stays."""


def new_stack_file(configuration: Document, defaults: Document, form: StackForm) -> str:
    """`configuration` has the values of the request. Tags come only from there."""
    values = {"region": configuration["region"], "account": configuration[form.account]}
    chosen = deep_merge(fill_placeholders(defaults, values), configuration)
    chosen[form.tags] = configuration.get(form.tags) or {}
    for name in form.onboarding_access:
        chosen.get("access", {}).pop(name, None)
    ordered = {name: chosen.pop(name) for name in ("name", "region", form.account)} | chosen
    return text_of({"config": {f"{NAMESPACE}{name}": value for name, value in ordered.items()}})


def changed_stack_file(text: str, changes: Changes, defaults: Document, form: StackForm) -> str:
    """Returns the same text if nothing differs.

    Images follow the defaults, because each release of the control plane needs its own. So does the
    port for MySQL clients, once the defaults have it, and the consent to admit the whole internet.
    """
    document = yaml.safe_load(text)
    config = document["config"]
    before = copy.deepcopy(config)
    if changes.tags is not None:
        config[f"{NAMESPACE}{form.tags}"] = dict(changes.tags)
    if changes.deletes_data:
        storage = config.get(f"{NAMESPACE}storage") or {}
        config[f"{NAMESPACE}storage"] = {**storage, "removal": "disposable"}
    if changes.spare_identities:
        storage = config.get(f"{NAMESPACE}storage") or {}
        count = max(changes.spare_identities, storage.get("spareIdentities", 0))
        config[f"{NAMESPACE}storage"] = {**storage, "spareIdentities": count}
    values = {
        "region": config[f"{NAMESPACE}region"],
        "account": config[f"{NAMESPACE}{form.account}"],
    }
    images = (defaults.get("platform") or {}).get("images")
    if images and changes != Changes():  # else no run would follow
        platform = config.get(f"{NAMESPACE}platform") or {}
        config[f"{NAMESPACE}platform"] = deep_merge(
            platform, {"images": fill_placeholders(images, values)}
        )
    endpoints = config.get(f"{NAMESPACE}endpoints") or {}
    own = fill_placeholders(form.own_clients, values)
    usual = defaults.get("endpoints") or {}
    endpoints |= switch_settings(changes, endpoints, usual)
    if usual.get("mysql") and endpoints.get("domain") and changes != Changes():
        endpoints["mysql"] = True
    if endpoints.get("domain") and changes != Changes():
        endpoints.pop(OPEN, None)
        endpoints |= {OPEN: usual[OPEN]} if OPEN in usual else {}
    if changes.private_link is False:
        endpoints.pop(form.private_link, None)
    elif changes.private_link and not endpoints.get(form.private_link):
        endpoints[form.private_link] = usual.get(form.private_link) or own
    if endpoints:
        config[f"{NAMESPACE}endpoints"] = endpoints
    return text if config == before else text_of(document)


def switch_settings(changes: Changes, held: Document, usual: Document) -> Document:
    """Settings that are already enabled are left unchanged."""
    found: Document = {}
    if changes.private_load_balancer not in (None, held.get("private", True)):
        found["private"] = changes.private_load_balancer
    if changes.public_load_balancer not in (None, bool(held.get("publicSourceRanges"))):
        ranges = usual.get("publicSourceRanges") or EVERYBODY
        found["publicSourceRanges"] = [*ranges] if changes.public_load_balancer else []
    return found


def with_engine_keys(text: str, engine_text: str) -> str:
    """Adds the keys that the engine wrote into its copy of the file."""
    written = yaml.safe_load(engine_text)
    held = yaml.safe_load(text)
    keys = {name: written[name] for name in ENGINE_KEYS if name in written}
    return text_of(keys | {"config": held["config"]}) if keys else text


def deep_merge(first: Document, second: Document) -> Document:
    """Sections are merged; lists and plain values of `second` replace those of `first`."""
    result = copy.deepcopy(first)
    for name, value in second.items():
        held = result.get(name)
        both = isinstance(held, dict) and isinstance(value, dict)
        result[name] = deep_merge(held, value) if both and held else copy.deepcopy(value)
    return result


def fill_placeholders(value: Any, values: Mapping[str, str]) -> Any:
    """Replaces {region} and {account} in texts."""
    if isinstance(value, str):
        for name, text in values.items():
            value = value.replace(f"{{{name}}}", text)
        return value
    if isinstance(value, Mapping):
        return {name: fill_placeholders(each, values) for name, each in value.items()}
    if isinstance(value, Sequence):
        return [fill_placeholders(each, values) for each in value]
    return value


def text_of(document: Document) -> str:
    return HEADER + yaml.safe_dump(document, sort_keys=False, allow_unicode=True)
