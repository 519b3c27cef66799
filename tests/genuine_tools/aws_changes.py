"""Changes that the access proof does not make, for the role that provisions."""

from __future__ import annotations

import copy

from clickhouse_byoc.permissions.phases import Phase
from tests.access_proof import scenario
from tests.infra.config.documents import Document


def adjusted(document: Document, around: scenario.Around) -> Document:
    """Other values for what exists."""
    after = copy.deepcopy(document)
    after["access"]["roleArn"] = scenario.arn(Phase.PROVISION)
    after["tags"] = {"cost-center": "4712", "team": "analytics"}
    after["network"] |= {"flowLogs": "reject", "interfaceEndpoints": []}
    after["encryption"] = {"tde": True, "rotationDays": 180, "deletionWindowDays": 7}
    after["storage"] |= {"onlyFromVpc": True, "backupLockDays": 14, "backupArchiveDays": None}
    after["cluster"]["apiAllowedCidrs"] = ["203.0.113.0/24"]
    system, workload = after["cluster"]["nodePools"]
    system |= {"labels": {"team": "data"}, "maxUnavailablePercent": 50, "minNodes": 4}
    workload |= {
        "instanceTypes": ["m8g.2xlarge"],
        "taints": [{"key": "dedicated", "value": "data", "effect": "preferNoSchedule"}],
    }
    after["endpoints"] = scenario.deployment(around)["endpoints"]
    return after


def reduced(document: Document) -> Document:
    """Without most options."""
    after = copy.deepcopy(document)
    del after["tags"], after["peering"], after["network"]["hub"]
    after["network"] |= {"egress": "singleNat", "flowLogs": "none"}
    after["storage"] = {key: after["storage"][key] for key in ("removal", "backupReplica")}
    after["storage"]["accessLogs"] = True
    del after["cluster"]["apiAllowedCidrs"], after["cluster"]["adminRoleArns"]
    for pool in after["cluster"]["nodePools"]:
        pool |= {"labels": {}, "taints": []}
    after["endpoints"]["domain"] = "data.example.com"
    del after["endpoints"]["privateLink"]["loadBalancerArn"]  # found by its tags
    after["endpoints"]["privateLink"] |= {
        "allowedPrincipals": [f"arn:aws:iam::{scenario.NEIGHBOUR}:role/clients"],
        "supportedRegions": [document["region"]],
        "acceptanceRequired": False,
    }
    return after
