"""Values that the cluster layers get from the stack file and from the owner's Secrets."""

from collections.abc import Callable, Iterator, Sequence
from typing import Any
from urllib.parse import urlsplit

import pulumi

from clickhouse_byoc.clouds.cloud import VARIABLE
from clickhouse_byoc.clouds.kubernetes.bucket_access import KEY, KEY_ID
from clickhouse_byoc.components.aws.cloud import POD_IDENTITY_AGENT
from clickhouse_byoc.components.kubernetes import cloud
from clickhouse_byoc.components.kubernetes.deployment import Addresses
from clickhouse_byoc.components.kubernetes.names import (
    DEFAULT_TLS_SECRET,
    WITH_PODS,
    Namespace,
)
from clickhouse_byoc.components.kubernetes.platform import Buckets
from clickhouse_byoc.contract.hosting import AUTHORITY_FILE, BUCKET_FOLDER, BUCKET_SECRET
from clickhouse_byoc.contract.separation import pool_accounts
from clickhouse_byoc.infra.cloud_facts import CloudFacts
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.kubernetes.owner_secrets import (
    CERTIFICATE_KEYS,
    LOGIN_KEYS,
    OwnerSecrets,
    Texts,
)
from clickhouse_byoc.infra.kubernetes.role_checks import BUCKET_USERS

THANOS_KEYS = "credentials"
"""The entry of the buckets' Secret that has the keys in the format of AWS's tools."""
Secrets = pulumi.Output[OwnerSecrets]


def cloud_facts(config: KubernetesStackConfig, secrets: Secrets) -> CloudFacts:
    cluster, storage, endpoints = config.cluster, config.storage, config.endpoints
    networks, annotations = tuple(map(str, cluster.networks)), storage.service_account_annotations
    pod_cidr = str(cluster.pod_cidr) if cluster.pod_cidr else None
    return CloudFacts(
        cloud=cloud.Cloud(
            name=config.cloud.value,
            pod_identity=cloud.PodIdentity(
                agent=POD_IDENTITY_AGENT if storage.pod_identities else None,
                annotations=dict.fromkeys(BUCKET_USERS, annotations),
            ),
            storage_class=cloud.StorageClass(
                name=cluster.storage_class, provisioner="", parameters={}
            ),
            load_balancers=cloud.LoadBalancers(
                public=endpoints.public_annotations,
                private=endpoints.private_annotations,
                service_type=endpoints.service_type.value,
            ),
            environment={VARIABLE: config.cloud.value},
            pod_network=cloud.PodNetwork(matches_by_address=pod_cidr is None),
            guest=cloud.Guest(
                hosting=config.hosting,
                system_nodes=cluster.system_nodes.placement(),
                secrets=tuple(own_secrets(config, secrets)),
                store_port=storage.port,
                store_namespace=storage.namespace,
                dns_cidrs=tuple(map(str, cluster.dns_cidrs)),
                verifies_kubelets=cluster.verify_kubelets,
            ),
        ),
        account=cluster.context,
        addresses=Addresses(
            vpc_cidrs=networks,
            service_cidr=None,
            api_server_port=cluster.api_server_port,
            pod_cidr=pod_cidr,
        ),
        buckets=Buckets(
            data=storage.data_bucket,
            backup=storage.backup_bucket,
            monitoring=storage.monitoring_bucket or "",
            backup_expiry_days=storage.backup_expiry_days,
            identities=tuple(
                (each, storage.data_bucket, storage.backup_bucket)
                for each in pool_accounts(storage.pod_identities)
            ),
        ),
        metrics_store=metrics_store(config, secrets),
        private_networks=networks,
        tls_secret=DEFAULT_TLS_SECRET if endpoints.copies_certificate else None,
    )


def own_secrets(config: KubernetesStackConfig, secrets: Secrets) -> Iterator[cloud.OwnSecret]:
    storage, monitoring = config.storage, config.monitoring
    has_thanos = monitoring.enabled and monitoring.long_term
    names = ["endpoint", "region", *([AUTHORITY_FILE] if storage.ca_file else [])]
    names += [KEY_ID, KEY] if storage.keys_secret else []
    texts = entries(secrets, names, lambda read: read.buckets.files())
    yield cloud.OwnSecret(
        name=BUCKET_SECRET, namespaces=(Namespace.SYSTEM, Namespace.CLICKHOUSE), texts=texts
    )
    if has_thanos:
        keys = {THANOS_KEYS: secrets.apply(thanos_keys)} if storage.keys_secret else {}
        public = {name: text for name, text in texts.items() if name not in (KEY_ID, KEY)}
        yield cloud.OwnSecret(
            name=BUCKET_SECRET, namespaces=(Namespace.MONITORING,), texts=public | keys
        )
    if config.endpoints.copies_certificate:
        yield cloud.OwnSecret(
            name=DEFAULT_TLS_SECRET,
            namespaces=(Namespace.INGRESS,),
            texts=entries(secrets, CERTIFICATE_KEYS, lambda read: read.certificate or {}),
            type="kubernetes.io/tls",
        )
    for index in range(len(config.cluster.image_pull_secrets)):
        yield pull_secret(secrets, index)


def pull_secret(secrets: Secrets, index: int) -> cloud.OwnSecret:
    return cloud.OwnSecret(
        name=f"registry-{index + 1}",
        namespaces=(*WITH_PODS, Namespace.LOGS),
        texts=entries(secrets, LOGIN_KEYS, lambda read: read.logins[index] if read.logins else {}),
        type=cloud.PULL_SECRET,
    )


def entries(
    secrets: Secrets, names: Sequence[str], choose: Callable[[OwnerSecrets], Texts]
) -> dict[str, pulumi.Output[str]]:
    """The values are empty under Pulumi's mocks, where there is no cluster to read."""

    def entry(name: str) -> pulumi.Output[str]:
        return secrets.apply(lambda read: choose(read).get(name, ""))

    return {name: entry(name) for name in names}


def thanos_keys(read: OwnerSecrets) -> str:
    keys = read.buckets
    return f"[default]\naws_access_key_id = {keys.key_id}\naws_secret_access_key = {keys.key}\n"


def metrics_store(config: KubernetesStackConfig, secrets: Secrets) -> cloud.ObjectStore:
    storage, url = config.storage, urlsplit(config.storage.url)
    settings: dict[str, Any] = {
        "endpoint": url.netloc,
        "region": storage.region,
        "insecure": url.scheme == "http",
        "bucket_lookup_type": "path",
    }
    if storage.pod_identities:
        settings["aws_sdk_auth"] = True
    if storage.ca_file:
        settings["http_config"] = {"tls_config": {"ca_file": f"{BUCKET_FOLDER}/{AUTHORITY_FILE}"}}
    with_keys = {"AWS_SHARED_CREDENTIALS_FILE": f"{BUCKET_FOLDER}/{THANOS_KEYS}"}
    return cloud.ObjectStore(
        type="S3",
        bucket=storage.monitoring_bucket,
        settings=settings,
        environment=with_keys if storage.keys_secret else {},
        # The ID changes with the key. A digest of the key itself could be used to guess it.
        restarts_with=(secrets.apply(lambda read: read.buckets.key_id + read.buckets.authority),),
    )
