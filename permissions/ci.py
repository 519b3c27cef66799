"""The jobs of one repository, as their signed tokens describe them."""

from dataclasses import dataclass
from enum import StrEnum


class CiSystem(StrEnum):
    GITHUB = "github"
    GITLAB = "gitlab"


ISSUERS = {CiSystem.GITHUB: "token.actions.githubusercontent.com", CiSystem.GITLAB: "gitlab.com"}


@dataclass(frozen=True, kw_only=True)
class Jobs:
    system: CiSystem
    """The CI system."""
    repository: str
    """ORGANIZATION/REPOSITORY, or GROUP/PROJECT."""
    environment: str
    """Its reviewers approve changes. The subject of GitLab's tokens only identifies the branch."""
    branch: str = "main"
    """The branch whose jobs may apply changes."""
    issuer: str = ""
    """Host of a self-managed GitLab or GitHub Enterprise; empty for the public one."""
    ids: tuple[int, int] | None = None
    """GitHub's IDs of the owner and of the repository, if its subjects have them."""

    @property
    def host(self) -> str:
        return self.issuer or ISSUERS[self.system]

    @property
    def github_prefix(self) -> str:
        """Only one subject format is trusted, because somebody else can get a name that was given
        up."""
        if self.ids is None:
            return f"repo:{self.repository}"
        owner, _, name = self.repository.partition("/")
        owner_id, repository_id = self.ids
        return f"repo:{owner}@{owner_id}/{name}@{repository_id}"

    @property
    def preview_subjects(self) -> tuple[str, ...]:
        """Pull requests and the branch of the repository itself. Forks are separate projects on
        GitLab, and get no token on GitHub."""
        if self.system is CiSystem.GITLAB:
            return (f"project_path:{self.repository}:ref_type:branch:ref:*",)
        return (
            f"{self.github_prefix}:pull_request",
            f"{self.github_prefix}:ref:refs/heads/{self.branch}",
        )

    @property
    def apply_subjects(self) -> tuple[str, ...]:
        if self.system is CiSystem.GITLAB:
            return (f"project_path:{self.repository}:ref_type:branch:ref:{self.branch}",)
        return (f"{self.github_prefix}:environment:{self.environment}",)
