"""Kubernetes accounts of warehouses that have folders of their own."""

from dataclasses import dataclass
from typing import Any

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.server_accounts import create_server_account
from clickhouse_byoc.contract.names import GROUP, NAMESPACE
from clickhouse_byoc.contract.separation import SEPARATE_ACCOUNT, separate_account

GUARD = "byoc-warehouses-keep-their-folders"


@dataclass(frozen=True, kw_only=True)
class ServerAccountsArgs:
    deployment: Deployment
    warehouses: tuple[str, ...]
    """The warehouses that have a role of their own."""
    pool: tuple[str, ...] = ()
    after: tuple[pulumi.Resource, ...] = ()
    """Resources that must exist first: `Platform.foundation` and the pod identities."""


class ServerAccounts(pulumi.ComponentResource):
    """An account selects a warehouse's folders, so an admission policy refuses to change it."""

    def __init__(
        self, name: str, args: ServerAccountsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:ServerAccounts", name, None, opts)
        child = pulumi.ResourceOptions(parent=self, depends_on=list(args.after))
        for account in args.pool:
            create_server_account(name, args.deployment, account, {}, child)
        if args.warehouses:
            self._create_listed(name, args, child)
        self.register_outputs({})

    def _create_listed(
        self, name: str, args: ServerAccountsArgs, child: pulumi.ResourceOptions
    ) -> None:
        for warehouse in args.warehouses:
            account = separate_account(warehouse)
            k8s.core.v1.ServiceAccount(
                f"{name}-{warehouse}",
                metadata=metadata(args.deployment, account, "server", namespace=NAMESPACE),
                automount_service_account_token=False,
                opts=child,
            )
        guard = metadata(args.deployment, GUARD, "server")
        policy = k8s.admissionregistration.v1.ValidatingAdmissionPolicy(
            f"{name}-guard", metadata=guard, spec=guard_spec(args.warehouses), opts=child
        )
        k8s.admissionregistration.v1.ValidatingAdmissionPolicyBinding(
            f"{name}-guard",
            metadata=guard,
            spec={"policy_name": GUARD, "validation_actions": ["Deny"]},
            opts=pulumi.ResourceOptions(parent=self, depends_on=[policy]),
        )


def guard_spec(warehouses: tuple[str, ...]) -> dict[str, Any]:
    old, new = (f"{each}.?spec.?serviceAccount.orValue('')" for each in ("oldObject", "object"))
    writes = {
        "api_groups": [GROUP],
        "api_versions": ["*"],
        "operations": ["CREATE", "UPDATE"],
        "resources": ["warehouses"],
    }
    return {
        "failure_policy": "Fail",
        "match_constraints": {"resource_rules": [writes]},
        "validations": [
            {
                "expression": f"request.operation == 'CREATE' || {old} == {new}"
                f" || !({old}.startsWith('{SEPARATE_ACCOUNT}')"
                f" || {new}.startsWith('{SEPARATE_ACCOUNT}'))",
                "message": f"spec.serviceAccount cannot change to or from {SEPARATE_ACCOUNT}NAME,"
                " which selects the folders of the data: keep it, or create another warehouse",
            },
            *(
                {
                    "expression": f"request.operation != 'CREATE' || request.name != '{name}'"
                    f" || {new} == '{separate_account(name)}'",
                    "message": f"byoc:storage.warehouseBuckets lists {name}: add it to"
                    f" byoc:warehouses, or set spec.serviceAccount to {separate_account(name)}",
                }
                for name in warehouses
            ),
        ],
    }
