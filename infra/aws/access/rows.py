"""A script that prints the permissions on AWS of the version in the current folder.
It uses the name `permissions`, which every version has."""

READER = """
import json, sys
from importlib import import_module
from pathlib import Path
package = "permissions.aws" if Path("permissions", "aws").is_dir() else "permissions"
DEPLOYMENT_ROLES = import_module(f"{package}.deployment.roles").DEPLOYMENT_ROLES
OPERATOR_ROWS = import_module(f"{package}.operator").OPERATOR_ROWS
rows = [("operator", row) for row in OPERATOR_ROWS]
rows += [(role.suffix, row) for role in DEPLOYMENT_ROLES for row in role.rows]
json.dump([{
    "role": role, "action": row.action, "resource": row.resource, "component": row.component,
    "feature": str(row.feature), "phases": sorted(str(phase) for phase in row.phases),
    "conditions": sorted([c.operator, c.key, list(c.values)] for c in row.conditions),
} for role, row in rows], sys.stdout)
"""
