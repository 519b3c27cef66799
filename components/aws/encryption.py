"""The encryption layer: a KMS key for each purpose, created here or owned by the customer."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import timedelta

import pulumi
from pulumi_aws import kms

from clickhouse_byoc.components.aws.key_policies import KEYS, KeyPurpose, KeySpec, key_policy
from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.permissions.aws.documents import to_json
from clickhouse_byoc.permissions.aws.names import Scope


@dataclass(frozen=True, kw_only=True)
class EncryptionArgs:
    scope: Scope
    """The name and the place from which the names of the resources follow."""
    tags: Tags
    """Tags of the resources."""
    own_keys: Mapping[KeyPurpose, pulumi.Input[str]] = field(default_factory=dict)
    """ARNs of the customer's keys to use instead of new ones."""
    tde: bool = False
    """Whether servers encrypt data with their own data keys."""
    purposes: frozenset[KeyPurpose] = frozenset(KeyPurpose)
    """Limits the keys to these purposes, for example to that of the buckets."""
    rotation: timedelta = timedelta(days=365)
    """How often KMS rotates the created keys."""
    deletion_window: timedelta = timedelta(days=30)
    """How long a deleted key can still be restored."""
    protect_keys: bool = False
    """Whether Pulumi refuses to delete or replace the created keys."""


class Encryption(pulumi.ComponentResource):
    """Keys, by purpose."""

    key_arns: Mapping[KeyPurpose, pulumi.Output[str]]

    def __init__(
        self, name: str, args: EncryptionArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:Encryption", name, None, opts)
        self.key_arns = {
            spec.purpose: pulumi.Output.from_input(args.own_keys[spec.purpose])
            if spec.purpose in args.own_keys
            else self._create(f"{name}-{spec.purpose.value}", spec, args)
            for spec in KEYS
            if spec.purpose in args.purposes and (args.tde or not spec.optional)
        }
        self.register_outputs({"key_arns": {k.value: arn for k, arn in self.key_arns.items()}})

    def _create(self, name: str, spec: KeySpec, args: EncryptionArgs) -> pulumi.Output[str]:
        child = pulumi.ResourceOptions(parent=self)
        alias = f"{args.scope.prefix}-{spec.purpose.value}"
        key = kms.Key(
            name,
            description=f"{spec.description}: deployment {args.scope.name}",
            policy=to_json(key_policy(spec, args.scope)),
            enable_key_rotation=True,
            rotation_period_in_days=args.rotation.days,
            deletion_window_in_days=args.deletion_window.days,
            tags=args.tags.named(alias),
            opts=pulumi.ResourceOptions(parent=self, protect=args.protect_keys or None),
        )
        kms.Alias(name, name=f"alias/{alias}", target_key_id=key.key_id, opts=child)
        arn: pulumi.Output[str] = key.arn
        return arn
