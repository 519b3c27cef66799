"""The steps of a run. Each can be repeated after a crash."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from clickhouse_byoc.errors import NoClusterError, OperationError
from clickhouse_byoc.infra.access.values import PhaseIdentities
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
from clickhouse_byoc.operations.deployments import lifecycle, removal
from clickhouse_byoc.operations.deployments.checks import check_account
from clickhouse_byoc.operations.deployments.data_at_stake import AtStake, remainder_lines
from clickhouse_byoc.operations.deployments.deployment import (
    Deployment,
    create_stack,
    open_deployment,
    recorded_state,
    remove_stack,
    stack_file,
)
from clickhouse_byoc.operations.deployments.failure import DeploymentFailedError
from clickhouse_byoc.operations.deployments.operation import Result
from clickhouse_byoc.operations.deployments.policy_packs import require_packs
from clickhouse_byoc.operations.deployments.runs import Options
from clickhouse_byoc.operations.deployments.service_removal import (
    FORGET_CLUSTER,
    backups_in_cluster,
    list_objects,
)
from clickhouse_byoc.permissions.phases import Phase
from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure, Run
from clickhouse_byoc.server.provisioning.deletion import (
    refuse_remaining,
    unknown_services_error,
    without_deleted,
)
from clickhouse_byoc.server.provisioning.infrastructures import change_stack_file, facts_of
from clickhouse_byoc.server.provisioning.phases import (
    operating_stack_file,
    provisioning_changes,
    require_phase,
)
from clickhouse_byoc.server.provisioning.projects import Projects, identities_of
from clickhouse_byoc.server.provisioning.runs.listener import RunListener
from clickhouse_byoc.server.provisioning.runs.queue import was_built
from clickhouse_byoc.server.provisioning.stack_file import Changes, with_engine_keys
from clickhouse_byoc.server.provisioning.stages import LEFTOVERS, SERVICES, Stage, Status


@dataclass(frozen=True, kw_only=True)
class Steps:
    database: Database
    projects: Projects
    infrastructure: Infrastructure
    run: Run
    environment: Mapping[str, str]
    listener: RunListener

    def up(self) -> None:
        wanted = self.infrastructure.stack_file
        if identities := identities_of(wanted):
            self._apply_with_least_access(wanted, identities)
        else:
            self._apply(wanted)
        with self.database.write() as session:
            session.get_one(Infrastructure, self.infrastructure.id).applied_stack_file = wanted

    def destroy(self) -> None:
        text, stack = self.infrastructure.stack_file, self.infrastructure.stack
        folder, identities = self._prepared_folder(text), identities_of(text)
        if identities and recorded_state(folder, stack, self.environment).get("resources"):
            require_phase(Phase.DEPROVISION, "The deletion", identities, self.environment)
        environment = {**self.environment, FORGET_CLUSTER: "true" if self.run.force else "false"}
        if self.run.deletes_data or not facts_of(text).keeps_data:
            self._refuse_services(removal.open_for_removal(folder, stack, environment))
            folder = self._prepared_folder(self._make_disposable())
            removal.unguard(folder, stack, environment, self.listener)
        deployment = removal.open_for_removal(folder, stack, environment)
        backups = backups_in_cluster(deployment)
        if deployment.state().get("resources"):
            removal.prepare(deployment, self.listener)
            self.listener.begin(SERVICES)
            check = partial(self._refuse_services, deployment)
            removal.destroy(deployment, listener=self.listener, last_check=check)
        self.listener.begin(LEFTOVERS)
        kept = replace(removal.data_of(deployment), backups=backups)
        self._report_leftovers(removal.leftovers(deployment), kept)
        if not deployment.state().get("resources"):
            remove_stack(deployment)
            self.projects.remove(self.infrastructure)

    def unlock(self) -> None:
        folder, stack = self.projects.folder(self.infrastructure), self.infrastructure.stack
        open_deployment(folder, stack, self.environment).stack.cancel()

    def _refuse_services(self, deployment: Deployment) -> None:
        """Asks the cluster itself, because services can appear after the request was checked."""
        try:
            cluster = deployment.cluster()
            cluster.version()
        except NoClusterError:  # it was never built, or is already deleted
            return
        except OperationError as error:
            if self.run.force:
                return
            raise unknown_services_error(self.infrastructure.display_name, error.problem) from error
        # The cluster responds, so a failed list stops the run, also with `force`.
        found = [without_deleted(list_objects(cluster, kind)) for kind in (SERVICE, WAREHOUSE)]
        refuse_remaining(*found, force=self.run.force)

    def _make_disposable(self) -> str:
        """Stores that the buckets are no longer guarded, and returns the stack file."""
        with self.database.write() as session:
            found = session.get_one(Infrastructure, self.infrastructure.id, with_for_update=True)
            change_stack_file(found, Changes(deletes_data=True), {})
            return found.stack_file

    def _apply_with_least_access(self, wanted: str, identities: PhaseIdentities) -> None:
        work = self._provisioning_work(identities)
        if work is None:
            require_phase(Phase.OPERATE, "This change", identities, self.environment)
            try:
                self._apply(operating_stack_file(wanted, identities))
            except DeploymentFailedError as error:
                # A new release can change more than the stack file shows.
                errors = "\n".join(each.message for each in error.outcome.progress.failures)
                is_denied = re.search(identities.denial, errors)
                if error.outcome.result is not Result.FAILED or not is_denied:
                    raise
                work = f"{error.problem}\nThe rest of this change"
                self.listener.restart()
            else:
                return
        require_phase(Phase.PROVISION, work, identities, self.environment)
        self._apply(wanted)

    def _provisioning_work(self, identities: PhaseIdentities) -> str | None:
        """Names the part of this run that is known to need the phase provision."""
        with self.database.read() as session:
            if not was_built(session, self.infrastructure.id):
                return "The build"
        wanted = self.infrastructure.stack_file
        applied = self.infrastructure.applied_stack_file or wanted
        keys = provisioning_changes(applied, wanted, identities)
        return f"The change of {' and '.join(keys)}" if keys else None

    def _apply(self, stack_text: str) -> None:
        folder, stack = self._prepared_folder(stack_text), self.infrastructure.stack
        deployment = lifecycle.open_checked(folder, stack, self.environment)
        check_account(deployment)
        lifecycle.prepare(deployment, listener=self.listener)
        lifecycle.up(deployment, Options(policy_packs=require_packs(folder)), self.listener)

    def _prepared_folder(self, stack_text: str) -> Path:
        folder = self.projects.run_folder(self.infrastructure, stack_text)
        stack = self.infrastructure.stack
        provider = self.projects.settings.provisioning.secrets_provider
        create_stack(folder, stack, self.environment, provider)
        self._keep_engine_keys(stack_file(folder, stack).read_text())
        return folder

    def _keep_engine_keys(self, written: str) -> None:
        with self.database.write() as session:
            found = session.get_one(Infrastructure, self.infrastructure.id, with_for_update=True)
            found.stack_file = with_engine_keys(found.stack_file, written)

    def _report_leftovers(self, found: removal.Leftovers, kept: AtStake) -> None:
        lines = [] if found.is_clean else [*found.lines]
        messages = [] if found.is_clean else ["Some resources remain, or could not be checked."]
        if kept.guarded:
            messages.append("The buckets with your data were kept.")
            messages += remainder_lines(kept)
            lines += [f"bucket {name}" for name in kept.guarded]
        stages = tuple(Stage(name=line, status=Status.READY) for line in lines)
        self.listener.end(" ".join(messages), stages)
