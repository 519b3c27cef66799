"""The deployment of the access proof with the genuine provider, under the operator's roles with
IAM enforced. Each step returns what was wrong with it."""

from __future__ import annotations

import copy
from dataclasses import dataclass

from clickhouse_byoc.cli.ci.drift_command import UNSEEN
from clickhouse_byoc.infra.aws.access.profile import profile
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.operations.aws.profile import CONFIG_FILE, Acting, Profile, section
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.plans.risks.data_loss import HOLDERS
from tests.access_proof import record, scenario
from tests.genuine_tools.aws_proxy import AwsProxy
from tests.genuine_tools.aws_runs import (
    DESTROY,
    DRIFT,
    PREVIEW,
    REFRESH,
    UP,
    Run,
    behind_proxy,
    run,
)
from tests.infra.config.documents import Document
from tests.local.aws.cloud import LocalAws
from tests.local.plugins.aws_account import contents

READER = {"readingPrincipal": record.OPERATOR_ROLE}
ONBOARDING: Document = {**scenario.ONBOARDING, "access": scenario.ONBOARDING["access"] | READER}
ROLES = f"arn:aws:iam::*:role/{scenario.SCOPE.access_role}*"


@dataclass(kw_only=True)
class Life:
    world: record.World
    document: Document
    """The stack's configuration."""
    before: dict[str, int]
    """What the account had before the deployment."""

    def up(self, document: Document) -> list[str]:
        self.document = document
        done = self.run(Acting.CHANGE, *UP)
        lost = done.types(Change.REPLACE).intersection(HOLDERS)
        return [*done.problems, *(f"replaced: {each}" for each in sorted(lost))]

    def preview(self) -> list[str]:
        return self.unchanged(Acting.READ, *PREVIEW)

    def drift(self) -> list[str]:
        """As `byoc ci drift` does."""
        return self.unchanged(Acting.READ, *DRIFT, *(f"--exclude={each}" for each in UNSEEN))

    def refresh(self) -> list[str]:
        return self.unchanged(Acting.CHANGE, *REFRESH)

    def destroy(self) -> list[str]:
        record.fill(self.world.aws)
        self.world.operator.unprotect_keys()
        problems = self.run(Acting.REMOVE, *DESTROY).problems
        left = counted(self.world.aws).items() - self.before.items()
        return [*problems, *(f"{kind}: {n}, {self.before[kind]} before" for kind, n in left)]

    def unchanged(self, acting: Acting, *command: str) -> list[str]:
        done = self.run(acting, *command)
        return [*done.problems, *done.changes]

    def run(self, acting: Acting, *command: str) -> Run:
        """The program names a profile, for which each command defines another role."""
        project, document = self.world.operator, copy.deepcopy(self.document)
        document["access"] |= {"profile": "byoc-proof", **READER}
        record.configure(project, document)
        named = profile(parse(document))
        assert named is not None
        file = project.folder / "aws.config"
        file.write_text(section(Profile(**named), acting))
        return run(project, self.world.aws, *command, **{CONFIG_FILE: str(file)})


def onboarded(world: record.World, proxy: AwsProxy) -> Life:
    """Starts the life in an account that has the roles of ONBOARDING."""
    behind_proxy(world.operator, proxy)
    first = scenario.deployment(world.around)
    return Life(world=world, document=first, before=counted(world.aws))


def counted(aws: LocalAws) -> dict[str, int]:
    """Without service-linked roles, which AWS creates once for an account."""
    roles = aws.client("iam").list_roles()["Roles"]
    own = [role for role in roles if not role["Path"].startswith("/aws-service-role/")]
    return contents(aws) | {"iam Roles": len(own)}
