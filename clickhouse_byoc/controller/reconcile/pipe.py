"""One pass over a pipe: observe, decide, take one step and report."""

from contextlib import suppress
from dataclasses import replace
from datetime import timedelta

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.destinations import DestinationError, check_source
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.status import BadFile, PipePhase
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.pipes.objects import WAREHOUSE_NOTE
from clickhouse_byoc.controller.pipes.source import PipeRefusedError, Site, StepPendingError
from clickhouse_byoc.controller.pipes.tools import PipeTools
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.warehouses.pipes.connection import without_credentials
from clickhouse_byoc.warehouses.pipes.decision import (
    PipeAction,
    PipeDecision,
    after_error,
    decide,
    find_obstacle,
    next_status,
)
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading

SOON, WHILE_READING, AT_REST = timedelta(seconds=1), timedelta(seconds=3), timedelta(seconds=60)
"""WHILE_READING bounds how long a failing view repeats rows."""
RESTING_PHASES = (PipePhase.STOPPED, PipePhase.COMPLETED, PipePhase.FAILED)
WARNING_PHASES = (PipePhase.DEGRADED, PipePhase.FAILED)
NO_REPLICA = Problem(
    reason="NoReplicaServes", message="waiting for a replica of the warehouse that can clean up"
)

log = structlog.get_logger("pipes")


def reconcile_pipe(key: Key, world: World) -> timedelta | None:
    """Runs one pass. Returns the time until the next one, or None if the pipe is gone."""
    tools = world.pipes
    pipe = tools.objects.pipe(key) if tools else None
    if tools is None or pipe is None or (pipe.deleting and not pipe.finalizing):
        return None
    if not pipe.finalizing:
        tools.objects.set_finalizer(pipe, present=True)
    site = tools.objects.site(pipe, world.cluster, world.clock())
    if pipe.kind not in tools.drivers:
        raise ClusterError(f"this controller cannot run a pipe from {pipe.kind}")
    reading, decision = Reading(figures=pipe.status.figures), None
    try:
        reading = with_warehouse_noted(tools.drivers[pipe.kind].observe(site), site)
        decision = decide(pipe, obstacle_of(site), reading)
        if must_record_first(pipe, decision, reading):
            site = report(site, decision, reading, tools)
        if decision.action is not PipeAction.WAIT:
            world.journal.metrics.steps.labels("Pipe", decision.action, decision.reason).inc()
        if take_step(decision.action, site, tools):
            tools.objects.set_finalizer(pipe, present=False)
            return None
    except StepPendingError:
        return SOON
    except ClusterError as error:
        world.journal.metrics.failures.labels("Pipe", type(error).__name__).inc()
        report(site, decision_after(error, site.pipe, decision), reading, tools)
        return WHILE_READING
    if decision.action is PipeAction.REMOVE and site.warehouse and not site.writers:
        if site.service is None:
            tools.objects.wake_primary(pipe, site.warehouse)
        report(site, replace(decision, problem=NO_REPLICA), reading, tools)
        return WHILE_READING
    report(site, decision, reading, tools)
    if decision.action is not PipeAction.WAIT:
        return SOON
    return AT_REST if decision.phase in RESTING_PHASES else WHILE_READING


def obstacle_of(site: Site) -> Problem | None:
    serves = bool(site.serving and site.login)
    return find_obstacle(site.pipe, site.service, site.warehouse, site.credentials, serves=serves)


def with_warehouse_noted(reading: Reading, site: Site) -> Reading:
    if site.warehouse is None:
        return reading
    note = {WAREHOUSE_NOTE: f"{site.warehouse.uid} {site.warehouse.name}"}
    return replace(reading, notes={**reading.notes, **note})


def must_record_first(pipe: Pipe, decision: PipeDecision, reading: Reading) -> bool:
    """Returns whether the status must be written before the step, because halting a pipe removes
    the evidence of why it ended."""
    noted = any(pipe.status.notes.get(name, "") != value for name, value in reading.notes.items())
    return noted or decision.phase in (PipePhase.FAILED, PipePhase.COMPLETED)


def take_step(action: PipeAction, site: Site, tools: PipeTools) -> bool:
    """Takes the step, and returns whether nothing is left of the pipe."""
    driver = tools.drivers[site.pipe.kind]
    if action is PipeAction.START:
        check_destinations(site, tools)
        driver.start(site)
    elif action is PipeAction.HALT:
        driver.halt(site)
    return action is PipeAction.REMOVE and driver.remove(site)


def check_destinations(site: Site, tools: PipeTools) -> None:
    """Refuses a source outside the destinations. A pipe that already reads is not checked, because
    one bad answer of DNS must not end it."""
    if site.pipe.is_current and site.pipe.status.phase is not PipePhase.PROVISIONING:
        return
    try:
        for address in site.pipe.source.addresses:
            check_source(site.deployment.destinations, address, tools.resolve)
    except DestinationError as error:
        raise PipeRefusedError("DestinationRefused", f"{error.problem} {error.remedy}") from error


def decision_after(error: ClusterError, pipe: Pipe, decided: PipeDecision | None) -> PipeDecision:
    starting = decided is not None and decided.action is PipeAction.START
    if isinstance(error, PipeRefusedError) and starting:
        return PipeDecision(PipeAction.HALT, PipePhase.FAILED, error.problem)
    return after_error(pipe, decided, Problem(reason=type(error).__name__, message=str(error)))


def report(site: Site, decision: PipeDecision, reading: Reading, tools: PipeTools) -> Site:
    def hide(text: str) -> str:
        return without_credentials(text, site.credentials)

    if problem := decision.problem:
        decision = replace(decision, problem=replace(problem, message=hide(problem.message)))
    if reading.bad_files:
        bad = (BadFile(path=each.path, error=hide(each.error)) for each in reading.bad_files)
        reading = replace(reading, bad_files=tuple(bad))
    before = site.pipe.status
    pipe = tools.objects.report(site.pipe, next_status(site.pipe, decision, reading, site.now))
    after = pipe.status
    if (after.phase, after.reason) != (before.phase, before.reason):
        log.info("pipe", pipe=pipe.name, phase=after.phase, reason=after.reason)
        with suppress(ClusterError):  # the status and the log have it
            tools.objects.announce(pipe, site.now, warning=after.phase in WARNING_PHASES)
    return replace(site, pipe=pipe)
