"""The Azure-specific traits of operations."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.operations.cloud_traits import CloudTraits, Expiry

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.audit_log import AuditLog

GUIDE = "docs/first-deployment-azure.md"
ADVICE = (
    (
        r"could not configure AzureCli Authorizer|unable to build authorizer|AADSTS700(82|24)\b"
        r"|(Expired|Invalid)AuthenticationToken|failed to load application credentials",
        "Azure credentials are missing or expired. Run `az login`, or set the ARM_* variables.",
    ),
    (
        r"AADSTS(70021[123]?|70025)\b",
        "No federated credential of the identity matches the OIDC token. Compare its issuer,"
        " subject and audience with `byoc access show`.",
    ),
    (
        r"AuthorizationFailed",
        "An Azure permission is missing. Run `byoc preflight`. A Contributor cannot assign roles.",
    ),
    (
        r"(?is)LinkedAuthorizationFailed.*Microsoft\.OperationalInsights/workspaces",
        "Defender or Container Insights has linked the cluster to a Log Analytics workspace. With"
        " an operator, the owner adds its ID to byoc:access.workspaces and applies the onboarding.",
    ),
    (
        r"MissingSubscriptionRegistration",
        "A resource provider is not registered. `byoc preflight` prints the command for the owner.",
    ),
    (
        r"InsufficientVCPUQuota|Insufficient (regional )?vcpu quota|exceeding approved .*quota"
        r"|PublicIPCountLimitReached",
        f"A quota of the subscription is too low. Run `byoc preflight`, and see {GUIDE}.",
    ),
    (
        r"SkuNotAvailable|VMSizeNotSupported|AvailabilityZoneNotSupported|AllocationFailed"
        r"|OverconstrainedZonalAllocationRequest|is not allowed in your subscription",
        "Azure does not offer this VM size in one of the zones, or has no capacity for it. Run"
        " `byoc preflight`, or choose another size.",
    ),
    (
        r"StorageAccountAlreadyTaken|VaultAlreadyExists|existing soft-deleted Key Vault",
        "A name that is unique in all of Azure is taken, perhaps by a deleted vault."
        " `byoc preflight` says which, and what to do.",
    ),
    (
        r"RequestDisallowedByAzure",
        "Azure itself refuses this, usually because the region is closed to your tenant or"
        " subscription. Ask Microsoft's support for access. If this is a first deployment, you can"
        " also run `byoc destroy` and choose another byoc:region.",
    ),
    (
        r"RequestDisallowedByPolicy",
        "An Azure Policy forbids this resource. Add the tags that it demands to byoc:tags, or ask"
        " for an exemption of the deployment's resource group and its node group.",
    ),
    (
        r"ForbiddenByFirewall",
        "The vault refuses this machine's address. Add it to byoc:encryption.allowedCidrs, and with"
        " `az keyvault network-rule add` if the plan fails for it.",
    ),
    (
        r"UnsatisfiablePDB|UpgradeBlockedOnPDB|PodDrainFailure",
        "A disruption budget lets AKS evict none of its pods. Find it with `kubectl get pdb -A`,"
        " and wait until all its pods are ready. `byoc upgrade-plan` then says how to continue.",
    ),
    (
        r"ScopeLocked",
        "A management lock forbids this change. Its owner can find it with `az lock list`.",
    ),
    (
        r"InUseSubnetCannotBeDeleted|PrivateLinkServiceWithPrivateEndpointConnections"
        r"|PublicIPAddressCannotBeDeleted|Resource Group still contains Resources",
        "Something outside the deployment's state still uses the resource. `byoc orphans` lists"
        " those in its group. After turning Private Link off, delete its connections, then the"
        " service in the group of the nodes: `az network private-link-service delete`.",
    ),
)
PROPAGATION_ERRORS = (
    r"PrincipalNotFound|AADSTS(70021[123]?|70025|700016)\b",
    r"AuthorizationFailed|AuthorizationPermissionMismatch",  # also LinkedAuthorizationFailed
    r"ForbiddenByRbac|Caller is not authorized to perform action",
    r"KeyVaultAuthenticationFailure|KeyVaultAccessForbidden",
    r"CustomKubeletIdentityMissingPermissionError|ResourceMissingPermissionError",
    r"does not have access to the resource in Azure",  # Kubernetes with Azure RBAC
)
BUSY_ERRORS = (
    r"AnotherOperationInProgress|RetryableError|ReferencedResourceNotProvisioned",
    r"(?s)OperationNotAllowed.*in.progress|StorageAccountOperationInProgress",
    r"ConcurrentFederatedIdentityCredentialsWrites",
)
LINGERING_ERRORS = (
    r"InUseSubnetCannotBeDeleted|InUse(NatGateway|NetworkSecurityGroup)CannotBeDeleted",
    r"CannotDeleteResource|PublicIPAddressCannotBeDeleted|DiskEncryptionSetInUse",
)


def audit_log(environment: Mapping[str, str]) -> AuditLog:
    from clickhouse_byoc.infra.azure.arm import arm_in
    from clickhouse_byoc.operations.azure.activity_log import who_changed

    arm = arm_in(environment)
    return lambda resource: who_changed(arm, resource)


def removal_identities(access: Mapping[str, Any]) -> dict[str, str]:
    """The program cannot run while a destroy lacks some resources: their outputs are None."""
    ids = access.get("clientIds")
    if not isinstance(ids, Mapping) or not ids.get("deprovision"):
        return {}
    applying = filter(None, (ids.get("provision"), ids.get("operate")))
    return {str(each).lower(): str(ids["deprovision"]).lower() for each in applying}


def engine_variables(environment: Mapping[str, str]) -> dict[str, str]:
    """Before it starts, pulumi-azure 6 demands a token or an address for tokens, and overlooks a
    token file. It never calls that address, because the sign-in itself prefers the file."""
    if not environment.get("ARM_OIDC_TOKEN_FILE_PATH"):
        return {}
    return {"ARM_OIDC_REQUEST_URL": "unused", "ARM_OIDC_REQUEST_TOKEN": "token-file-is-used"}


def expiries(type_: str, inputs: Mapping[str, Any]) -> Iterator[Expiry]:
    if type_ != "azure:storage/managementPolicy:ManagementPolicy":
        return
    for rule in inputs.get("rules") or ():
        actions = rule["actions"].get("baseBlob") or {}
        days = actions.get("deleteAfterDaysSinceModificationGreaterThan")
        if rule["enabled"] and days is not None and days >= 0:
            _, _, subscription, _, group, *_, account = inputs["storageAccountId"].split("/")
            command = (
                f"az storage account management-policy delete --account-name {account}"
                f" --resource-group {group} --subscription {subscription}"
            )
            yield Expiry(bucket=account, days=int(days), removal_command=command)


TRAITS = CloudTraits(
    name="azure",
    region_pattern=r"[a-z]*(north|south|east|west|central)[a-z]*\d?",
    key_type="azure:keyvault/key:Key",
    cluster_type="azure:containerservice/kubernetesCluster:KubernetesCluster",
    version_suffix="-aks",
    bucket_type="azure:storage/account:Account",
    deletes_full_buckets=True,
    removal_identities=removal_identities,
    engine_variables=engine_variables,
    storage_error="AZURE_BLOB_STORAGE_ERROR",
    protects_cluster=True,
    expiries=expiries,
    audit_log=audit_log,
    advice=ADVICE,
    propagation_errors=(*PROPAGATION_ERRORS, *BUSY_ERRORS),
    lingering_errors=(*LINGERING_ERRORS, *BUSY_ERRORS),
    identity_variable="AZURE_FEDERATED_TOKEN_FILE",
    servers_have_identity=False,
    identity_remedy="Check the cluster's workload identity, the client ID on the service account"
    " clickhouse/clickhouse-server, its federated credential, and its role on the container:"
    " `byoc drift`.",
    secret_variables=(
        "ARM_CLIENT_SECRET",
        "ARM_CLIENT_CERTIFICATE_PASSWORD",
        "ARM_OIDC_TOKEN",
        "ARM_OIDC_REQUEST_TOKEN",
        "ACTIONS_ID_TOKEN_REQUEST_TOKEN",
        "AZURE_CLIENT_SECRET",
        "AZURE_STORAGE_KEY",
    ),
    secret_patterns=(
        r"\beyJ[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]*",  # access tokens and OIDC tokens
        r"(?<=[?&]sig=)[^&\s\"']+",
        r"(?<=AccountKey=)[^;\s\"']+",
        r"(?<=client_secret=)[^&\s\"']+",
    ),
)
