"""Pipelines on AWS: their identity provider, and the bucket and keys of the state."""

from enum import StrEnum

from pydantic import Field

from clickhouse_byoc.infra.config.aws.identifiers import KeyArn
from clickhouse_byoc.infra.config.pipelines import BucketName, JobsConfig


class IdentityProvider(StrEnum):
    """What creates the identity provider of the CI system; an account can have each provider only
    once."""

    ONBOARDING = "onboarding"
    EXISTING = "existing"


class PipelinesConfig(JobsConfig):
    identity_provider: IdentityProvider = Field(
        IdentityProvider.ONBOARDING,
        description="onboarding creates the identity provider of the CI system in the account;"
        " existing uses the account's existing provider",
    )
    state_bucket: BucketName = Field(
        description="S3 bucket with the state of the stacks", examples=["acme-pulumi-state"]
    )
    secrets_key_arn: KeyArn | None = Field(
        None, description="KMS key that encrypts secrets of the stacks (awskms)"
    )
    state_key_arn: KeyArn | None = Field(
        None, description="KMS key of the state bucket, if it has its own"
    )
