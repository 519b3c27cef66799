"""What the owner of the subscription does beside a stack on the local Azure."""

from __future__ import annotations

import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property

import httpx2

from clickhouse_byoc.clouds.azure.container import Container
from clickhouse_byoc.clouds.azure.data_bucket import BlobBucket
from clickhouse_byoc.clouds.azure.identity import STORAGE_SCOPE, Credential
from clickhouse_byoc.clouds.azure.rest import STORAGE_VERSION, Api
from clickhouse_byoc.local.azure.environment import OWNER, SUBSCRIPTION
from clickhouse_byoc.local.azure_cloud import REGION, addresses
from clickhouse_byoc.permissions.azure.names import Scope
from clickhouse_byoc.permissions.azure.roles import Role
from tests.local.azure.server import RunningAzure
from tests.stack.checkout import Checkout

SCOPE = Scope(name="local", region=REGION, subscription=SUBSCRIPTION)


@contextmanager
def azure_of(stack: Checkout) -> Iterator[RunningAzure]:
    there = addresses(stack.instance)
    tls = ssl.create_default_context(cafile=there.ca_file)
    with httpx2.Client(base_url=there.url, verify=tls, trust_env=False, timeout=60) as http:
        yield RunningAzure(addresses=there, http=http)


@dataclass(frozen=True, kw_only=True)
class LocalApi(Api):
    ca_file: str

    @cached_property
    def http(self) -> httpx2.Client:
        tls = ssl.create_default_context(cafile=self.ca_file)
        return httpx2.Client(headers={"x-ms-version": STORAGE_VERSION}, verify=tls, timeout=60)


@dataclass(frozen=True)
class LocalContainer(Container):
    """The product's own takes its address from the variables of the process."""

    root: str

    @property
    def url(self) -> str:
        return f"{self.root}/{self.bucket.replace('.', '/')}"


def storage_api(stack: Checkout) -> LocalApi:
    """An owner can read data only with a data role."""
    there, role = addresses(stack.instance), Role.STORAGE_BLOB_DATA_CONTRIBUTOR
    with azure_of(stack) as azure:
        held = (each.get("properties", {}) for each in azure.resources().values())
        roles = [each["roleDefinitionId"] for each in held if each.get("principalId") == OWNER]
        if not any(each.endswith(role) for each in roles):
            azure.assign(OWNER, role, SCOPE.subscription_id)
    login = Credential(STORAGE_SCOPE, environment=there.owner())
    return LocalApi(token=login, ca_file=str(there.ca_file))


def open_container(stack: Checkout, bucket: str) -> BlobBucket:
    return BlobBucket(LocalContainer(bucket, storage_api(stack), stack.instance.azure_storage_url))


@contextmanager
def with_soft_delete(stack: Checkout, bucket: str) -> Iterator[None]:
    account = SCOPE.resource_id("Microsoft.Storage/storageAccounts", bucket.partition(".")[0])
    service = f"{account}/blobServices/default"
    with azure_of(stack) as azure:
        azure.seed(service, {"properties": {"deleteRetentionPolicy": {"enabled": True}}})
        try:
            yield
        finally:
            azure.seed(service, {"properties": {"deleteRetentionPolicy": {"enabled": False}}})
