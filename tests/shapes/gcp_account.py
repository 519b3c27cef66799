"""What a deployment on Google Cloud expects of its owner, made in the local Google Cloud."""

from __future__ import annotations

import copy
from collections.abc import Iterator

import pulumi
from pulumi_gcp import compute, dns, kms, projects

from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.local.gcp.access.identity import OWNER
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.permissions.gcp.onboarding.plan import APIS
from tests.infra.config.documents import Document
from tests.infra.gcp.layers_program import ADDRESS

DEPLOYERS = ("serviceAccount",)
"""What only the stack that is deployed through an account says of access."""


def brought(document: Document) -> Document:
    """The same deployment, with buckets and a cluster that can be deleted: what keeps them is for
    other tests."""
    made = copy.deepcopy(document)
    if made.get("kind") == "onboarding":
        made["access"]["operators"] = [OWNER]
    else:
        made["storage"] = {**made.get("storage", {}), "removal": "disposable"}
        made["cluster"] = {**made.get("cluster", {}), "deletionProtection": False}
    return made


def onboarding_of(document: Document) -> Document | None:
    """The stack that the project's owner applies first, where an operator deploys."""
    access = document.get("access", {})
    if document.get("kind") == "onboarding" or "serviceAccount" not in access:
        return None
    handed_over = {name: value for name, value in access.items() if name not in DEPLOYERS}
    return {
        **{name: document[name] for name in ("cloud", "name", "region", "project")},
        "kind": "onboarding",
        "access": {
            **handed_over,
            "operators": [OWNER],
            "dataRemoval": True,
            "peering": "peering" in document,
            "privateServiceConnect": "privateServiceConnect" in document.get("endpoints", {}),
        },
    }


def open_projects(cloud: Cloud, document: Document) -> None:
    for project in {document["project"], *named_projects(document)}:
        if cloud.store.find(f"cloudresourcemanager/projects/{project}") is None:
            cloud.projects.create(project)
        for api in APIS:
            cloud.projects.enable(project, api)


def named_projects(document: Document) -> Iterator[str]:
    for key in keys(document):
        yield key.split("/")[1]
    yield document.get("network", {}).get("vpc", {}).get("hostProject", document["project"])
    for peering in document.get("peering", ()):
        yield peering.get("project", document["project"])


def keys(document: Document) -> list[str]:
    encryption = document.get("encryption", {})
    return [value for name, value in encryption.items() if name.endswith("Key")]


def create(document: Document) -> None:
    """The program of those who own networks, keys and names."""
    config = parse(document)
    assert isinstance(config, GcpStackConfig)
    create_keys(document, config)
    create_network(config)
    for peering in config.peering:
        compute.Network(
            f"peer-{peering.name}",
            name=peering.network,
            project=peering.project or config.project,
            auto_create_subnetworks=False,
        )
    if config.endpoints.dns_zone is not None:
        dns.ManagedZone(
            "zone",
            name=config.endpoints.dns_zone,
            project=config.project,
            dns_name=f"{config.endpoints.domain}.",
        )
    if config.endpoints.private_service_connect is not None:
        create_load_balancer(config)


def create_keys(document: Document, config: GcpStackConfig) -> None:
    """Their owner admits the deployment's agents, unless the deployment may do that."""
    rings: dict[str, kms.KeyRing] = {}
    for key in keys(document):
        _, project, _, location, _, ring, _, name = key.split("/")
        if ring not in rings:
            rings[ring] = kms.KeyRing(ring, name=ring, project=project, location=location)
        made = kms.CryptoKey(f"key-{name}", name=name, key_ring=rings[ring].id)
        if not config.access.key_write:
            for agent in ("container-engine-robot", "compute-system", "gs-project-accounts"):
                number = pulumi.Output.from_input(project_number(config.project))
                kms.CryptoKeyIAMMember(
                    f"key-{name}-{agent}",
                    crypto_key_id=made.id,
                    role="roles/cloudkms.cryptoKeyEncrypterDecrypter",
                    member=pulumi.Output.concat(
                        "serviceAccount:service-", number, f"@{agent}.iam.gserviceaccount.com"
                    ),
                )


def project_number(project: str) -> str:
    from clickhouse_byoc.local.gcp.projects import number_of

    return number_of(project)


def create_network(config: GcpStackConfig) -> None:
    own, network = config.network.vpc, config.network
    if own is None:
        return
    project = own.host_project or config.project
    made = compute.Network("own", name=own.name, project=project, auto_create_subnetworks=False)
    compute.Subnetwork(
        "own",
        name=own.subnetwork,
        project=project,
        region=config.region,
        network=made.id,
        ip_cidr_range=str(network.cidr),
        private_ip_google_access=True,
        secondary_ip_ranges=[
            {"range_name": own.pods_range, "ip_cidr_range": str(network.pods_cidr)},
            {"range_name": own.services_range, "ip_cidr_range": str(network.services_cidr)},
        ],
    )
    if project != config.project:
        projects.IAMMember(
            "host-agent",
            project=project,
            role="roles/container.hostServiceAgentUser",
            member=f"serviceAccount:service-{project_number(config.project)}"
            "@container-engine-robot.iam.gserviceaccount.com",
        )


def create_load_balancer(config: GcpStackConfig) -> None:
    """Which the cluster makes for its ingress. Its network is of no interest here."""
    place = {"project": config.project, "region": config.region}
    backend = compute.RegionBackendService("ingress", name="ingress", protocol="TCP", **place)
    compute.ForwardingRule(
        "ingress",
        name="ingress",
        load_balancing_scheme="INTERNAL",
        backend_service=backend.id,
        ip_address=ADDRESS,
        ports=["8443"],
        **place,
    )
