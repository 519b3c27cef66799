"""Every permission document of a deployment as JSON, from the `permissions` package on the path.

Run by `ci/permissions.sh` on two revisions; the names are placeholders, so that only rights differ.
"""

import json
import sys
from importlib import import_module
from pathlib import Path
from typing import Any

import permissions

OWN = Path(permissions.__file__).parent
"""The revision's folder. Finders of an editable installation would look elsewhere as well."""
FOLDER, PACKAGE = (
    (OWN / "aws", "permissions.aws") if (OWN / "aws").is_dir() else (OWN, "permissions")
)


def part(name: str) -> Any:
    return import_module(f"{PACKAGE}.{name}")


def has(name: str) -> bool:
    return (FOLDER / name).is_dir() or (FOLDER / f"{name}.py").is_file()


names, trust, rights = part("names"), part("trust"), part("documents")
SCOPE = names.Scope(
    name="NAME", region="REGION", account="111111111111", operator_account="222222222222"
)
OPERATOR = trust.Operator(
    account="222222222222", principal="*-CrossplaneWorkloadRole", external_id="ID"
)


def documents() -> dict[str, Any]:
    roles = part("deployment.roles")
    found: dict[str, Any] = {
        "access role": rights.document(part("operator").OPERATOR_ROWS, SCOPE),
        "who may take the access role": trust.operator_trust(OPERATOR, SCOPE.partition),
        "boundary of every role": part("boundary").boundary_document(SCOPE),
    }
    for role in roles.DEPLOYMENT_ROLES:
        if role.rows:
            found[f"role {role.suffix}"] = rights.document(role.rows, SCOPE)
        found[f"who may take {role.suffix}"] = roles.trust_policy(role, SCOPE, OPERATOR)
    return found | reading_documents() | pipeline_documents()


def reading_documents() -> dict[str, Any]:
    """Returns no documents for a revision that has no role for planning."""
    if not has("reading"):
        return {}
    reading, trusted = part("reading"), part("ci.roles")
    return {
        "reading role": rights.document(reading.READING_ROWS, SCOPE),
        "who may take the reading role": trusted.reading_trust(OPERATOR, "*-PLANNER", SCOPE, None),
        "boundary of the reading role": reading.reading_boundary(SCOPE),
    }


def pipeline_documents() -> dict[str, Any]:
    """Returns no documents for a revision that has no roles for pipelines."""
    if not has("ci"):
        return {}
    systems, roles = part("ci.pipelines"), part("ci.roles")
    pipelines = systems.Pipelines(
        system=systems.CiSystem.GITHUB,
        repository="ORG/REPO",
        environment="STACK",
        state_bucket="STATE",
        keys=("arn:aws:kms:REGION:111111111111:key/KEY",),
    )
    boundary = part("ci.boundary").ci_boundary(SCOPE, pipelines)
    found: dict[str, Any] = {"boundary of the pipelines' roles": boundary}
    for role in roles.CiRole:
        found[f"role {role}"] = rights.document(roles.rows_of(role, pipelines), SCOPE)
        found[f"who may take {role}"] = roles.trust_of(role, pipelines, SCOPE)
    return found


if __name__ == "__main__":
    json.dump(documents(), sys.stdout, indent=2)
