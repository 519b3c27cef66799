"""Buckets that exist already, on S3 or a compatible store."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated
from urllib.parse import urlsplit

from pydantic import AfterValidator, Field
from pydantic.alias_generators import to_camel

from clickhouse_byoc.contract.limits import MAX_SPARE_IDENTITIES
from clickhouse_byoc.infra.config.kubernetes.cluster import SecretReference
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig

URL = re.compile(r"(https?)://([a-z0-9]([-.a-z0-9]*[a-z0-9])?)(?::([1-9][0-9]{0,4}))?/?")
LOOKS_VIRTUAL_HOSTED = re.compile(r".+\.(s3|cos|obs|oss|eos)[.-].+")
"""ClickHouse takes the start of such a host name for the name of the bucket."""
IN_CLUSTER = re.compile(r"[^.]+\.([^.]+)\.svc(\.cluster\.local)?")
USUAL_PORTS = {"http": 80, "https": 443}
POOL = ("storage", "podIdentities")


def _endpoint(value: str) -> str:
    found = URL.fullmatch(value.lower())
    if found is None or int(found[4] or 0) > 65535:
        raise wrong(
            "is not the URL of an object store",
            "Use a scheme, a host and perhaps a port, such as https://store.example.com:9000",
        )
    if found[2] in ("localhost", "127.0.0.1"):
        raise wrong("is the pod itself for every pod", "Use an address that pods can reach")
    if "." not in found[2]:
        raise wrong("has a host name without a domain", "For a Service, use NAME.NAMESPACE.svc")
    if LOOKS_VIRTUAL_HOSTED.fullmatch(found[2]):
        raise wrong(
            "has a host name that ClickHouse would read as BUCKET.s3.DOMAIN",
            "Leave out the bucket, or use another name of the same host",
        )
    return value.lower().removesuffix("/")


BucketName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]",
            "is not a valid bucket name",
            "Use only the name: 3 to 63 lower-case letters, digits, dots and hyphens",
        )
    ),
]


class StorageConfig(Section):
    endpoint: Annotated[str, AfterValidator(_endpoint)] | None = Field(
        None,
        description="URL of the object store; Amazon S3 in storage.region if not set. Cannot change"
        " after creation",
    )
    region: str = Field(
        "us-east-1", pattern=r"^[-\w]+$", description="Region that requests are signed for"
    )
    data_bucket: BucketName = Field(
        description="Bucket for tables. Cannot change after creation", examples=["acme-data"]
    )
    backup_bucket: BucketName = Field(
        description="Bucket for backups. Cannot change after creation", examples=["acme-backups"]
    )
    backup_expiry_days: int | None = Field(
        None,
        ge=1,
        le=36500,
        description="Days after which your lifecycle rule deletes the objects of the backup bucket."
        " Backups are renewed before that",
    )
    monitoring_bucket: BucketName | None = Field(
        None, description="Bucket for metrics, which monitoring.longTerm needs"
    )
    keys_secret: SecretReference | None = Field(
        None,
        description="Secret with access_key_id and secret_access_key, as NAMESPACE/NAME. Each"
        " `byoc up` copies it",
    )
    service_account_annotations: dict[str, str] = Field(
        {},
        description="Instead of keys: annotations that give an identity to the pods that use the"
        " buckets, such as eks.amazonaws.com/role-arn",
    )
    pod_identities: int = Field(
        0,
        ge=0,
        le=MAX_SPARE_IDENTITIES,
        description="Instead of keys: use EKS Pod Identity, with this number of identities for"
        " warehouses, as `aws.BucketRoles` creates them. It can only grow",
    )
    ca_file: str | None = Field(
        None,
        min_length=1,
        description="PEM file with the store's private certificate authority, relative to"
        " Pulumi.yaml",
    )

    @property
    def url(self) -> str:
        return self.endpoint or f"https://s3.{self.region}.amazonaws.com"

    @property
    def port(self) -> int:
        parts = urlsplit(self.url)
        return parts.port or USUAL_PORTS[parts.scheme]

    @property
    def namespace(self) -> str | None:
        """Returns the store's namespace if it runs in the cluster."""
        found = IN_CLUSTER.fullmatch(urlsplit(self.url).hostname or "")
        return found[1] if found else None

    @property
    def buckets(self) -> dict[str, str]:
        """Returns the bucket names, keyed by purpose."""
        named = {"data": self.data_bucket, "backup": self.backup_bucket}
        return named | ({"monitoring": self.monitoring_bucket} if self.monitoring_bucket else {})


class RetentionConfig(Section):
    metrics_days: int = Field(
        395, ge=7, le=3650, description="Retention of metrics in the monitoring bucket, in days"
    )


def check_storage(config: KubernetesStackConfig) -> Iterator[Finding]:
    storage = config.storage
    keys, identity = ("storage", "keysSecret"), ("storage", "serviceAccountAnnotations")
    if storage.keys_secret and storage.service_account_annotations:
        yield Finding(identity, "cannot be combined with keysSecret", "Use one of them", (keys,))
    if storage.pod_identities:
        yield from check_pod_identities(config)
    elif not storage.keys_secret and not storage.service_account_annotations:
        right = (
            "Name a Secret with the keys of the buckets,"
            " or set serviceAccountAnnotations or podIdentities"
        )
        yield Finding(keys, "although pods have no other way to sign in", right, (identity, POOL))
    if storage.ca_file and not storage.url.startswith("https:"):
        also = (("storage", "endpoint"),)
        yield Finding(("storage", "caFile"), "has no effect without https", "Remove it", also)
    seen: dict[str, tuple[str, str]] = {}
    for purpose, name in storage.buckets.items():
        path = ("storage", to_camel(f"{purpose}_bucket"))
        if name in seen:
            right = "Use a bucket of its own: deleting one kind of data must not reach the other"
            yield Finding(path, f"is also {seen[name][1]}", right, (seen[name],))
        seen[name] = path
    if config.monitoring.enabled and config.monitoring.long_term and not storage.monitoring_bucket:
        yield Finding(
            ("storage", "monitoringBucket"),
            "although monitoring.longTerm is true",
            "Name a bucket for the metrics",
            (("monitoring", "longTerm"),),
        )


def check_pod_identities(config: KubernetesStackConfig) -> Iterator[Finding]:
    storage = config.storage
    for name in ("keys_secret", "service_account_annotations"):
        if getattr(storage, name):
            other = ("storage", to_camel(name))
            yield Finding(POOL, f"cannot be combined with {other[1]}", "Use one of them", (other,))
    needed = len(config.warehouses) + config.monitoring.logs.enabled
    if storage.pod_identities < needed:
        right = f"Use at least {needed}, and more for restores. The log store needs one too"
        yield Finding(POOL, "is less than the number of warehouses", right, (("warehouses",),))
