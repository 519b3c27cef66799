"""The Azure providers of a stack."""

import pulumi
import pulumi_azure

from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.nesting import nested_name
from clickhouse_byoc.permissions.azure.onboarding.plan import RESOURCE_PROVIDERS

FEATURES = pulumi_azure.ProviderFeaturesArgs(
    resource_group=pulumi_azure.ProviderFeaturesResourceGroupArgs(
        prevent_deletion_if_contains_resources=True
    ),
    key_vault=pulumi_azure.ProviderFeaturesKeyVaultArgs(
        purge_soft_delete_on_destroy=False,
        purge_soft_deleted_keys_on_destroy=False,
        recover_soft_deleted_key_vaults=True,
        recover_soft_deleted_keys=True,
    ),
    # The accounts admit only the nodes, and whoever applies has no role for their data.
    storage=pulumi_azure.ProviderFeaturesStorageArgs(data_plane_available=False),
)
"""These are classes, because the SDK does not translate the keys of a dict for a provider."""
NO_LOOKUPS = pulumi_azure.ProviderEnhancedValidationArgs(locations=False, resource_providers=False)
"""These lookups would need rights on the whole subscription."""


def azure_provider(
    config: AzureStackConfig, parent: pulumi.Resource | None = None, subscription: str | None = None
) -> pulumi_azure.Provider:
    """Signs in as the phase's identity, if there is one, and then never as the user of `az`.
    `subscription` is for a DNS zone or a peer in another one."""
    opts, client_id = pulumi.ResourceOptions(parent=parent), config.access.client_id
    return pulumi_azure.Provider(
        nested_name("azure" if subscription is None else f"azure-{subscription}", opts),
        subscription_id=subscription or config.subscription,
        tenant_id=config.tenant,
        client_id=client_id,
        use_oidc=None if client_id is None else True,
        use_cli=None if client_id is None else False,
        features=FEATURES,
        resource_provider_registrations="none",
        # Only the subscription's owner may register them.
        resource_providers_to_registers=list(RESOURCE_PROVIDERS) if config.is_onboarding else None,
        enhanced_validation=NO_LOOKUPS,
        disable_terraform_partner_id=True,
        storage_use_azuread=True,
        opts=opts,
    )


class Providers:
    """Holds one provider per subscription, each created on first use."""

    def __init__(
        self, config: AzureStackConfig, own: pulumi_azure.Provider, parent: pulumi.Resource | None
    ) -> None:
        self._config, self._parent, self._known = config, parent, {config.subscription: own}

    def of(self, subscription: str) -> pulumi_azure.Provider:
        if subscription not in self._known:
            self._known[subscription] = azure_provider(self._config, self._parent, subscription)
        return self._known[subscription]
