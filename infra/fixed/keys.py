"""Data stays encrypted with the key that it was written with, so a key in use can be neither
deleted nor exchanged for another."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.fixed.refusal import NEW_STACK_REMEDY, problem
from clickhouse_byoc.infra.fixed.state import Resource, name_of

TDE = "tde"
CREATED_KEY_PREFIX = "encryption-"
DATA_BY_PURPOSE = {
    "secrets": "the cluster's Secrets",
    "buckets": "the data and backups in the buckets",
    "volumes": "the volumes",
    "logs": "the logs",
    TDE: "the data keys of warehouses",
}


@dataclass(frozen=True, kw_only=True)
class RecordedKey:
    """A key that the deployment created, or one of the customer that is in use."""

    own: tuple[str, ...] = ()
    """This is empty for a created key. Otherwise it holds the key that the stack file named,
    followed by the one that was found in the cloud, which differs after a change by hand."""


def recorded_keys(
    created: Iterable[Resource], named: Mapping[str, str], used: Mapping[str, str | None]
) -> dict[str, RecordedKey]:
    """Returns the keys by purpose. `named` are the keys of the last deployment, and `used` those of
    resources that exist. A customer's key that nothing uses yet can still be corrected."""
    own = {
        purpose: RecordedKey(own=(named.get(purpose) or key, key))
        for purpose, key in used.items()
        if key is not None
    }
    return own | {name_of(key).removeprefix(CREATED_KEY_PREFIX): RecordedKey() for key in created}


def key_changes(
    was: Mapping[str, RecordedKey], own: Mapping[str, str], *, tde: bool, suffix: str
) -> Iterator[Problem]:
    """`own` are the customer's keys in the stack file, whose fields end with `suffix`."""
    for purpose, key in was.items():
        field, wanted, data = (
            f"encryption.{purpose}{suffix}",
            own.get(purpose),
            DATA_BY_PURPOSE[purpose],
        )
        if purpose == TDE and not tde:
            loss = "take away the access to" if key.own else "delete"
            wrong = f"would {loss} the key that encrypts {data}"
            yield problem("encryption.tde", False, wrong, f"Set it to true, or {NEW_STACK_REMEDY}")
        elif not key.own and wanted is not None:
            wrong = f"would delete the key that encrypts {data}"
            yield problem(field, wanted, wrong, f"Remove it, or {NEW_STACK_REMEDY}")
        elif key.own and wanted not in key.own and purpose != TDE:  # data keys are re-encrypted
            wrong = f"would abandon the key that encrypts {data}, {key.own[0]}"
            yield problem(
                field, wanted or "no key", wrong, f"Use {key.own[0]}, or {NEW_STACK_REMEDY}"
            )
