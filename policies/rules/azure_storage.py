"""Rules for storage accounts."""

from collections.abc import Iterator

from clickhouse_byoc.policies.azure_types import ACCOUNTS, FROM_NATIVE
from clickhouse_byoc.policies.frameworks import (
    CREDENTIALS,
    IN_TRANSIT,
    NETWORK_BOUNDARY,
    PUBLIC_ACCESS,
)
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, one_of, require_off, require_on

HTTPS = Rule(
    name="azure-storage-https",
    severity=Severity.HIGH,
    summary="Storage accounts require HTTPS.",
    remedy="Remove https_traffic_only_enabled (azure-native: enable_https_traffic_only), or set it"
    " to True.",
    resource_types=ACCOUNTS,
    translations=FROM_NATIVE,
    frameworks=(*IN_TRANSIT, "CIS Azure 3.0.0 4.1"),
    check=require_on(
        "httpsTrafficOnlyEnabled",
        ("The storage account accepts unencrypted requests."),
        default=True,
    ),
)


def check_network(props: Props) -> Iterator[str]:
    """By default, Azure allows every network."""
    closed = at(props, "publicNetworkAccessEnabled") is False
    if not closed and at(props, "networkRules.defaultAction") != "Deny":
        yield "The storage account accepts connections from every network."


NETWORK = Rule(
    name="azure-storage-network",
    severity=Severity.HIGH,
    summary="Storage accounts accept only listed networks.",
    remedy='Set network_rules={"default_action": "Deny", ...} on the account (azure-native:'
    " network_rule_set), or turn off its public network access.",
    resource_types=ACCOUNTS,
    translations=FROM_NATIVE,
    frameworks=(*NETWORK_BOUNDARY, "CIS Azure 3.0.0 4.7"),
    check=check_network,
)


NO_SHARED_KEYS = Rule(
    name="azure-storage-no-shared-keys",
    severity=Severity.HIGH,
    summary="Storage accounts do not accept shared keys.",
    remedy="Set shared_access_key_enabled=False (azure-native: allow_shared_key_access).",
    resource_types=ACCOUNTS,
    translations=FROM_NATIVE,
    frameworks=CREDENTIALS,
    check=require_off(
        "sharedAccessKeyEnabled",
        ("Anyone with one of the two shared keys has full access until the key is replaced."),
        default=True,
    ),
)


NOT_PUBLIC = Rule(
    name="azure-storage-not-public",
    severity=Severity.CRITICAL,
    summary="Storage containers cannot be made public.",
    remedy="Set allow_nested_items_to_be_public=False (azure-native: allow_blob_public_access).",
    resource_types=ACCOUNTS,
    translations=FROM_NATIVE,
    frameworks=PUBLIC_ACCESS,
    check=require_off(
        "allowNestedItemsToBePublic",
        "Containers of the storage account can be made public.",
        default=True,
    ),
)


TLS_VERSION = Rule(
    name="azure-storage-tls-version",
    severity=Severity.HIGH,
    summary="Storage accounts require TLS 1.2 or later.",
    remedy='Set min_tls_version="TLS1_2" (azure-native: minimum_tls_version).',
    resource_types=ACCOUNTS,
    translations=FROM_NATIVE,
    frameworks=(*IN_TRANSIT, "CIS Azure 3.0.0 4.15"),
    check=one_of(
        "minTlsVersion",
        ("TLS1_2", "TLS1_3"),
        ("The minimum TLS version is {value}."),
        default="TLS1_2",
    ),
)
