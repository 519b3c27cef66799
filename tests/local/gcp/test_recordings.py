"""The local Google Cloud against recorded conversations, where a folder has them:

GCP_RECORDINGS=folder pytest tests/local/gcp/test_recordings.py
"""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest

from clickhouse_byoc.local.gcp.call import Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.discovery import DOCUMENTS
from tests.local.gcp.clients import PROJECT
from tests.local.gcp.recordings import Replay, exchanges

FOLDER = os.environ.get("GCP_RECORDINGS", "")
FILES = sorted(Path(FOLDER).glob("*.log")) if FOLDER else []

SKIPPED = {
    "additionaliprangesconfigs": "one mark stands for several subnetworks",
    "computerouternat-computerouternat": "one mark stands for several addresses",
    "computeserviceattachment": "one mark stands for several subnetworks",
    "disablel4lbfirewallreconciliation": "deletes in an order that Google refuses",
    "dnsrecordset-dnsrecordset.": "one mark stands for several addresses",
    "reservedinternalrange": "the range comes from Network Connectivity Center",
    "serviceaccountkey": "a deployment has no keys of service accounts",
    "windowsnodeconfig": "a deployment has no nodes with Windows",
}
ACCEPTED = {
    r".*/changes/changeid: 404.*": "the change has a number of its own",
    r"b: (acl|defaultObjectAcl|owner)": "access is decided by IAM alone",
    r"\S+: prefixes": "folders of objects that the recording does not make",
    r"backendServices: .*": "load balancers belong to the cluster, not to the deployment",
    r"clusters: (clusterTelemetry|master|privateCluster|protectConfig)": "of the beta version",
    r"clusters: addonsConfig\..*": "add-ons that are off",
    r"clusters: autoscaling\.autoprovisioningNodePoolDefaults.*": "no node pools by themselves",
    r"clusters: .*confidentialNodes.*": "repeats the cluster's setting in its pools",
    r"clusters: (controlPlaneEgress|nodeCreationConfig)": "settings that are off",
    r"clusters: .*(enableK8sCertsViaDns|gcpPublicCidrsAccessEnabled)": "a setting that is off",
    r"clusters: databaseEncryption\.decryptionKeys": "earlier keys are not used",
    r"clusters: ipAllocationPolicy\.(additionalIpRangesConfigs|networkTierConfig)": "are off",
    r"clusters: ipAllocationPolicy\.defaultPodIpv4RangeUtilization": "GKE's own observations",
    r"clusters: maintenancePolicy\..*": "the recording was made by several changes at once",
    r"clusters: masterAuthorizedNetworksConfig\.enabled": "a setting that is off",
    r"clusters: (networkConfig\.defaultSnatStatus|zone)": "a setting that is off",
    r"clusters: privateClusterConfig\.enablePrivateEndpoint": "an older field of the endpoints",
    r"(clusters: nodePools\.|nodePools: )(etag|kubeletCertInfo)": "GKE's own observations",
    r".*(nodePools|nodeConfig|config)\S*\.(nodeImageConfig|networkTierConfig)": "is off",
    r".*podIpv4RangeUtilization": "GKE's own observations",
    r".*kubeletConfig\.\w+": "an update replaces the whole configuration",
    r"cryptoKeys: primary": "only keys with purpose ENCRYPT_DECRYPT have one",
    r"forwardingRules: selfLinkWithId": "nothing uses it",
    r"instanceGroupManagers: .*": "only the size is read",
    r"networks: (description|internalIpv6Range)": "of networks that the recording does not make",
    r"nodePools: networkConfig\.networkTierConfig": "a setting that is off",
    r"routers: nats\.enableDynamicPortAllocation": "of private NAT",
    r"\S+:(disable|generateServiceIdentity): .*": "types within operations",
    r"subnetworks: (allowSubnetCidrRoutesOverlap|enableFlowLogs)": "settings that are off",
}
"""What Google answers and the local one does not, with the reason."""


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_answers_are_google_s(file: Path) -> None:
    for part, reason in SKIPPED.items():
        if part in file.name:
            pytest.skip(reason)
    cloud = Cloud()
    for service in DOCUMENTS:
        cloud.answer(
            Request(
                http="POST",
                path=f"serviceusage/v1/projects/{PROJECT}/services/{service}.googleapis.com:enable",
                query={},
                headers={"Authorization": "Bearer local"},
            )
        )
    replay = Replay(cloud)
    for exchange in exchanges(file):
        if "instanceGroupManagers" not in exchange.path:  # GKE chooses their names
            replay.play(exchange)
    left = {d for d in replay.differences if not any(re.fullmatch(known, d) for known in ACCEPTED)}
    assert left == set()
