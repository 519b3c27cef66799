"""The service accounts of the phases, for a control plane that chooses among them."""

from functools import partial

from clickhouse_byoc.infra.access.values import PhaseIdentities
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.gcp.google import GoogleError, google_in
from clickhouse_byoc.infra.gcp.scope import scope
from clickhouse_byoc.permissions.phases import Phase


def phase_identities(config: GcpStackConfig) -> PhaseIdentities | None:
    emails = {phase: scope(config).account_email(phase.value) for phase in Phase}
    if config.access.service_account not in emails.values():
        return None
    return PhaseIdentities(
        names=emails,
        operating_access={"serviceAccount": emails[Phase.OPERATE]},
        provisioning_keys=("endpoints.privateServiceConnect", "storage.spareIdentities"),
        denial=r"Error 403|PERMISSION_DENIED",
        find_refusal=partial(find_refusal, config),
    )


def find_refusal(config: GcpStackConfig, email: str, environment: Environment) -> str | None:
    try:
        google_in(environment, email).get("cloudresourcemanager", f"projects/{config.project}")
    except GoogleError as error:
        return str(error)
    return None
