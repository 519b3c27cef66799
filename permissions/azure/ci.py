"""Pipelines: which jobs of a repository can sign in as which identity."""

from dataclasses import dataclass

from clickhouse_byoc.permissions.azure.deployment import BLOBS
from clickhouse_byoc.permissions.ci import CiSystem, Jobs

PREVIEW, APPLY = "ci-preview", "ci-apply"
"""Suffixes of the identities. The first one also detects drift."""
JOBS = {"preview": PREVIEW, "apply": APPLY}
STATE_ACTIONS = (f"{BLOBS}/delete", f"{BLOBS}/read", f"{BLOBS}/write")
SECRETS_ACTIONS = ("Microsoft.KeyVault/vaults/keys/decrypt/action",)
WRITABLE_PATHS = {PREVIEW: ".pulumi/locks/", APPLY: ".pulumi/"}
"""The blobs of the state's container that each identity writes."""


@dataclass(frozen=True, kw_only=True)
class Pipelines(Jobs):
    state_container: str
    secrets_key: str | None = None
    """`state_container` and `secrets_key` are resource IDs."""


def subjects(jobs: Jobs) -> dict[str, tuple[str, ...]]:
    """Returns the subjects by identity. Azure compares a subject as a whole, and GitLab's default
    one names the branch of a merge request. So the project must put `ref_protected` in place of
    `ref`."""
    if jobs.system is CiSystem.GITLAB:
        protected = f"project_path:{jobs.repository}:ref_type:branch:ref_protected"
        return {
            PREVIEW: (f"{protected}:false", f"{protected}:true"),
            APPLY: (f"{protected}:true",),
        }
    return {PREVIEW: jobs.preview_subjects, APPLY: jobs.apply_subjects}
