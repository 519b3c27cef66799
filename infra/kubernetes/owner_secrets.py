"""Reads the Secrets and the file of the cluster's owner that a stack file names."""

import base64
import ssl
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from clickhouse_byoc.clouds.kubernetes.bucket_access import KEY, KEY_ID, BucketAccess
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.config.kubernetes.storage import StorageConfig
from clickhouse_byoc.infra.kubernetes.api import Api

KEY_NAMES = (
    (KEY_ID, KEY),
    ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"),  # as Rook writes them
    ("AccessKey", "SecretKey"),
    ("accesskey", "secretkey"),
)
CERTIFICATE_KEYS, LOGIN_KEYS = ("tls.crt", "tls.key"), (".dockerconfigjson",)
Texts = Mapping[str, str]


@dataclass(frozen=True, kw_only=True)
class OwnerSecrets:
    buckets: BucketAccess
    certificate: Texts | None = field(default=None, repr=False)
    logins: Sequence[Texts] = field(default=(), repr=False)


def read_secrets(api: Api, config: KubernetesStackConfig, project: Path) -> OwnerSecrets:
    """Raises InvalidRequestError for one that is missing or incomplete."""
    endpoints, certificate = config.endpoints, None
    if endpoints.tls_secret and endpoints.copies_certificate:
        certificate = read_keys(api, "endpoints.tlsSecret", endpoints.tls_secret, CERTIFICATE_KEYS)
    buckets = access_without_keys(config.storage, project)
    if reference := config.storage.keys_secret:
        pair = read_keys(api, "storage.keysSecret", reference, *KEY_NAMES)
        key_id, key = (text.strip() for text in pair.values())
        buckets = replace(buckets, key_id=key_id, key=key)
    logins = [
        read_keys(api, "cluster.imagePullSecrets", each, LOGIN_KEYS)
        for each in config.cluster.image_pull_secrets
    ]
    return OwnerSecrets(buckets=buckets, certificate=certificate, logins=logins)


def read_keys(api: Api, setting: str, reference: str, *spellings: Sequence[str]) -> dict[str, str]:
    """Returns the entries of the first spelling that the Secret has in full."""
    namespace, _, name = reference.partition("/")
    secret, wanted = api.find(f"/api/v1/namespaces/{namespace}/secrets/{name}"), spellings[0]
    if secret is None:
        raise InvalidRequestError(
            f"byoc:{setting}: there is no Secret {name} in the namespace {namespace}.",
            f"Create it with the entries {' and '.join(wanted)}.",
        )
    data = secret.get("data") or {}
    texts = {key: base64.b64decode(value).decode(errors="replace") for key, value in data.items()}
    for keys in spellings:
        if all(texts.get(key, "").strip() for key in keys):
            return {key: texts[key] for key in keys}
    raise InvalidRequestError(
        f"byoc:{setting}: the Secret {reference} has the entries {', '.join(data) or 'none'}.",
        f"It needs a value for {' and for '.join(wanted)}.",
    )


def access_without_keys(storage: StorageConfig, project: Path) -> BucketAccess:
    access = BucketAccess(endpoint=storage.url, region=storage.region)
    if storage.ca_file is None:
        return access
    try:
        pem = (project / storage.ca_file).read_text(encoding="utf-8-sig")
        ssl.create_default_context(cadata=pem or "empty")
    except (OSError, ValueError, TypeError) as error:
        reason = "it has no certificate" if isinstance(error, ssl.SSLError) else error
        raise InvalidRequestError(
            f"byoc:storage.caFile: {storage.ca_file} cannot be used: {reason}.",
            "Name a PEM file with the certificate of the authority, relative to Pulumi.yaml.",
        ) from error
    if "PRIVATE KEY" in pem:
        raise InvalidRequestError(
            f"byoc:storage.caFile: {storage.ca_file} has a private key, which pods must not get.",
            "Name a file with only the certificate.",
        )
    return replace(access, authority=pem)
