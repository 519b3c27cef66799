"""Keys, buckets and DNS, by Google's official clients."""

from __future__ import annotations

import base64

import pytest

from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.projects import number_of
from tests.local.gcp.clients import PROJECT, REGION, client, refusal

LOCATION = f"projects/{PROJECT}/locations/{REGION}"
STORAGE_AGENT = (
    f"serviceAccount:service-{number_of(PROJECT)}@gs-project-accounts.iam.gserviceaccount.com"
)


def new_key(cloud: Cloud) -> str:
    rings = client(cloud, "cloudkms").projects().locations().keyRings()
    ring = rings.create(parent=LOCATION, keyRingId="ring", body={}).execute()["name"]
    body = {"purpose": "ENCRYPT_DECRYPT"}
    key = rings.cryptoKeys().create(parent=ring, cryptoKeyId="key", body=body).execute()
    return str(key["name"])


def test_encryption(cloud: Cloud) -> None:
    key = new_key(cloud)
    keys = client(cloud, "cloudkms").projects().locations().keyRings().cryptoKeys()
    body = {"plaintext": base64.b64encode(b"secret").decode()}
    damaged = keys.encrypt(name=key, body=body | {"plaintextCrc32c": "1"})
    assert refusal(damaged)[0] == 400
    first = keys.encrypt(name=key, body=body).execute()
    assert "verifiedPlaintextCrc32c" not in first, "no checksum was sent"
    version = keys.cryptoKeyVersions().create(parent=key, body={}).execute()["name"]
    keys.updatePrimaryVersion(name=key, body={"cryptoKeyVersionId": "2"}).execute()
    assert keys.encrypt(name=key, body=body).execute()["name"] == version
    given = {"ciphertext": first["ciphertext"]}
    opened = keys.decrypt(name=key, body=given).execute()
    assert base64.b64decode(opened["plaintext"]) == b"secret"
    other = given | {"additionalAuthenticatedData": base64.b64encode(b"else").decode()}
    assert refusal(keys.decrypt(name=key, body=other))[0] == 400
    keys.cryptoKeyVersions().destroy(name=first["name"], body={}).execute()
    status, message = refusal(keys.decrypt(name=key, body=given))
    assert (status, "DESTROY_SCHEDULED" in message) == (400, True)


def test_a_bucket_needs_the_right_to_use_its_key(cloud: Cloud) -> None:
    key = new_key(cloud)
    buckets = client(cloud, "storage").buckets()
    body = {"name": "data", "location": REGION, "encryption": {"defaultKmsKeyName": key}}
    assert refusal(buckets.insert(project=PROJECT, body=body))[0] == 403
    keys = client(cloud, "cloudkms").projects().locations().keyRings().cryptoKeys()
    role = "roles/cloudkms.cryptoKeyEncrypterDecrypter"
    policy = {"bindings": [{"role": role, "members": [STORAGE_AGENT]}]}
    keys.setIamPolicy(resource=key, body={"policy": policy}).execute()
    assert buckets.insert(project=PROJECT, body=body).execute()["metageneration"] == "1"
    assert refusal(buckets.insert(project=PROJECT, body=body))[0] == 409
    elsewhere = body | {"name": "other", "location": "US"}
    assert refusal(buckets.insert(project=PROJECT, body=elsewhere))[0] == 400


def test_locked_retention(cloud: Cloud) -> None:
    buckets = client(cloud, "storage").buckets()
    body = {"name": "backups", "retentionPolicy": {"retentionPeriod": "86400"}}
    buckets.insert(project=PROJECT, body=body).execute()
    assert (
        refusal(buckets.lockRetentionPolicy(bucket="backups", ifMetagenerationMatch="7"))[0] == 412
    )
    buckets.lockRetentionPolicy(bucket="backups", ifMetagenerationMatch="1").execute()
    shorter = {"retentionPolicy": {"retentionPeriod": "3600"}}
    assert refusal(buckets.patch(bucket="backups", body=shorter))[0] == 403


WRONG_BUCKETS = {
    "capital letters": {"name": "Data"},
    "no such place": {"location": "mars"},
    "soft deletion of a day": {"softDeletePolicy": {"retentionDurationSeconds": "86400"}},
    "an unknown field": {"versions": True},
}


@pytest.mark.parametrize("wrong", WRONG_BUCKETS.values(), ids=WRONG_BUCKETS.keys())
def test_wrong_buckets(cloud: Cloud, wrong: dict[str, object]) -> None:
    buckets = client(cloud, "storage").buckets()
    assert refusal(buckets.insert(project=PROJECT, body={"name": "data", **wrong}))[0] == 400


def test_records(cloud: Cloud) -> None:
    dns = client(cloud, "dns")
    zone = {"project": PROJECT, "managedZone": "zone"}
    body = {"name": "zone", "dnsName": "ch.example.com.", "description": ""}
    dns.managedZones().create(project=PROJECT, body=body).execute()
    record = {"name": "db.ch.example.com.", "type": "A", "ttl": 60, "rrdatas": ["10.0.0.1"]}
    sets = dns.resourceRecordSets()
    sets.create(**zone, body=record).execute()
    assert refusal(sets.create(**zone, body=record))[0] == 409
    assert refusal(sets.create(**zone, body=record | {"name": "db.example.org."}))[0] == 400
    alias = record | {"type": "CNAME", "rrdatas": ["other.example.com."]}
    assert refusal(sets.create(**zone, body=alias))[0] == 400
    assert refusal(dns.managedZones().delete(**zone))[0] == 400
    stale = {"deletions": [record | {"ttl": 61}]}
    assert refusal(dns.changes().create(**zone, body=stale))[0] == 412
    dns.changes().create(**zone, body={"deletions": [record]}).execute()
    dns.managedZones().delete(**zone).execute()
