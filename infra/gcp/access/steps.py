"""The steps in a project that reduce or restore the operator's access; taken by its owner.

A disabled service account is refused at once, also with tokens that it already has. Nothing that
the onboarding tool created changes.
"""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.access.values import Level, Step
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.gcp.google import LOG_IN, Google, GoogleError, google_in
from clickhouse_byoc.infra.gcp.scope import scope
from clickhouse_byoc.permissions.gcp.ci import CiAccount
from clickhouse_byoc.permissions.gcp.onboarding.plan import READ
from clickhouse_byoc.permissions.phases import Phase

PIPELINES = tuple(account.value for account in CiAccount)
EVERY = (*(phase.value for phase in Phase), READ, *PIPELINES)
PHASES_BY_LEVEL = {
    Level.ALL: frozenset(EVERY),
    Level.OPERATE: frozenset({Phase.OPERATE.value, READ, *PIPELINES}),
    Level.NONE: frozenset[str](),
}
"""The accounts that stay enabled, by suffix."""


@dataclass(frozen=True, kw_only=True)
class AccountChange:
    email: str
    verb: str

    @property
    def text(self) -> str:
        return f"{self.verb} the service account {self.email}"


def access_steps(
    config: GcpStackConfig, level: Level, environment: Environment
) -> tuple[Step, ...]:
    kept = accounts(config, level)
    with explain_errors():
        google = google_in(environment)
        enabled = {email: is_enabled(google, config.project, email) for email in kept}
    return tuple(step(google, config.project, change) for change in decide(kept, enabled))


def accounts(config: GcpStackConfig, level: Level) -> dict[str, bool]:
    """Whether each account of the operator stays enabled, by address."""
    of = scope(config)
    found = {of.account_email(suffix): suffix in PHASES_BY_LEVEL[level] for suffix in EVERY}
    own = config.access.service_account  # one that onboarding did not create has all permissions
    return found if own is None else {own: level is not Level.NONE, **found}


def decide(kept: Mapping[str, bool], enabled: Mapping[str, bool | None]) -> Iterator[AccountChange]:
    """`enabled` is None for accounts that do not exist."""
    for email, stays in kept.items():
        if enabled[email] and not stays:
            yield AccountChange(email=email, verb="disable")
        if enabled[email] is False and stays:
            yield AccountChange(email=email, verb="enable")


def is_enabled(google: Google, project: str, email: str) -> bool | None:
    found = google.find("iam", f"projects/{project}/serviceAccounts/{email}")
    return None if found is None else not found.get("disabled", False)


def step(google: Google, project: str, change: AccountChange) -> Step:
    def make() -> None:
        with explain_errors():
            google.post(
                "iam", f"projects/{project}/serviceAccounts/{change.email}:{change.verb}", {}
            )

    return Step(text=change.text, make=make)


@contextmanager
def explain_errors() -> Iterator[None]:
    try:
        yield
    except GoogleError as error:
        remedy = LOG_IN if error.status is None else "use credentials of the project's owner"
        raise OperationError(
            f"Google Cloud refused: {error}.", f"{remedy[0].upper()}{remedy[1:]}."
        ) from error
