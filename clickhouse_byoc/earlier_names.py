"""Makes the top-level names of earlier releases aliases of this package's modules.

`import components.aws.network` in a checkout then gives the same classes as
`import clickhouse_byoc.components.aws.network`. Only importing such a name activates this.
"""

import sys
from importlib import import_module
from importlib.abc import InspectLoader, Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from pkgutil import resolve_name
from types import CodeType, ModuleType
from typing import cast

PACKAGE = "clickhouse_byoc"
MOVED = {
    "control.operations.access_requests": "operations.access.requests",
    "control.operations.access_view": "operations.access.view",
    "control.operations.allowlist": "operations.services.allowlist",
    "control.operations.aws.clients": "infra.aws.clients",
    "control.operations.aws.credentials": "infra.aws.credentials",
    "control.operations.backup_view": "operations.backups.view",
    "control.operations.backups": "operations.backups.backups",
    "control.operations.copy_progress": "operations.services.copy_progress",
    "control.operations.deployments.account_check": "infra.preflight.account_check",
    "control.operations.deployments.layers": "infra.state_layers",
    "control.operations.deployments.pending_plan": "infra.pending.plan",
    "control.operations.deployments.pulumi_cli": "infra.pulumi_cli",
    "control.operations.deployments.site": "infra.site",
    "control.operations.deployments.stack_facts": "infra.stack_facts",
    "control.operations.deployments.stack_form": "infra.stack_form",
    "control.operations.errors": "errors",
    "control.operations.keeper_recovery": "operations.warehouses.keeper_recovery",
    "control.operations.query_settings": "contract.query_settings",
    "control.operations.query_shapes": "operations.services.query_shapes",
    "control.operations.restore_source": "operations.backups.restore_source",
    "control.operations.service_changes": "operations.services.changes",
    "control.operations.service_costs": "operations.services.costs",
    "control.operations.service_creation": "operations.services.creation",
    "control.operations.service_health": "operations.services.health",
    "control.operations.service_logs": "operations.services.logs",
    "control.operations.service_names": "operations.services.creation",
    "control.operations.service_queries": "operations.services.queries",
    "control.operations.service_rules": "operations.services.rules",
    "control.operations.service_scaling": "operations.services.scaling",
    "control.operations.service_state": "operations.services.state",
    "control.operations.service_view": "operations.services.view",
    "control.operations.services": "operations.services.services",
    "control.operations.this_machine": "common.this_machine",
    "control.operations.warehouse_upgrade": "operations.warehouses.upgrade",
    "control.operations.warehouse_view": "operations.warehouses.view",
    "control.operations.warehouses": "operations.warehouses.warehouses",
    "control.operations.weekly_schedule": "operations.services.weekly_schedule",
}
"""Modules that have moved since they were in `control`, by their earlier name."""
RENAMED = {
    "control.operations.deployments.program": {
        "access_steps": "operations.deployments.operator_access:change",
        "account_problems": "infra.preflight.before_up:account_problems",
        "checks_of_site": "infra.preflight.account:checks_of_site",
        "checks_of_stack": "infra.preflight.account:checks_of_stack",
        "compare_access": "operations.deployments.operator_access:compare",
        "configuration_of_site": "infra.preflight.account:configuration_of_site",
        "configuration_problems": "infra.config.file_problems:configuration_problems",
        "fixed_changes": "infra.fixed.guard:problems",
        "leftovers": "infra.orphans.search:find_leftovers",
        "onboarding_template": "operations.deployments.operator_access:onboarding_template",
        "operator_access": "operations.deployments.operator_access:show",
        "stack_defaults": "operations.projects.files:stack_defaults",
        "stack_facts": "infra.stack_facts:stack_facts",
        "write_program": "operations.projects.files:write_program",
    },
    "control.operations.backup_view": {"sized": "operations.backups.view:format_bytes"},
    "control.operations.deployments.environment": {
        "applied": "operations.deployments.environment:with_variables"
    },
    "control.operations.deployments.pending_plan": {
        "Fate": "infra.pending.plan:LookupStatus",
        "Settling": "infra.pending.plan:RecoveryPlan",
        "Sight": "infra.pending.plan:LookupResult",
    },
    "control.operations.deployments.unrecorded": {
        "take_in_lost": "operations.deployments.unrecorded:import_unrecorded"
    },
    "control.operations.verification.ownership": {
        "Owned": "operations.verification.ownership:OwnedObject"
    },
    "control.operations.pod_logs": {"merged": "operations.pod_logs:merge_streams"},
    "control.operations.redaction": {"redacted": "operations.redaction:redact"},
    "control.operations.service_state": {
        "deleted": "operations.services.state:is_deleted",
        "idle": "operations.services.state:is_idle",
        "running": "operations.services.state:is_running",
        "stopped": "operations.services.state:is_stopped",
    },
}
"""Classes and functions that have another name or module, as `module:name`, by earlier module."""


def add_alias(root: str) -> None:
    """Called by a top-level folder's `__init__.py`. Does nothing if imported within the package."""
    if "." not in root:
        sys.meta_path.insert(0, AliasFinder(root))


class AliasFinder(MetaPathFinder):
    def __init__(self, root: str) -> None:
        self.root = root

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        if name.partition(".")[0] != self.root or name == self.root:
            return None
        found = find_spec(f"{PACKAGE}.{MOVED.get(name) or name.removeprefix('control.')}")
        if found is None:
            return ModuleSpec(name, RenamedLoader()) if name in RENAMED else None
        spec = ModuleSpec(name, AliasLoader(found), origin=found.origin)
        spec.submodule_search_locations = found.submodule_search_locations
        return spec


class RenamedLoader(Loader):
    """Loads a module that no longer exists, with aliases for the names that it had."""

    def exec_module(self, module: ModuleType) -> None:
        add_renamed(module)


class AliasLoader(InspectLoader):
    def __init__(self, real: ModuleSpec) -> None:
        self.real = real

    def exec_module(self, module: ModuleType) -> None:
        """An empty package stays a module of its own, because a submodule may now have the name of
        a package."""
        real = import_module(self.real.name)
        if module.__name__ in RENAMED:
            vars(module).update(vars(real) | vars(module))
            add_renamed(module)
        elif not hasattr(real, "__path__") or not module.__name__.startswith("control."):
            sys.modules[module.__name__] = real

    def get_code(self, fullname: str) -> CodeType | None:
        """`python -m` needs this method."""
        return cast(InspectLoader, self.real.loader).get_code(self.real.name)

    def get_source(self, fullname: str) -> str | None:
        return cast(InspectLoader, self.real.loader).get_source(self.real.name)


def add_renamed(module: ModuleType) -> None:
    for name, place in RENAMED[module.__name__].items():
        setattr(module, name, resolve_name(f"{PACKAGE}.{place}"))
