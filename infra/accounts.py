"""What only a cloud with an account provides. Each protocol is one module of the cloud's folder."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any, NoReturn, Protocol, cast

from clickhouse_byoc.common.clouds import CloudPart, import_cloud
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.access.values import Level, OperatorAccess
from clickhouse_byoc.infra.access.values import Step as AccessStep
from clickhouse_byoc.infra.clouds import Config
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.site import Site
from clickhouse_byoc.infra.stack_form import StackForm
from clickhouse_byoc.permissions.counts import Count


def need_cloud(*_: Any, **__: Any) -> NoReturn:
    raise InvalidRequestError(
        "This needs a deployment on AWS, Google Cloud or Azure, not one in an existing cluster."
    )


def account_part(cloud: str, part: CloudPart) -> Any:
    return import_cloud(cloud, part) if cloud in part.clouds else need_cloud()


class AccessListing(Protocol[Config]):
    def operator_access(self, config: Config) -> OperatorAccess:
        """The operator's roles and permissions in the account."""

    def access_counts(self, config: Config) -> list[Count]:
        """The size of the operator's permissions in each phase, and in all of them."""

    def onboarding_template(self, config: Config, tool: str) -> dict[str, Any]:
        """What the account's owner creates for the operator, for a tool other than Pulumi. Raises
        InvalidRequestError if the cloud has no template for it."""


def access_listing_of(cloud: str) -> AccessListing[Any]:
    return cast("AccessListing[Any]", account_part(cloud, CloudPart.ACCESS_LISTING))


class AccessSteps(Protocol[Config]):
    def access_steps(
        self, config: Config, level: Level, environment: Environment
    ) -> tuple[AccessStep, ...]:
        """The steps that reduce or restore the operator's access."""


def access_steps_of(cloud: str) -> AccessSteps[Any]:
    return cast("AccessSteps[Any]", account_part(cloud, CloudPart.ACCESS_STEPS))


class AccessRows(Protocol):
    READER: str
    """A Python script that prints the permissions of the version in its working folder, as rows for
    `access.versions`."""


def access_rows_of(cloud: str) -> AccessRows:
    return cast("AccessRows", account_part(cloud, CloudPart.ACCESS_ROWS))


class StackForms(Protocol):
    FORM: StackForm
    """How programs write stack files for this cloud."""

    def onboarding_keys(self, site: Site, usual: Mapping[str, Any]) -> dict[str, Any]:
        """The keys of a stack file for `onboarding_template`. `usual` are those that the operator
        gives to every deployment."""


def stack_form_of(cloud: str) -> StackForms:
    return cast("StackForms", account_part(cloud, CloudPart.STACK_FORM))


class Ownership(Protocol):
    def claim_site(self, site: Site, environment: Environment) -> Site:
        """Comes before any other use of the operator's credentials for a site, and adds what only
        the onboarding knows. Raises NotOnboardedError."""


def ownership_of(cloud: str) -> Ownership:
    return cast("Ownership", account_part(cloud, CloudPart.OWNERSHIP))


class NewSite(Protocol):
    def configuration(self, site: Site, environment: Environment) -> dict[str, Any]:
        """The configuration of a new deployment. It has what only the account knows, as far as the
        account can be read."""


def new_site_of(cloud: str) -> NewSite:
    return cast("NewSite", account_part(cloud, CloudPart.NEW_SITE))


class BucketDocuments(Protocol):
    def document_reader(
        self, bucket: str, region: str, environment: Environment
    ) -> Callable[[str], Iterable[Any]]:
        """Returns a function that reads the JSON objects below a prefix."""


def bucket_documents_of(cloud: str) -> BucketDocuments:
    return cast("BucketDocuments", account_part(cloud, CloudPart.BUCKET_DOCUMENTS))
