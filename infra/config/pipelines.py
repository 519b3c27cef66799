"""CI pipelines that plan and apply the deployment, and the location of its state."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import permutations
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.section import DnsName, Finding, Section, pattern_validator
from clickhouse_byoc.permissions.ci import CiSystem

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig, CloudConfig

IDS_SINCE = "2026-07-15"
PREFIX_WITH_IDS = "repo:OWNER@OWNER_ID/NAME@REPOSITORY_ID"

Repository = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[A-Za-z0-9_.-]+(/[A-Za-z0-9_.-]+)+",
            "is not a valid repository",
            "Use owner and name, such as acme/clickhouse; patterns are not allowed, and GitHub's"
            " IDs belong in ownerId and repositoryId",
        )
    ),
]

RefName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[A-Za-z0-9_./-]{1,200}",
            "is not a valid name",
            "Use one name without spaces; patterns are not allowed",
        )
    ),
]

BucketName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]",
            "is not a valid bucket name",
            "Use the bucket's name alone, such as acme-pulumi-state",
        )
    ),
]


class JobsConfig(Section):
    system: CiSystem = Field(
        description="CI system that issues the tokens of jobs", examples=["github"]
    )
    repository: Repository = Field(
        description="Repository whose jobs may assume the roles", examples=["acme/clickhouse"]
    )
    owner_id: int | None = Field(
        None,
        ge=1,
        description="GitHub's ID of the repository's owner. Set it together with repositoryId",
    )
    repository_id: int | None = Field(
        None,
        ge=1,
        description="GitHub's ID of the repository. Required if the subjects of its tokens have"
        f" IDs, as in repositories that were created, renamed or transferred since {IDS_SINCE}",
    )
    environment: RefName = Field(
        description="Environment whose reviewers approve changes. On GitHub, only its jobs may"
        " apply",
        examples=["prod"],
    )
    branch: RefName = Field("main", description="Branch to apply. On GitLab it must be protected")
    issuer: DnsName | None = Field(
        None, description="Host name of the token issuer, if it is not the public one"
    )

    @property
    def ids(self) -> tuple[int, int] | None:
        if self.owner_id is None or self.repository_id is None:
            return None
        return self.owner_id, self.repository_id

    @property
    def ids_command(self) -> str:
        """Prints how the subjects of the repository's tokens begin."""
        path = f"repos/{self.repository}/actions/oidc/customization/sub"
        return f"gh api {path} --jq .sub_claim_prefix"


def check_pipelines(config: CloudConfig) -> Iterator[Finding]:
    """The onboarding stack creates the pipeline roles, so that a pipeline cannot change them."""
    if config.pipelines is not None and not config.is_onboarding:
        yield Finding(
            ("pipelines",),
            "has no effect in a deployment stack, because a pipeline does not create its own roles",
            "Remove it here, and set it in the onboarding stack: `byoc docs ci` has the steps",
            also=(("kind",),),
        )
    if config.pipelines is not None:
        yield from check_ids(config.pipelines)


def check_ids(jobs: JobsConfig) -> Iterator[Finding]:
    ids = {"ownerId": jobs.owner_id, "repositoryId": jobs.repository_id}
    for key, other in permutations(ids):
        if jobs.system is not CiSystem.GITHUB:
            if ids[key] is not None:
                yield Finding(("pipelines", key), "applies only to GitHub", "Remove it")
        elif ids[key] is None and ids[other] is not None:
            yield Finding(
                ("pipelines", key),
                f"although {other} is set",
                f"Set both: `{jobs.ids_command}` prints {PREFIX_WITH_IDS}",
                also=(("pipelines", "system"), ("pipelines", "repository")),
            )


def pipeline_notes(config: AnyConfig) -> Iterator[str]:
    """Only GitHub knows which subject format a repository uses. Enterprise Server never has the
    IDs."""
    jobs = getattr(config, "pipelines", None)  # an existing cluster has no onboarding
    if jobs is None or jobs.system is not CiSystem.GITHUB or jobs.ids is not None:
        return
    if jobs.issuer is None or jobs.issuer.startswith("token.actions."):
        yield (
            "byoc:pipelines.ownerId and repositoryId are not set: jobs cannot sign in if"
            f" {jobs.repository} was created, renamed or transferred since {IDS_SINCE}."
            f" Set both if `{jobs.ids_command}` prints {PREFIX_WITH_IDS}"
        )
