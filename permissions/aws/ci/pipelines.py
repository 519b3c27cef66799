"""The CI system that may assume the roles: one repository, identified by the signed tokens of
its jobs."""

from dataclasses import dataclass

from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.ci import ISSUERS, CiSystem, Jobs

__all__ = ["ISSUERS", "CiSystem", "Pipelines"]


@dataclass(frozen=True, kw_only=True)
class Pipelines(Jobs):
    state_bucket: str
    """The bucket with Pulumi's state."""
    make_provider: bool = True
    """Whether the account still needs an identity provider for this CI system."""
    keys: tuple[str, ...] = ()
    """ARNs of the KMS keys for the stacks' secrets and for the state bucket."""

    def provider_arn(self, scope: Scope) -> str:
        return f"arn:{scope.partition}:iam::{scope.account}:oidc-provider/{self.host}"
