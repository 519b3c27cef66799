"""Sections and other values of the keys that all clouds have."""

from collections.abc import Mapping, Sequence
from typing import Any

from clickhouse_byoc.infra.config.section import Secret
from tests.infra.config.documents import GOOD, Document
from tests.infra.fixed.changes import Edits

OWN = {"filesSecret": "files", "macros": {"env": "prod"}}
SECOND = {
    "name": "second",
    "maintenanceWindow": {"weekday": "Sun", "startHourUtc": 0},
    "services": [
        {"name": "etl", "role": "primary", "tls": {"secret": "etl-tls"}, "serverConfig": OWN}
        | {"scaling": {"horizontal": {"minReplicas": 3, "maxReplicas": 4}}}
        | {"schedule": [{"name": "day", "at": "08:00", "replicas": 4}]}
    ],
    "serverConfig": OWN,
    "users": [{"name": "reports"}],
    "backup": {"bucket": {"name": "acme-backups"}},
}
PIPE = {
    "name": "files",
    "source": {"bucket": {"url": "s3://acme-events/*", "format": "Parquet"}},
    "destination": {"table": "events", "columns": [{"name": "id", "type": "UInt64"}]},
}
INSIDE: Document = {
    "destinations": [{"name": "kafka", "cidrs": ["192.168.8.0/24"], "ports": [9092]}],
    "warehouses": [*GOOD["warehouses"], SECOND],
    "monitoring": {
        "logs": {"enabled": True},
        "alertEmail": {"to": ["a@example.com"], "sender": "b@example.com",
                       "server": "mail.example.com:587"},
    },
    "tailscale": {"enabled": True, "existingSecret": "tailnet"},
}  # fmt: skip
PIPELINES = {"system": "github", "repository": "acme/infra", "environment": "production",
             "stateBucket": "acme-state"}  # fmt: skip
TAINTS = [{"key": "dedicated", "value": "data", "effect": "preferNoSchedule"}]
HOOK = Secret("https://alerts.example.com/hook")
ROUTER = {"enabled": True}

