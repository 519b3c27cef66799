"""A script that prints the permissions on Google Cloud of the version in the current
folder. It uses the name `permissions`, which every version has."""

READER = """
import json, sys
from pathlib import Path
if not Path("permissions", "gcp").is_dir():
    print("[]")
    sys.exit()
from permissions.gcp.deployment import BUCKET_ROLES, DEPLOYMENT_ACCOUNTS
from permissions.gcp.names import Scope
from permissions.gcp.onboarding.plan import condition
from permissions.gcp.operator import OPERATOR_ROWS
scope = Scope(name="{name}", region="{region}", project="{project}")
rows = [{
    "role": "operator", "action": row.permission, "resource": "the project",
    "component": row.component, "feature": str(row.feature),
    "phases": sorted(str(phase) for phase in row.phases),
    "conditions": [["", "", [c.expression]] for c in [condition(row.limit, scope)] if c],
} for row in OPERATOR_ROWS]
for account in DEPLOYMENT_ACCOUNTS:
    held = {"the project": account.project_roles, "the DNS zone": account.zone_roles}
    held |= {f"the {purpose} bucket": BUCKET_ROLES for purpose in account.buckets}
    rows += [
        {"role": account.suffix, "action": role, "resource": place, "phases": [], "conditions": []}
        for place, roles in held.items() for role in roles
    ]
json.dump(rows, sys.stdout)
"""
