"""Permissions of the operator in the customer's project: the rows of the access accounts."""

from clickhouse_byoc.permissions.gcp.rows import Feature, Grant, Limit, grants
from clickhouse_byoc.permissions.phases import (
    ALWAYS,
    CHANGE,
    CHANGE_AND_TAKE_DOWN,
    SET_UP,
    TAKE_DOWN,
)

PROJECT = (
    *grants("resourcemanager.projects: get", component="project"),
    *grants("serviceusage.services: list", component="project"),
    *grants("compute.projects: get", component="project"),
    *grants("compute.regions: get", component="project"),
    *grants("compute.machineTypes: get", component="project"),
)

NETWORK_WRITE = Feature.NETWORK_WRITE
NETWORK = (
    *grants("compute.networks: get", component="network"),
    *grants("compute.networks: create", component="network", feature=NETWORK_WRITE, phases=SET_UP),
    *grants(
        "compute.networks: updatePolicy",
        component="network",
        feature=NETWORK_WRITE,
        phases=CHANGE_AND_TAKE_DOWN,
    ),
    *grants(
        "compute.networks: delete", component="network", feature=NETWORK_WRITE, phases=TAKE_DOWN
    ),
    *grants(
        "compute.networks: addPeering removePeering",
        component="peering",
        feature=Feature.PEERING,
        phases=CHANGE_AND_TAKE_DOWN,
    ),
    *grants("compute.subnetworks: get use", component="network"),
    *grants(
        "compute.subnetworks: create", component="network", feature=NETWORK_WRITE, phases=SET_UP
    ),
    *grants(
        "compute.subnetworks: update", component="network", feature=NETWORK_WRITE, phases=CHANGE
    ),
    *grants(
        "compute.subnetworks: delete", component="network", feature=NETWORK_WRITE, phases=TAKE_DOWN
    ),
    *grants("compute.firewalls: get", component="network"),
    *grants(
        "compute.firewalls: create delete update",
        component="network",
        feature=NETWORK_WRITE,
        phases=CHANGE_AND_TAKE_DOWN,
    ),
    *grants("compute.routers: get", component="network"),
    *grants(
        "compute.routers: create delete update",
        component="network",
        feature=NETWORK_WRITE,
        phases=CHANGE_AND_TAKE_DOWN,
    ),
    *grants("compute.globalOperations: get", component="network"),
    *grants("compute.regionOperations: get", component="network"),
)

PRIVATE_SERVICE = Feature.PRIVATE_SERVICE
ADDRESSES = (
    *grants("compute.addresses: get", component="endpoints"),
    *grants(
        "compute.addresses: create createInternal delete deleteInternal setLabels use",
        component="endpoints",
        phases=CHANGE_AND_TAKE_DOWN,
    ),
    *grants("compute.forwardingRules: list", component="private service", feature=PRIVATE_SERVICE),
    *grants(
        "compute.forwardingRules: use",
        component="private service",
        feature=PRIVATE_SERVICE,
        phases=CHANGE,
    ),
    *grants(
        "compute.serviceAttachments: get", component="private service", feature=PRIVATE_SERVICE
    ),
    *grants(
        "compute.serviceAttachments: create delete update",
        component="private service",
        feature=PRIVATE_SERVICE,
        phases=CHANGE_AND_TAKE_DOWN,
    ),
    *grants("dns.managedZones: getIamPolicy", component="endpoints"),
    *grants("dns.changes: get", component="endpoints"),
    *grants("dns.resourceRecordSets: get list", component="endpoints"),
    *grants("dns.changes: create", component="endpoints", phases=CHANGE_AND_TAKE_DOWN),
    *grants(
        "dns.resourceRecordSets: create delete update",
        component="endpoints",
        phases=CHANGE_AND_TAKE_DOWN,
    ),
    # This has no limit: Cloud DNS refuses every grant of an account whose condition names roles.
    *grants(
        "dns.managedZones: setIamPolicy",
        component="endpoints",
        feature=Feature.IAM_WRITE,
        phases=CHANGE_AND_TAKE_DOWN,
    ),
)

