"""CI pipelines that plan and apply the deployment, and the location of its state."""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.section import DnsName, Finding, Section, pattern_validator
from clickhouse_byoc.permissions.ci import CiSystem

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig

Repository = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[A-Za-z0-9_.-]+(/[A-Za-z0-9_.-]+)+",
            "is not a valid repository",
            "Use owner and name, such as acme/clickhouse; patterns are not allowed",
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
    environment: RefName = Field(
        description="Environment whose reviewers approve changes. On GitHub, only its jobs may"
        " apply",
        examples=["prod"],
    )
    branch: RefName = Field("main", description="Branch to apply. On GitLab it must be protected")
    issuer: DnsName | None = Field(
        None, description="Host name of the token issuer, if it is not the public one"
    )


def check_pipelines(config: "AnyConfig") -> Iterator[Finding]:
    """The onboarding stack creates the pipeline roles, so that a pipeline cannot change them."""
    if config.pipelines is not None and not config.is_onboarding:
        yield Finding(
            ("pipelines",),
            "has no effect in a deployment stack, because a pipeline does not create its own roles",
            "Remove it here, and set it in the onboarding stack",
            also=(("kind",),),
        )
