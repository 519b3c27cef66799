"""Requests to a stack's buckets with the identity that the local cloud gives a service account."""

from __future__ import annotations

import ssl
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Protocol
from urllib.parse import quote

import boto3
import httpx2
from botocore.exceptions import ClientError
from lightkube.models.authentication_v1 import TokenRequestSpec
from lightkube.models.meta_v1 import ObjectMeta
from lightkube.resources.core_v1 import ServiceAccount, ServiceAccountToken

from clickhouse_byoc.clouds.azure.rest import STORAGE_VERSION
from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.components.azure.cloud import CLIENT_ID
from clickhouse_byoc.components.gcp.cloud import IDENTITY_ANNOTATION
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.local.aws.eks.pod_credentials import SERVICE
from clickhouse_byoc.local.azure_cloud import addresses
from clickhouse_byoc.local.gcp.access.identity import new_token
from tests.stack.azure_owner import azure_of
from tests.stack.checkout import REGION, Checkout

ACTIONS = ("write", "read", "list", "delete")


class Identity(Protocol):
    def status(self, action: str, bucket: str, key: str) -> int:
        """Returns the HTTP status. A listing has the key as its prefix."""
        ...


def identity_of(stack: Checkout, account: str) -> Identity:
    notes = stack.kube().get(ServiceAccount, account, namespace=NAMESPACE).metadata.annotations
    if stack.cloud is Cloud.GCP:
        token = new_token(f"serviceAccount:{notes[IDENTITY_ANNOTATION]}", time.time() + 3600)
        return OnGoogle(stack.instance.gcp_storage_url, token)
    if stack.cloud is Cloud.AZURE:
        with azure_of(stack) as azure:
            subject = f"system:serviceaccount:{NAMESPACE}:{account}"
            assertion = azure.assertion(stack.outputs()["oidcIssuer"], subject)
            token = azure.token("https://storage.azure.com", notes[CLIENT_ID], assertion)
        return OnAzure(stack, token)
    asked = ServiceAccountToken(metadata=ObjectMeta(), spec=TokenRequestSpec(audiences=[SERVICE]))
    token = stack.kube().create(asked, account, namespace=NAMESPACE).status.token
    keys = stack.aws("eks-auth").assume_role_for_pod_identity(
        clusterName=stack.outputs()["clusterName"], token=token
    )["credentials"]
    return OnAws(
        boto3.client(
            "s3",
            region_name=REGION,
            endpoint_url=stack.stack_env()["AWS_ENDPOINT_URL"],
            aws_access_key_id=keys["accessKeyId"],
            aws_secret_access_key=keys["secretAccessKey"],
            aws_session_token=keys["sessionToken"],
        )
    )


@contextmanager
def enforcing(stack: Checkout) -> Iterator[None]:
    """The storage of the other local clouds always evaluates permissions."""
    if stack.cloud is not Cloud.AWS:
        yield
        return
    url = f"{stack.instance.aws_url}/local/iam/enforcement"
    before = httpx2.get(url, timeout=60).raise_for_status().json()
    roles = [stack.outputs()["roleArns"][each] for each in ("CH-S3-Role", "controller")]
    httpx2.put(url, json={"principals": roles}, timeout=60).raise_for_status()
    try:
        yield
    finally:
        httpx2.put(url, json=before, timeout=60).raise_for_status()


@dataclass(frozen=True)
class OnAws:
    s3: object

    def status(self, action: str, bucket: str, key: str) -> int:
        verb = {"write": "put", "read": "get", "delete": "delete"}.get(action)
        call = getattr(self.s3, f"{verb}_object" if verb else "list_objects_v2")
        try:
            answer = call(Bucket=bucket, **{"Key" if verb else "Prefix": key})
        except ClientError as error:
            answer = error.response
        return answer["ResponseMetadata"]["HTTPStatusCode"]


@dataclass(frozen=True)
class OnGoogle:
    url: str
    token: str

    def status(self, action: str, bucket: str, key: str) -> int:
        method = {"write": "PUT", "delete": "DELETE"}.get(action, "GET")
        path = f"?prefix={quote(key)}" if action == "list" else f"/{key}"
        headers = {"Authorization": f"Bearer {self.token}"}
        return httpx2.request(method, f"{self.url}/{bucket}{path}", headers=headers).status_code


@dataclass(frozen=True)
class OnAzure:
    stack: Checkout
    token: str

    def status(self, action: str, bucket: str, key: str) -> int:
        method = {"write": "PUT", "delete": "DELETE"}.get(action, "GET")
        listing = f"?restype=container&comp=list&prefix={quote(key)}"
        url = f"{self.stack.instance.azure_storage_url}/{bucket.replace('.', '/')}"
        headers = {"Authorization": f"Bearer {self.token}", "x-ms-version": STORAGE_VERSION}
        return httpx2.request(
            method,
            url + (listing if action == "list" else f"/{key}"),
            headers=headers | {"x-ms-blob-type": "BlockBlob"},
            verify=ssl.create_default_context(cafile=addresses(self.stack.instance).ca_file),
        ).status_code
