"""A customer's project before onboarding, and what onboarding made of it."""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.gcp import program
from clickhouse_byoc.local.gcp.access.policies import grants
from clickhouse_byoc.local.gcp.call import Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.iam import roles, service_accounts, workload_identity
from clickhouse_byoc.local.gcp.project import services
from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT
from tests.infra.config.documents import Document
from tests.local.plugins.gcp.engine import Engine

KEY_PROJECT = "acme-keys"
RINGS = f"projects/{KEY_PROJECT}/locations/europe-west4/keyRings"
KEY = f"{RINGS}/pulumi/cryptoKeys/stacks"
BUCKET = "acme-state"


@dataclass(frozen=True, kw_only=True)
class Onboarded:
    """Without deleted resources, grants of deleted accounts, and IDs that Google chooses."""

    services: set[str]
    accounts: dict[str, Document]
    roles: dict[str, Document]
    pools: dict[str, Document]
    grants: set[tuple[str, str, str, str]]
    """Resource, role, condition and member."""

    def lines(self) -> set[str]:
        documents = (self.accounts | self.roles | self.pools).values()
        return set(map(str, (*self.services, *documents, *self.grants)))


def assert_same(found: Onboarded, expected: Onboarded) -> None:
    extra, missing = found.lines() - expected.lines(), expected.lines() - found.lines()
    assert found == expected, "\n".join(["extra:", *sorted(extra), "missing:", *sorted(missing)])


def new_project() -> Cloud:
    """With Google's default services, a state bucket, and a key in another project."""
    cloud = Cloud()
    cloud.projects.create(KEY_PROJECT)
    cloud.projects.enable(KEY_PROJECT, "cloudkms.googleapis.com")
    uniform = {"uniformBucketLevelAccess": {"enabled": True}}
    bucket = {"name": BUCKET, "iamConfiguration": uniform}
    post(cloud, "storage/v1/b", bucket, project=DEFAULT_PROJECT)
    post(cloud, f"cloudkms/v1/{RINGS}", {}, keyRingId="pulumi")
    key = {"purpose": "ENCRYPT_DECRYPT"}
    post(cloud, f"cloudkms/v1/{RINGS}/pulumi/cryptoKeys", key, cryptoKeyId="stacks")
    return cloud


def post(cloud: Cloud, path: str, body: Document, **query: str) -> None:
    headers = {"Authorization": "Bearer local"}
    request = Request(
        http="POST", path=path, query=query, body=json.dumps(body).encode(), headers=headers
    )
    answer = cloud.answer(request)
    assert answer.status == 200, answer.body


def by_pulumi(document: Document) -> Onboarded:
    cloud = new_project()
    Engine(cloud).up(lambda: program.onboard(parse(document)), {})
    return onboarded(cloud)


def onboarded(cloud: Cloud) -> Onboarded:
    return Onboarded(
        services={entry.name for entry in cloud.store.entries_of(services.COLLECTION)},
        accounts=existing(cloud, service_accounts.COLLECTION),
        roles=existing(cloud, roles.COLLECTION),
        pools=existing(cloud, workload_identity.POOLS)
        | existing(cloud, workload_identity.PROVIDERS),
        grants={
            (entry.name, role, condition, member)
            for entry in cloud.store.entries_of("policies")
            for role, condition, member in grants(plain(entry.document))
            if not member.startswith("deleted:")
        },
    )


def existing(cloud: Cloud, collection: str) -> dict[str, Document]:
    return {
        entry.document["name"]: plain(entry.document)
        for entry in cloud.store.entries_of(collection)
        if not entry.document.get("deleted") and entry.document.get("state") != "DELETED"
    }


def plain(value: Any) -> Any:
    """In one order, and without empty fields: each tool sends other ones."""
    if isinstance(value, list):
        return sorted(map(plain, value), key=str)
    if not isinstance(value, dict):
        return value
    chosen_by_google = ("etag", "oauth2ClientId", "uniqueId")
    return {k: plain(v) for k, v in sorted(value.items()) if v and k not in chosen_by_google}
