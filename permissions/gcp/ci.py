"""Pipelines: which jobs of a repository count as which service account, and what that account may
do with the state of the stacks."""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.permissions.ci import CiSystem, Jobs
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.gcp.rows import Condition
from clickhouse_byoc.permissions.phases import Phase

READ_OBJECTS, WRITE_OBJECTS = "roles/storage.objectViewer", "roles/storage.objectUser"
DECRYPTION = "roles/cloudkms.cryptoKeyDecrypter"
FEDERATION = "roles/iam.workloadIdentityUser"
TOKEN_SERVICE = "sts.googleapis.com"  # noqa: S105 - the name of a service
YES = "yes"


class CiAccount(StrEnum):
    """Suffixes of the service accounts."""

    PREVIEW = "ci-preview"
    APPLY = "ci-apply"


PURPOSES = {
    CiAccount.PREVIEW: "Pipelines: plan, and look for drift",
    CiAccount.APPLY: "Pipelines: apply what was approved",
}
APPLIED_PHASES = frozenset({Phase.PROVISION, Phase.OPERATE})
"""Pipelines cannot delete a deployment."""
REPOSITORY_CLAIM = {CiSystem.GITHUB: "repository", CiSystem.GITLAB: "project_path"}
SUBJECT = {
    CiSystem.GITHUB: "assertion.repository_id + ':run:' + assertion.run_id",
    CiSystem.GITLAB: "assertion.project_id + ':job:' + assertion.job_id",
}
"""What audit logs show. The tokens' own subjects can be longer than the 127 bytes that Google
accepts."""
WRITABLE_PATHS = {CiAccount.PREVIEW: ".pulumi/locks/", CiAccount.APPLY: ".pulumi/"}
"""The objects of the state bucket that each account writes."""


@dataclass(frozen=True, kw_only=True)
class Pipelines(Jobs):
    state_bucket: str
    secrets_key: str | None = None
    """The Cloud KMS key of the stacks' secrets. That of the bucket is used by Google itself."""


@dataclass(frozen=True, kw_only=True)
class Federation:
    """A provider that turns tokens of jobs into principals of Google Cloud."""

    pool: str
    provider: str
    issuer: str
    mapping: dict[str, str]
    condition: str


@dataclass(frozen=True, kw_only=True)
class BucketGrant:
    role: str
    condition: Condition | None = None


def federation(pipelines: Pipelines, scope: Scope) -> Federation:
    """Tokens of other repositories, branches and environments are refused at once, whatever the
    accounts admit."""
    jobs = {
        CiAccount.PREVIEW: any_of(pipelines.preview_subjects),
        CiAccount.APPLY: any_of(pipelines.apply_subjects),
    }
    if pipelines.system is CiSystem.GITLAB:  # on GitHub, the subject names the environment
        environment = f"assertion.environment == '{pipelines.environment}'"
        named = f"has(assertion.environment) && {environment}"
        jobs[CiAccount.APPLY] = f"({jobs[CiAccount.APPLY]}) && {named}"
    return Federation(
        pool=pool_id(scope),
        provider=pipelines.system.value,
        issuer=f"https://{pipelines.host}",
        mapping={
            "google.subject": SUBJECT[pipelines.system],
            **{attribute(account): f"{when} ? '{YES}' : 'no'" for account, when in jobs.items()},
        },
        condition=f"assertion.{REPOSITORY_CLAIM[pipelines.system]} == '{pipelines.repository}'"
        f" && ({' || '.join(account_condition(account) for account in CiAccount)})",
    )


def pool_id(scope: Scope) -> str:
    return f"byoc-{scope.name}"


def attribute(account: CiAccount) -> str:
    """Names of attributes have no hyphens."""
    return f"attribute.{account.value.removeprefix('ci-')}"


def account_condition(account: CiAccount) -> str:
    return f"{attribute(account)} == '{YES}'"


def any_of(subjects: Iterable[str]) -> str:
    return " || ".join(map(matches, subjects))


def matches(subject: str) -> str:
    """A final * stands for any text."""
    if subject.endswith("*"):
        return f"assertion.sub.startsWith('{subject.removesuffix('*')}')"
    return f"assertion.sub == '{subject}'"


def principals(account: CiAccount, project_number: str, scope: Scope) -> str:
    """The jobs that may act as an account."""
    pool = f"projects/{project_number}/locations/global/workloadIdentityPools/{pool_id(scope)}"
    return f"principalSet://iam.googleapis.com/{pool}/{attribute(account)}/{YES}"


def bucket_grants(account: CiAccount, pipelines: Pipelines) -> tuple[BucketGrant, ...]:
    """Roles on the state bucket. Both accounts read all of it."""
    objects = f"projects/_/buckets/{pipelines.state_bucket}/objects/{WRITABLE_PATHS[account]}"
    own = Condition(
        title="Only what it writes", expression=f"resource.name.startsWith('{objects}')"
    )
    return (BucketGrant(role=READ_OBJECTS), BucketGrant(role=WRITE_OBJECTS, condition=own))
