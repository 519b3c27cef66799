"""Names, labels and features that follow from the configuration, shared by all layers."""

from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.infra.config.gcp.access import AccountsMadeBy
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.gcp.registries import registry_projects
from clickhouse_byoc.permissions.gcp.ci import CiAccount
from clickhouse_byoc.permissions.gcp.deployment import Needs
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.gcp.onboarding.plan import READ
from clickhouse_byoc.permissions.phases import Phase


def scope(config: GcpStackConfig) -> Scope:
    return Scope(name=config.name, region=config.region, project=config.project)


def labels(config: GcpStackConfig) -> Labels:
    return Labels(deployment=config.name, owner=config.labels)


def features(config: GcpStackConfig) -> frozenset[Needs]:
    """Selects only the accounts that the deployment uses. An onboarding stack creates all of them,
    because it does not know the deployment."""
    if config.is_onboarding:
        return frozenset(Needs)
    chosen = {
        Needs.DNS: makes_certificate(config),
        Needs.LONG_TERM_METRICS: config.monitoring.enabled and config.monitoring.long_term,
        Needs.DATA_KEYS: config.encryption.tde,
        Needs.REGISTRY: config.project in registry_projects(config),
    }
    return frozenset(feature for feature, present in chosen.items() if present)


def makes_certificate(config: GcpStackConfig) -> bool:
    endpoints = config.endpoints
    return endpoints.domain is not None and endpoints.tls_secret is None


def makes_accounts(config: GcpStackConfig) -> bool:
    by_onboarding = config.access.deployment_accounts is AccountsMadeBy.ONBOARDING
    return by_onboarding is config.is_onboarding


def owner_admits_to_keys(config: GcpStackConfig) -> bool:
    """The operator cannot change who may use a key."""
    return config.access.service_account is not None and not config.access.key_write


def cluster_admins(config: GcpStackConfig) -> tuple[str, ...]:
    """The accounts of all phases, so that the next phase finds its access."""
    named = config.access.service_account
    ours = tuple(scope(config).account_email(phase.value) for phase in Phase)
    if config.access.pipelines:
        return (*ours, scope(config).account_email(CiAccount.APPLY.value))
    if named is None:
        return ()
    return ours if named in ours else (named,)


def reader(config: GcpStackConfig) -> str | None:
    """The account with read-only access to the cluster, if a separate one plans."""
    suffix = CiAccount.PREVIEW.value if config.access.pipelines else READ
    return scope(config).account_email(suffix) if cluster_admins(config) else None
