"""Permissions to create encrypted data keys for warehouses, but not to decrypt them.

The key policy defines who can decrypt: servers, with a separate role.
"""

from clickhouse_byoc.permissions.aws.conditions import equals
from clickhouse_byoc.permissions.aws.rows import grants

DEPLOYMENT_CONTEXT = "byoc:deployment"
"""The encryption context of a data key, which decryption must match."""
KEYS = "arn:{partition}:kms:{region}:{account}:key/*"

DATA_KEYS = (
    *grants(  # the results are always encrypted
        "kms: GenerateDataKeyWithoutPlaintext ReEncryptFrom ReEncryptTo",
        KEYS,
        component="controller",
        conditions=(equals(f"kms:EncryptionContext:{DEPLOYMENT_CONTEXT}", "{name}"),),
    ),
    *grants(
        "kms: DescribeKey", KEYS, component="controller"
    ),  # reports that the key is no longer available
)
