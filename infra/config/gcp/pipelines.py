"""Pipelines on Google Cloud: the bucket and the key of the state."""

from pydantic import Field

from clickhouse_byoc.infra.config.gcp.identifiers import KeyName
from clickhouse_byoc.infra.config.pipelines import BucketName, JobsConfig


class PipelinesConfig(JobsConfig):
    state_bucket: BucketName = Field(
        description="Cloud Storage bucket with the state of the stacks. It needs uniform"
        " bucket-level access",
        examples=["acme-pulumi-state"],
    )
    secrets_key: KeyName | None = Field(
        None, description="Cloud KMS key that encrypts secrets of the stacks (gcpkms)"
    )
