"""What Google Cloud would answer: ids, links, addresses and accounts."""

from collections.abc import Callable
from typing import Any

PROJECT_NUMBER = "123456789012"
LOOKUPS: dict[str, dict[str, Any]] = {
    "gcp:organizations/getProject:getProject": {"number": PROJECT_NUMBER},
    "gcp:storage/getProjectServiceAccount:getProjectServiceAccount": {
        "emailAddress": f"service-{PROJECT_NUMBER}@gs-project-accounts.iam.gserviceaccount.com"
    },
}

Props = dict[str, Any]


def gcp_outputs(type_: str, name: str, inputs: Props) -> Props:
    """Names of resources are their ids, as paths from the project."""
    place = f"projects/{inputs.get('project', 'project')}"
    kind = type_.rpartition(":")[2]
    made = inputs.get("name", name)
    generic = {"id": f"{place}/{kind}/{made}", "selfLink": f"https://google/{place}/{kind}/{made}"}
    return generic | OUTPUTS.get(type_, _nothing)(name, inputs)


def _nothing(name: str, inputs: Props) -> Props:
    return {}


def _account(name: str, inputs: Props) -> Props:
    email = f"{inputs['accountId']}@{inputs['project']}.iam.gserviceaccount.com"
    path = f"projects/{inputs['project']}/serviceAccounts/{email}"
    return {"email": email, "member": f"serviceAccount:{email}", "name": path}


def _cluster(name: str, inputs: Props) -> Props:
    endpoints = dict(inputs["controlPlaneEndpointsConfig"])
    dns = {**endpoints["dnsEndpointConfig"], "endpoint": "gke-0123.europe-west4.gke.goog"}
    return {"controlPlaneEndpointsConfig": {**endpoints, "dnsEndpointConfig": dns}}


def _address(name: str, inputs: Props) -> Props:
    return {"address": "198.51.100.10" if inputs.get("addressType") == "EXTERNAL" else "10.0.0.9"}


def _role(name: str, inputs: Props) -> Props:
    return {"name": f"projects/{inputs['project']}/roles/{inputs['roleId']}"}


OUTPUTS: dict[str, Callable[[str, Props], Props]] = {
    "gcp:serviceaccount/account:Account": _account,
    "gcp:container/cluster:Cluster": _cluster,
    "gcp:compute/address:Address": _address,
    "gcp:projects/iAMCustomRole:IAMCustomRole": _role,
}
