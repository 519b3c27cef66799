"""Google Cloud subnets reach Google services over the private network."""

from clickhouse_byoc.policies.frameworks import OUTBOUND
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="gcp-subnet-private-access",
    severity=Severity.HIGH,
    summary="Google Cloud subnets reach Google services over the private network.",
    remedy="Set private_ip_google_access=True.",
    resource_types=("gcp:compute/subnetwork:Subnetwork",),
    frameworks=(*OUTBOUND,),
    check=require_on(
        "privateIpGoogleAccess", "Data and backups are sent over the internet.", default=False
    ),
)
