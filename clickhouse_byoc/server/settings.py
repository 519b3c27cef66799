"""Settings of the control plane, read once at its start."""

from __future__ import annotations

import ipaddress
import json
from datetime import timedelta
from pathlib import Path
from typing import Annotated, Any, Literal, Self
from urllib.parse import urlsplit

from pydantic import BaseModel, ConfigDict, Field, ValidationError, field_validator, model_validator
from pydantic.alias_generators import to_camel

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.errors import InvalidRequestError

GOOGLE_ISSUER = "https://accounts.google.com"
ENTRA_SHARED_TENANTS = (
    "common", "organizations", "consumers", "9188040d-6c67-4c5b-b112-36a304b66dad",
)  # fmt: skip
"""In an issuer of Entra ID, these stand for any tenant, or for all personal accounts."""
DOMAIN = r"^[a-z0-9-]+(\.[a-z0-9-]+)+$"


class Section(BaseModel):
    """Keys of the file are in camelCase. Unknown keys are errors."""

    model_config = ConfigDict(
        frozen=True, extra="forbid", alias_generator=to_camel, populate_by_name=True
    )


class RateLimit(Section):
    """For each API key, counted by each server process."""

    requests: int = Field(default=10, ge=1)
    """Requests that are allowed in one period."""
    seconds: int = Field(default=10, ge=1)
    """Length of the period."""


class Quotas(Section):
    """Largest numbers for each organization."""

    services_per_organization: int = Field(default=100, ge=0)
    """Services in all deployments of the organization."""
    replicas_per_warehouse: int = Field(default=50, ge=0)
    """Replicas of all services of one warehouse, each at its autoscaling maximum."""
    api_keys_per_organization: int = Field(default=100, ge=0)
    """API keys of the organization."""


class OpenIdProvider(Section):
    """The OpenID Connect provider for single sign-on."""

    issuer: str
    """As the provider writes it. An address of this machine may use http."""
    client_id: str
    """The client ID that the provider has issued for this control plane."""
    client_secret_file: Path
    """File with the secret of that client."""
    name: str = "single sign-on"
    """Shown on the sign-in page."""
    trust_email_addresses: bool = False
    """Accept addresses of which the provider does not say whether they are verified. Only for an
    issuer of your own, at which only your administrators can set an address."""
    trusted_domains: tuple[Annotated[str, Field(pattern=DOMAIN)], ...] = ()
    """Accept addresses in these domains even if `email_verified` is false, as it is for the users
    of a directory in Okta. Only for an issuer at which only your administrators can set one."""

    @field_validator("issuer")
    @classmethod
    def is_protected(cls, issuer: str) -> str:
        parts = urlsplit(issuer)
        if parts.scheme != "https" and parts.hostname not in ("127.0.0.1", "::1", "localhost"):
            raise ValueError("must begin with https://")
        return issuer

    @model_validator(mode="after")
    def trusts_only_one_tenant(self) -> Self:
        name = "trustEmailAddresses" if self.trust_email_addresses else "trustedDomains"
        is_trusting = self.trust_email_addresses or self.trusted_domains
        if is_trusting and (self.is_google or self.shared_tenant):
            raise ValueError(
                f"{name} needs the issuer of your own tenant: anyone can have an account at "
                f"{self.issuer}"
            )
        return self

    @property
    def is_google(self) -> bool:
        return self.issuer.rstrip("/") == GOOGLE_ISSUER

    @property
    def shared_tenant(self) -> str | None:
        """The part of the issuer that makes it a multi-tenant issuer of Entra ID."""
        tenant = urlsplit(self.issuer).path.strip("/").partition("/")[0]
        return tenant if tenant.lower() in ENTRA_SHARED_TENANTS else None


class Mail(Section):
    """The server that delivers invitations."""

    host: str
    """Host name of the SMTP server."""
    port: int = Field(default=587, ge=1, le=65535)
    """Port of the SMTP server."""
    encryption: Literal["starttls", "tls", "none"] = "starttls"
    """`starttls`, `tls` or `none`."""
    sender: str
    """The From address of invitations."""
    user: str | None = None
    """User for the SMTP login, which also needs `passwordFile`."""
    password_file: Path | None = None
    """File with the password of that user."""


class OperatorToken(Section):
    """The OIDC token with which the control plane signs in to Azure subscriptions."""

    issuer: str = Field(pattern="^https://")
    """As in the token, such as the issuer of the control plane's Kubernetes cluster. Entra ID must
    be able to fetch its keys."""
    subject: str = Field(min_length=1)
    """As in the token, such as system:serviceaccount:byoc:control-plane."""
    token_file: Path
    """File with a current token for the audience api://AzureADTokenExchange."""