# The identity of pods can only be granted after the cluster exists, so onboarding cannot do it.
ACCOUNTS = (
    *grants("iam.serviceAccounts: get getIamPolicy", component="accounts"),
    *grants(
        "iam.serviceAccounts: create delete update",
        component="accounts",
        feature=Feature.IAM_WRITE,
        phases=CHANGE_AND_TAKE_DOWN,
    ),
    *grants(
        "iam.serviceAccounts: setIamPolicy",
        component="accounts",
        phases=CHANGE_AND_TAKE_DOWN,
        limit=Limit.ACCOUNT_ROLES,
    ),
    *grants("resourcemanager.projects: getIamPolicy", component="accounts"),
    *grants(
        "resourcemanager.projects: setIamPolicy",
        component="accounts",
        feature=Feature.IAM_WRITE,
        phases=CHANGE_AND_TAKE_DOWN,  # nodes get access to a registry when its images are used
        limit=Limit.PROJECT_ROLES,
    ),
)

KEYS = (
    *grants("cloudkms.keyRings: get", component="encryption"),
    *grants("cloudkms.cryptoKeys: get getIamPolicy", component="encryption"),
    *grants(
        "cloudkms.keyRings: create",
        component="encryption",
        feature=Feature.KEY_WRITE,
        phases=SET_UP,
    ),
    *grants(
        "cloudkms.cryptoKeys: create",
        component="encryption",
        feature=Feature.KEY_WRITE,
        phases=SET_UP,
    ),
    *grants(
        "cloudkms.cryptoKeys: update",
        component="encryption",
        feature=Feature.KEY_WRITE,
        phases=CHANGE_AND_TAKE_DOWN,
    ),
    *grants(
        "cloudkms.cryptoKeyVersions: destroy list",
        component="encryption",
        feature=Feature.KEY_WRITE,
        phases=TAKE_DOWN,
    ),
    *grants(
        "cloudkms.cryptoKeys: setIamPolicy",
        component="encryption",
        feature=Feature.KEY_WRITE,
        phases=CHANGE_AND_TAKE_DOWN,
        limit=Limit.KEY_ROLES,
    ),
)

STORAGE = (
    *grants("storage.buckets: get getIamPolicy", component="storage"),
    *grants("storage.buckets: create", component="storage", phases=SET_UP),
    *grants("storage.buckets: update", component="storage", phases=CHANGE),
    *grants("storage.buckets: delete", component="storage", phases=TAKE_DOWN),
    *grants(
        "storage.buckets: setIamPolicy",
        component="storage",
        phases=CHANGE_AND_TAKE_DOWN,
        limit=Limit.BUCKET_ROLES,
    ),
    *grants(
        "storage.objects: delete list",
        component="storage",
        feature=Feature.DATA_REMOVAL,
        phases=TAKE_DOWN,
        limit=Limit.OWN_OBJECTS,
    ),
)

CLUSTER = (
    *grants("container.clusters: connect get list", component="cluster"),
    *grants("container.operations: get", component="cluster"),
    *grants("compute.instanceGroupManagers: list", component="cluster"),
    *grants("container.clusters: create", component="cluster", phases=SET_UP),
    *grants("container.clusters: update", component="cluster", phases=CHANGE_AND_TAKE_DOWN),
    *grants("container.clusters: delete", component="cluster", phases=TAKE_DOWN),
    # Nodes need this. Without this feature, onboarding grants it on their account alone.
    *grants(
        "iam.serviceAccounts: actAs",
        component="cluster",
        feature=Feature.IAM_WRITE,
        phases=CHANGE,
    ),
    # The first object that the operator creates in the cluster gives it access to the others.
    *grants("container.clusterRoleBindings: create get update", component="cluster", phases=ALWAYS),
    *grants("container.clusterRoles: bind", component="cluster", phases=ALWAYS),
)

OPERATOR_ROWS: tuple[Grant, ...] = (
    *PROJECT,
    *NETWORK,
    *ADDRESSES,
    *ACCOUNTS,
    *KEYS,
    *STORAGE,
    *CLUSTER,
)

READING_ROWS = tuple(row for row in OPERATOR_ROWS if row.reads and row.limit is Limit.NONE)
"""These permissions serve planning and drift detection. They do not cover objects in buckets."""
