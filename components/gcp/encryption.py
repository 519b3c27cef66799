"""The encryption layer: a Cloud KMS key for each purpose, which Google's service agents may use."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import timedelta

import pulumi
from pulumi_gcp import kms

from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.components.gcp.service_agents import KeyPurpose
from clickhouse_byoc.permissions.gcp.deployment import KEY_ROLE
from clickhouse_byoc.permissions.gcp.names import Scope


@dataclass(frozen=True, kw_only=True)
class EncryptionArgs:
    scope: Scope
    """The name and the place from which the names of the resources follow."""
    labels: Labels
    """Labels of the resources."""
    agents: Mapping[KeyPurpose, pulumi.Input[str]]
    """Google's service agent for each key, as an IAM member. Empty if the owner of the keys admits
    them."""
    data_keys: bool = False
    """Whether there is a key for the data keys of warehouses."""
    own_keys: Mapping[KeyPurpose, pulumi.Input[str]] = field(default_factory=dict)
    """Names of the customer's keys to use instead of new ones."""
    key_ring: str | None = None
    """The name of the key ring to create. By default it follows from the scope."""
    purposes: frozenset[KeyPurpose] = frozenset(KeyPurpose)
    """Limits the keys to these purposes, for example to that of the buckets."""
    rotation: timedelta = timedelta(days=365)
    """How often Cloud KMS rotates the created keys."""
    deletion_window: timedelta = timedelta(days=30)
    """How long a destroyed version of a key can still be restored."""
    protect_keys: bool = False
    """Whether Pulumi refuses to delete or replace the created keys."""


class Encryption(pulumi.ComponentResource):
    key_names: Mapping[KeyPurpose, pulumi.Output[str]]
    """Known only after the service agent may use the key, because Google checks that whenever a
    resource gets a key."""

    def __init__(
        self, name: str, args: EncryptionArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:Encryption", name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        wanted = [
            each
            for each in KeyPurpose
            if each in args.purposes and (args.data_keys or each is not KeyPurpose.TDE)
        ]
        missing = [purpose for purpose in wanted if purpose not in args.own_keys]
        ring = self._create_ring() if missing else None
        self.key_names = {
            purpose: self._usable(
                purpose, args.own_keys.get(purpose) or self._create(purpose, ring)
            )
            for purpose in wanted
        }
        self.register_outputs({"key_names": {p.value: key for p, key in self.key_names.items()}})

    def _create_ring(self) -> kms.KeyRing:
        scope = self._args.scope
        return kms.KeyRing(
            f"{self._name}-ring",
            name=self._args.key_ring or scope.prefix,
            project=scope.project,
            location=scope.region,
            opts=self._child,
        )

    def _create(self, purpose: KeyPurpose, ring: kms.KeyRing | None) -> pulumi.Output[str]:
        assert ring is not None
        key = kms.CryptoKey(
            f"{self._name}-{purpose.value}",
            name=purpose.value,
            key_ring=ring.id,
            purpose="ENCRYPT_DECRYPT",
            rotation_period=f"{int(self._args.rotation.total_seconds())}s",
            destroy_scheduled_duration=f"{int(self._args.deletion_window.total_seconds())}s",
            labels=self._args.labels.common(),
            opts=pulumi.ResourceOptions(parent=self, protect=self._args.protect_keys or None),
        )
        name: pulumi.Output[str] = key.id
        return name

    def _usable(self, purpose: KeyPurpose, key: pulumi.Input[str]) -> pulumi.Output[str]:
        if purpose not in self._args.agents:
            return pulumi.Output.from_input(key)
        grant = kms.CryptoKeyIAMMember(
            f"{self._name}-{purpose.value}-agent",
            crypto_key_id=key,
            role=KEY_ROLE,
            member=self._args.agents[purpose],
            opts=self._child,
        )
        name: pulumi.Output[str] = grant.crypto_key_id
        return name
