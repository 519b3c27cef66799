"""Write permissions.json anew, out of a copy of github.com/iann0036/iam-dataset (MIT licence).
It collects Google's documentation of methods, permissions and predefined roles:

    python -m clickhouse_byoc.local.gcp.access.permission_source FOLDER
"""

from __future__ import annotations

import argparse
import json
import re
from collections import defaultdict
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from clickhouse_byoc.local.gcp.access.permissions import FILE

SERVICES = (
    *("cloudkms", "cloudresourcemanager", "compute", "container", "dns", "iam"),
    *("iamcredentials", "pubsub", "serviceusage", "storage"),
)
PERMISSIONS = (
    *("artifactregistry", "cloudkms", "compute", "container", "dns", "iam", "logging"),
    *("monitoring", "pubsub", "resourcemanager", "serviceusage", "storage"),
)
"""Services whose permissions a deployment's roles may have."""

BASIC = ("browser", "editor", "owner", "viewer")
ROLES = (*PERMISSIONS, *BASIC)
INCLUDED_ROLES = (*BASIC, "container.serviceAgent")
MAX_KINDS = 60
"""Broad job roles cover more kinds of resources than this, and do not belong in a deployment."""

TAGS = re.compile(r"TagBinding|EffectiveTags")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    folder: Path = parser.parse_args().folder / "gcp"
    methods = json.loads((folder / "map.json").read_text())["api"]
    roles = {
        file.stem: json.loads(file.read_text()).get("includedPermissions", [])
        for file in sorted((folder / "roles").glob("*.json"))
        if file.stem.partition(".")[0] in ROLES
    }
    everything = verbs_by_type(permission for held in roles.values() for permission in held)
    document = {
        "methods": {
            name: sorted({plain(each["name"]) for each in about["permissions"]})
            for service in SERVICES
            for name, about in sorted(methods[service]["methods"].items())
            if about.get("permissions") and ".organizations." not in name
        },
        "permissions": {kind: " ".join(sorted(verbs)) for kind, verbs in everything.items()},
        "roles": {
            name: short(held, everything)
            for name, held in ((name, verbs_by_type(held)) for name, held in roles.items())
            if name in INCLUDED_ROLES or len(held) <= MAX_KINDS or name.endswith("dmin")
        },
    }
    text = json.dumps(document, indent=1)
    FILE.write_text(re.sub(r"\n {3,}|\n {2}(?=[\]}])", " ", text) + "\n")


def plain(permission: str) -> str:
    return permission.replace("iam.googleapis.com-", "iam.googleapis.com/")


def verbs_by_type(permissions: Iterable[str]) -> dict[str, set[str]]:
    """Verbs by type of resource."""
    found: dict[str, set[str]] = defaultdict(set)
    for permission in permissions:
        if permission.partition(".")[0] in PERMISSIONS:
            kind, _, verb = plain(permission).rpartition(".")
            if not TAGS.search(verb):
                found[kind].add(verb)
    return dict(sorted(found.items()))


def short(held: Mapping[str, set[str]], everything: Mapping[str, set[str]]) -> dict[str, Any]:
    return {
        kind: "*" if verbs == everything[kind] else " ".join(sorted(verbs))
        for kind, verbs in held.items()
    }


if __name__ == "__main__":
    main()
