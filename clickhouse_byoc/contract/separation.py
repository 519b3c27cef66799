"""Names of the identities that keep warehouses apart. An identity is a Kubernetes service account,
and it selects the folders of its warehouse."""

SHARED_PREFIX = "ch-s3-"
SEPARATE_PREFIX = f"{SHARED_PREFIX}_"
"""Names of warehouses have no underscore, so no other folder starts like this."""
SEPARATE_ACCOUNT = "byoc-separate-"
"""Begins the account of a warehouse that `storage.warehouseBuckets` lists on AWS."""
POOL_ACCOUNT = "byoc-servers-"
"""Begins the numbered accounts that the stack creates in advance, and the controller assigns."""


def separate_account(warehouse: str) -> str:
    return f"{SEPARATE_ACCOUNT}{warehouse}"


def pool_accounts(count: int) -> tuple[str, ...]:
    return tuple(f"{POOL_ACCOUNT}{number}" for number in range(1, count + 1))


def is_from_pool(service_account: str) -> bool:
    return service_account.startswith(POOL_ACCOUNT)


def account_prefix(service_account: str) -> str:
    """Returns how the folders of all warehouses with this service account start."""
    if not service_account.startswith((SEPARATE_ACCOUNT, POOL_ACCOUNT)):
        return SHARED_PREFIX
    return f"{SEPARATE_PREFIX}{service_account.removeprefix(SEPARATE_ACCOUNT)}_"
