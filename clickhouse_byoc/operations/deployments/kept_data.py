"""What is kept when a deployment is deleted without its data: guarded buckets, their settings and
their keys."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from clickhouse_byoc.operations.clouds import CLOUDS
from clickhouse_byoc.operations.deployments.data_at_stake import BUCKETS, is_disposable

Resource = Mapping[str, Any]
GRANTS = frozenset(type_ for cloud in CLOUDS for type_ in cloud.bucket_grant_types)


def retained_urns(resources: Iterable[Resource]) -> frozenset[str]:
    """Returns no URNs if no bucket is guarded."""
    held = {str(each["urn"]): each for each in resources if not each.get("delete")}
    guarded = {
        urn for urn, each in held.items() if each["type"] in BUCKETS and not is_disposable(each)
    }
    return with_needs(guarded | set(settings_of(guarded, held)), held)


def settings_of(buckets: set[str], held: Mapping[str, Resource]) -> Iterator[str]:
    """Yields the policy, encryption and lifecycle resources that keep the data protected."""
    services = {service_of(held[urn]) for urn in buckets}
    for urn, each in held.items():
        is_setting = service_of(each) in services and each["type"] not in GRANTS
        if is_setting and buckets & set(needs(each)):
            yield urn


def service_of(resource: Resource) -> str:
    """Returns aws:s3 for aws:s3/bucketPolicy:BucketPolicy."""
    return str(resource["type"]).partition("/")[0]


def with_needs(urns: Iterable[str], held: Mapping[str, Resource]) -> frozenset[str]:
    found: set[str] = set()
    waiting = list(urns)
    while waiting:
        urn = waiting.pop()
        if urn not in found and urn in held:
            found.add(urn)
            waiting += needs(held[urn])
    return frozenset(found)


def needs(resource: Resource) -> Iterator[str]:
    yield from resource.get("dependencies") or ()
    if parent := resource.get("parent"):
        yield str(parent)
    if provider := resource.get("provider"):
        yield str(provider).rpartition("::")[0]
