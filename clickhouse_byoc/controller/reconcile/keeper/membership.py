"""Observe the Keeper ensemble of a warehouse and choose the next change of its members."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta

from clickhouse_byoc.contract.keeper_ensemble import Standing, first_members
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.releases import Images
from clickhouse_byoc.contract.service_status import State
from clickhouse_byoc.controller.cluster import Cluster, WarehouseObservation
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.steps import Action, Reason, Step
from clickhouse_byoc.warehouses.keeper.members import (
    EnsembleSeen,
    MemberSeen,
    MemberStep,
    next_member_step,
)

SHORT_RECHECK, LONG_RECHECK = timedelta(seconds=2), timedelta(seconds=60)


def with_members(warehouse: Warehouse, cluster: Cluster) -> Warehouse:
    """Returns the warehouse with a record of its Keeper members, and creates a missing record.

    The pods of an existing ensemble are recorded as members, and those of a new one as founders.
    """
    if warehouse.recorded.members:
        return warehouse
    pods = cluster.keeper_pods(warehouse)
    standing = Standing.FOUNDING if pods is None else Standing.MEMBER
    count = warehouse.keeper.replicas if pods is None else pods
    return replace(warehouse, recorded=first_members(count, standing))


def images_during_change(recorded: Warehouse, upgraded: Images) -> Images:
    """Finish adding or removing members before upgrading the image."""
    changing = recorded.recorded.founded and not recorded.recorded.settled
    if changing and recorded.images.keeper:
        return replace(upgraded, keeper=recorded.images.keeper)
    return upgraded


def member_step(warehouse: Warehouse, observed: WarehouseObservation, world: World) -> MemberStep:
    seen = EnsembleSeen(
        wanted=warehouse.keeper.replicas,
        ensemble=warehouse.ensemble,
        now=world.clock(),
        members=observed.members,
        rolling=observed.rolling,
    )
    if needs_reports(seen):
        seen = replace(seen, members=with_reports(observed.members, world))
    return next_member_step(seen)


def needs_reports(seen: EnsembleSeen) -> bool:
    """Returns whether the next step depends on reports from the members."""
    ensemble = seen.ensemble
    as_wanted = ensemble.settled and len(ensemble.members) == seen.wanted
    return ensemble.founded and (not as_wanted or bool(seen.lost))


def with_reports(members: Mapping[int, MemberSeen], world: World) -> dict[int, MemberSeen]:
    addresses = {n: member.address for n, member in members.items() if member.address}
    answers = world.ask(world.keepers.of, addresses.values())
    reports = dict(zip(addresses, answers, strict=True))
    return {n: replace(member, report=reports.get(n)) for n, member in members.items()}


def step_from(decided: MemberStep, warehouse: Warehouse) -> Step:
    action = Action.WAIT
    if decided.delete_volume is not None:
        action = Action.DELETE_VOLUME
    elif decided.ensemble != warehouse.ensemble:
        action = Action.RECORD_MEMBERS
    return Step(
        action=action,
        reason=decided.reason,
        state=State.DONE,
        message=decided.message,
        look_again=LONG_RECHECK if decided.reason is Reason.STEADY else SHORT_RECHECK,
    )
