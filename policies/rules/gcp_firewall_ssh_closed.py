"""SSH in Google Cloud is closed to the internet."""

from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.gcp_firewalls import closed_to_world
from clickhouse_byoc.policies.rule import Rule, Severity

RULE = Rule(
    name="gcp-firewall-ssh-closed",
    severity=Severity.CRITICAL,
    summary="SSH in Google Cloud is closed to the internet.",
    remedy=("Set source_ranges to the networks that need access, such as 35.235.240.0/20 for IAP."),
    resource_types=("gcp:compute/firewall:Firewall",),
    frameworks=(*NETWORK_BOUNDARY,),
    check=closed_to_world(22, "SSH"),
)