class Provisioning(Section):
    """How deployments are created, and the limits of the processes that run Pulumi."""

    environment_file: Path | None = None
    """JSON object with variables for Pulumi and the cloud's SDK, added to those of the server.
    The file or the server's own environment needs PULUMI_BACKEND_URL, the operator's credentials
    for the cloud, such as AWS_PROFILE, and without `secretsProvider` also
    PULUMI_CONFIG_PASSPHRASE_FILE. Servers that share a database share the backend and the key."""
    secrets_provider: str | None = None
    """Encrypts the secrets of new stacks, such as awskms://alias/pulumi. Default: a passphrase."""
    deployment: str = "clickhouse"
    """Name of new deployments. An AWS account has one in each region, a Google Cloud project or an
    Azure subscription only one. The onboarding stack has the same name."""
    defaults: dict[str, Any] = {}
    """Keys for the stack files of new deployments, as `byoc config docs` lists them, without
    `byoc:`. For example `access: {operatorAccount: "222222222222"}`. In texts, {region} and
    {account} are replaced."""
    cloud_defaults: dict[str, dict[str, Any]] = {}
    """The same for one cloud, in place of `defaults`. For example `gcp: {endpoints: {...}}`."""
    policies: dict[str, Any] = {}
    """Levels, parameters and exemptions of the policies that check each change, as in a project's
    policies/config.json. In exemptions, write `*` for the stack."""
    operators: tuple[str, ...] = ()
    """The operator's principals that get access to Google Cloud projects, such as
    serviceAccount:deployer@operator-project.iam.gserviceaccount.com. None: the server's own
    credentials have access, which needs a control plane with one organization."""
    oidc: OperatorToken | None = None
    """None: the server's own credentials have access to Azure subscriptions, which needs a
    control plane with one organization."""
    memory_gib: float = Field(default=8, gt=0)
    """For all runs together. Further runs wait."""
    run_memory_gib: float = Field(default=1.5, gt=0)
    """Reserved for each run. One took 0.6 with the plugins of the local cloud. Official ones are
    larger."""
    attempts: int = Field(default=3, ge=1)
    """After a crash. A run that fails on its own is not repeated."""

    @field_validator("policies")
    @classmethod
    def are_policy_settings(cls, policies: dict[str, Any]) -> dict[str, Any]:
        from clickhouse_byoc.policies.catalog import all_rules
        from clickhouse_byoc.policies.settings import find_problems

        document: dict[str, Any] = json.loads(json.dumps(policies, default=str))  # YAML has dates
        if problems := list(find_problems(document, {rule.name: rule for rule in all_rules()})):
            raise ValueError("; ".join(problems))
        return document

    def defaults_of(self, cloud: str) -> dict[str, Any]:
        return self.cloud_defaults.get(cloud, self.defaults)


class UsageRecords(Section):
    """The bucket that the deployments' usage scrapers write to."""

    bucket: str
    prefix: str = "usage/"
    region: str


class Settings(Section):
    database: str
    """An SQLAlchemy URL without a password. PostgreSQL reads it from PGPASSWORD or PGPASSFILE."""
    data_folder: Path
    """Holds the projects of the deployments that this control plane creates."""
    public_url: str = "http://127.0.0.1:8080"
    """The address that people and clients use."""
    trusted_proxies: tuple[str, ...] = ()
    """Addresses and networks whose X-Forwarded-For header is trusted."""
    session_hours: int = Field(default=12, ge=1)
    """Hours until a person has to sign in again."""
    invitation_days: int = Field(default=7, ge=1)
    """Days until an invitation expires."""
    rate_limit: RateLimit = RateLimit()
    quotas: Quotas = Quotas()
    mail: Mail | None = None
    """None: the inviter gets the link and has to deliver it."""
    open_id: OpenIdProvider | None = None
    provisioning: Provisioning = Provisioning()
    usage_records: dict[str, UsageRecords] = {}
    """For each cloud, the `bucket` that its deployments write usage records to, its `region`, and a
    `prefix` (default: usage/). Without one, usage is read from the Prometheus of each deployment,
    which keeps it for 15 days."""
    prices_file: Path | None = None
    """Replaces the prices that the product comes with."""

    @field_validator("trusted_proxies")
    @classmethod
    def are_networks(cls, proxies: tuple[str, ...]) -> tuple[str, ...]:
        for each in proxies:
            ipaddress.ip_network(each, strict=False)
        return proxies

    @field_validator("usage_records")
    @classmethod
    def are_clouds(cls, records: dict[str, UsageRecords]) -> dict[str, UsageRecords]:
        if unknown := sorted(records.keys() - set(Cloud)):
            raise ValueError(f"{unknown[0]!r} is not one of {', '.join(Cloud)}")
        return records

    @property
    def session_lifetime(self) -> timedelta:
        return timedelta(hours=self.session_hours)

    @property
    def is_https(self) -> bool:
        return self.public_url.startswith("https://")


def read_settings(file: Path) -> Settings:
    """Raises InvalidRequestError with all problems at once."""
    import yaml

    try:
        document = yaml.safe_load(file.read_text(encoding="utf-8-sig"))
    except OSError as error:
        raise InvalidRequestError(f"Cannot read {file}: {error.strerror}.") from error
    except (yaml.YAMLError, UnicodeDecodeError) as error:
        raise InvalidRequestError(f"{file} is not valid YAML: {error}") from error
    if not isinstance(document, dict):
        raise InvalidRequestError(
            f"{file} has no settings.", "It needs at least `database` and `dataFolder`."
        )
    try:
        return Settings.model_validate(document)
    except ValidationError as error:
        lines = [
            f"{'.'.join(map(str, each['loc']))}: {each['msg']}"
            for each in error.errors(include_input=False)
        ]
        raise InvalidRequestError("\n  ".join([f"{file} is not valid.", *lines])) from None