VALUES: Mapping[str, Sequence[Any]] = {
    "name": ["other"],
    "allowDeletion": [["warehouse/deleted-earlier"]],
    "pipelines.repository": ["acme/other"],
    **dict.fromkeys(
        ("pipelines.ownerId", "pipelines.repositoryId"),
        (Edits({"pipelines.ownerId": "4711", "pipelines.repositoryId": "815"}),),
    ),
    "pipelines.environment": ["staging"],
    "pipelines.branch": ["release"],
    "pipelines.issuer": ["git.example.com"],
    "pipelines.stateBucket": ["other-state"],
    "peering[].name": ["other"],
    "peering[].cidrs": [["192.168.8.0/24"]],
    "destinations[].name": ["other"],
    "destinations[].cidrs": [["192.168.8.0/25"]],
    "destinations[].ports": [["9092-9094"]],
    "cluster.nodePools[].name": ["other"],
    "cluster.nodePools[].labels": [{"team": "data"}],
    "cluster.nodePools[].taints[].key": ["other"],
    "cluster.nodePools[].taints[].value": ["other"],
    "cluster.nodePools[].purpose": [
        Edits({"cluster.nodePools.0.purpose": "workload", "cluster.nodePools.1.purpose": "system"})
    ],
    "platform.images": [{"prometheus": "mirror.example.com/prometheus:v3"}],
    "platform.releases": [{"26.10": "2026-10-28"}],
    "endpoints.domain": ["other.example.com"],
    "endpoints.certificateEmail": ["other@example.com"],
    "endpoints.acmeServer": ["https://acme.example.com/directory"],
    "endpoints.tlsSecret": ["other"],
    "endpoints.publicSourceRanges": [["203.0.113.0/24"]],
    "endpoints.private": [
        Edits({"endpoints.private": False, "endpoints.publicSourceRanges": ["203.0.113.0/24"]})
    ],
    "endpoints.privateSourceRanges": [["10.200.0.0/16"]],
    "storage.backupLockDays": [7],
    "retention.backupDays": [90],
    "monitoring.fullResolutionDays": [60],
    "monitoring.compactorVolumeGib": [200],
    "monitoring.scrapeTokens": [Secret("a-token-that-is-long-enough-0123456789")],
    "monitoring.alertWebhook": [HOOK],
    "monitoring.operatorWebhook": [HOOK],
    "monitoring.alertEmail.to": [["c@example.com"]],
    "monitoring.alertEmail.sender": ["c@example.com"],
    "monitoring.alertEmail.server": ["other.example.com:465"],
    **dict.fromkeys(
        ("monitoring.alertEmail.user", "monitoring.alertEmailPassword"),
        (Edits({"monitoring.alertEmail.user": "u", "monitoring.alertEmailPassword": Secret("p")}),),
    ),
    "tailscale.enabled": [Edits({"tailscale": {"enabled": False}})],
    "tailscale.authKey": [Edits({"tailscale": ROUTER | {"authKey": Secret("tskey-auth-test")}})],
    "tailscale.authKeyFile": [Edits({"tailscale": ROUTER | {"authKeyFile": "Pulumi.yaml"}})],
    "tailscale.existingSecret": ["other"],
    "tailscale.tags": [["tag:other"]],
    "tailscale.hostname": ["other"],
    "tailscale.loginServer": ["https://headscale.example.com"],
    "warehouses[].name": ["other"],
    "warehouses[].version": ["26.10"],
    "warehouses[].volumeGib": [200],
    "warehouses[].seeding": [True, False],
    "warehouses[].garbage": ["delete", "ignore"],
    **{
        f"warehouses[].{key}": [value]
        for key, value in {
            "displayName": "Other",
            "backup.startTime": "03:00",
            "backup.bucket.name": "other-backups",
            "backup.bucket.path": "other",
            "backup.bucket.region": "eu-west-1",
            "backup.bucket.roleArn": "arn:aws:iam::111111111111:role/ClickHouseAccessRole-a",
            "backup.bucket.roleSessionName": "other",
            "backup.bucket.credentialsSecret": "other",
            "backup.bucket.expiryDays": 90,
            "services[].displayName": "Other",
            "services[].settings": {"max_threads": 4},
            "services[].tags": {"team": "data"},
            "services[].schedule[].name": "other",
            "services[].schedule[].at": "09:00",
            "services[].schedule[].until": "18:00",
            "services[].schedule[].timeZone": "Europe/Berlin",
            "services[].schedule[].days": ["Mon"],
            "services[].schedule[].memoryGib": 8,
        }.items()
    },
    "warehouses[].users[].name": ["other"],
    "warehouses[].users[].databases": [["shop"]],
    "warehouses[].users[].passwordSecret": ["own"],
    "warehouses[].services[].pipes": [[PIPE]],
    "warehouses[].services[].name": ["other"],
    "warehouses[].services[].role": [
        Edits({"warehouses.0.services.0.role": "secondary",
               "warehouses.0.services.1": {"name": "reports", "role": "primary"}})
    ],
    "warehouses[].services[].memoryGib": [12],
    "warehouses[].services[].maxMemoryGib": [12],
    "warehouses[].services[].allowedCidrs": [["10.0.0.0/8"]],
    "warehouses[].services[].routing": ["spread", "single"],
    "warehouses[].services[].zoneSafeInserts": [True, False],
    "warehouses[].services[].mysql": [
        Edits({"warehouses.0.services.0.mysql": True, "endpoints.mysql": True})
    ],
    "warehouses[].services[].tls.secret": ["other"],
    "warehouses[].services[].tls.hosts": [["etl.example.com"]],
    **{
        f"warehouses[].{owner}serverConfig.{key}": [value]
        for owner in ("", "services[].")
        for key, value in {
            "settings": {"kafka.debug": "all"},
            "secretSettings": {"kafka.sasl_password": "password"},
            "mergeTree": {"parts_to_throw_insert": 600},
            "macros": {"env": "test"},
            "filesSecret": "other",
        }.items()
    },
}  # fmt: skip
