"""Change the number of Keeper members, one at a time and only after verifying each step.

An empty voting member could elect another empty one, and the data that both lost would be gone. So
a member may only start empty while no other member knows it. The others add it once it is running,
and from then on it does not start without its volume. It opens its ports once it has been added.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from enum import StrEnum

from clickhouse_byoc.contract.keeper_ensemble import Ensemble, Member, Standing, first_members
from clickhouse_byoc.scaling.steps import Reason

RESEND_AFTER = timedelta(minutes=5)
"""A configuration reaches a pod within two minutes, and is applied within seconds."""


class KeeperRole(StrEnum):
    LEADER = "leader"
    FOLLOWER = "follower"
    NONE = "none"


@dataclass(frozen=True, kw_only=True)
class KeeperReport:
    """State reported by a member; the leader also reports on its followers."""

    role: KeeperRole = KeeperRole.NONE
    followers: int = 0
    """Counts only followers that answered recently, so a dead member looks like a removed one."""
    synced: int = 0
    znodes: int = 0
    voters: frozenset[int] = frozenset()
    """The committed membership, including members that are down. Empty if it is unknown."""
    voters_error: str = ""


@dataclass(frozen=True, kw_only=True)
class MemberSeen:
    report: KeeperReport | None = None
    address: str = ""
    runs: bool = False
    """The member's process has started, whether or not it already responds."""
    ready: bool = False
    has_pod: bool = False
    lost: bool = False
    """The member's pod does not start because the volume is empty."""
    has_volume: bool = False
    volume_ending: bool = False

    @property
    def serves(self) -> bool:
        return self.report is not None and self.report.role is not KeeperRole.NONE


NOTHING = MemberSeen()


@dataclass(frozen=True, kw_only=True)
class EnsembleSeen:
    wanted: int
    ensemble: Ensemble
    now: datetime
    members: Mapping[int, MemberSeen] = field(default_factory=dict)
    rolling: bool = False
    """The ensemble's pods are being replaced with a new image."""

    def of(self, number: int) -> MemberSeen:
        return self.members.get(number, NOTHING)

    @property
    def lost(self) -> tuple[int, ...]:
        return tuple(n for n in self.ensemble.listed if self.of(n).lost)


@dataclass(frozen=True, kw_only=True)
class MemberStep:
    """State to record next, or the reason to wait."""

    reason: Reason
    ensemble: Ensemble
    message: str = ""
    delete_volume: int | None = None


def next_member_step(seen: EnsembleSeen) -> MemberStep:
    rules = (
        clear_volumes,
        found_ensemble,
        remove_member,
        add_member,
        forget_lost_member,
        dismissal,
        prepare_member,
        shrink_ensemble,
        grow_ensemble,
    )
    for rule in rules:
        step = rule(seen)
        if step is not None:
            return step
    return wait(seen, Reason.STEADY)


def clear_volumes(seen: EnsembleSeen) -> MemberStep | None:
    """A recovery has dismissed all members. The new ones start once no old volume is left."""
    if len(seen.ensemble.numbers_with({Standing.DISMISSED})) < len(seen.ensemble.members):
        return None
    if any(look.has_pod or look.volume_ending for look in seen.members.values()):
        return wait(seen, Reason.MEMBER_ENDING, "waiting for pods and volumes to be deleted")
    if volumes := [number for number, look in seen.members.items() if look.has_volume]:
        step = wait(seen, Reason.MEMBER_ENDING, f"the volume of member {volumes[0]}")
        return replace(step, delete_volume=volumes[0])
    return MemberStep(reason=Reason.MEMBER_MADE, ensemble=first_members(seen.wanted))


def found_ensemble(seen: EnsembleSeen) -> MemberStep | None:
    """All initial members must be ready at the same time before anything relies on them."""
    if seen.ensemble.founded:
        return None
    missing = [n for n in seen.ensemble.listed if not seen.of(n).ready]
    if missing:
        return wait(seen, Reason.KEEPER_NOT_READY, f"{describe_members(missing)} not ready yet")
    ensemble = seen.ensemble.all_as(Standing.MEMBER, seen.now)
    return MemberStep(reason=Reason.KEEPER_FOUNDED, ensemble=ensemble)


def remove_member(seen: EnsembleSeen) -> MemberStep | None:
    member = first(seen, Standing.LEAVING)
    if member is None:
        return None
    number, listed = member.number, seen.ensemble.listed
    missing = not_counted(seen, listed)
    if missing and is_needed(seen, number):
        return become(
            seen, number, Standing.JOINING, Reason.MEMBER_JOINS, "needed again for a majority"
        )
    if missing:
        return resend_configuration(seen, member, Reason.MEMBER_LEAVES, missing)
    surplus = number == seen.ensemble.largest and number > seen.wanted
    if seen.of(number).lost and not surplus:
        return become(
            seen,
            number,
            Standing.PREPARING,
            Reason.MEMBER_LEFT,
            "starting over",
        )
    if number == seen.ensemble.largest:
        return become(seen, number, Standing.DISMISSED, Reason.MEMBER_LEFT)
    message = f"member {number} has been removed and rejoins once its volume is empty"
    return wait(seen, Reason.MEMBER_STARTING, message)


def is_needed(seen: EnsembleSeen, number: int) -> bool:
    """Checks whether the member still votes, and the others have no majority without it because
    some lost their data."""
    listed = seen.ensemble.listed
    serving = sum(seen.of(n).serves for n in listed)
    return (
        bool(seen.lost) and 2 * serving <= len(listed) and not not_counted(seen, (*listed, number))
    )


def add_member(seen: EnsembleSeen) -> MemberStep | None:
    member = first(seen, Standing.JOINING)
    if member is None:
        return None
    number = member.number
    missing = not_caught_up(seen, number)
    if not missing:
        return become(seen, number, Standing.MEMBER, Reason.MEMBER_JOINED)
    if seen.of(number).lost:
        return become(seen, number, Standing.LEAVING, Reason.MEMBER_LOST, "its volume is empty")
    counted = not not_counted(seen, seen.ensemble.listed)
    given_up = number > seen.wanted or (bool(seen.lost) and not counted)
    if given_up and number == seen.ensemble.largest:
        return become(seen, number, Standing.LEAVING, Reason.MEMBER_GIVEN_UP)
    return resend_configuration(seen, member, Reason.MEMBER_CATCHING_UP, missing)


def forget_lost_member(seen: EnsembleSeen) -> MemberStep | None:
    """A member that lost its volume is removed before it may start over under the same number."""
    if not seen.lost:
        return None
    number = seen.lost[0]
    missing = not_proven(ignoring_rollout(seen), seen.ensemble.listed, without=seen.lost)
    if missing:
        return wait(seen, Reason.MEMBER_LOST, f"the volume of member {number} is empty; {missing}")
    return become(seen, number, Standing.LEAVING, Reason.MEMBER_LOST, "its volume is empty")


def dismissal(seen: EnsembleSeen) -> MemberStep | None:
    member = first(seen, Standing.DISMISSED)
    if member is None:
        return None
    number, look = member.number, seen.of(member.number)
    if look.has_pod or look.volume_ending:
        what = "pod" if look.has_pod else "volume"
        return wait(
            seen, Reason.MEMBER_ENDING, f"waiting for the {what} of member {number} to be deleted"
        )
    missing = not_counted(seen, seen.ensemble.listed)
    if missing and look.has_volume:
        # It was added while it was being given up, and is needed for the vote to remove it.
        return become(seen, number, Standing.LEAVING, Reason.MEMBER_LEAVES, missing)
    if look.has_volume:
        return MemberStep(
            reason=Reason.MEMBER_ENDING,
            ensemble=seen.ensemble,
            message=f"the volume of member {number}",
            delete_volume=number,
        )
    message = f"member {number}"
    return MemberStep(
        reason=Reason.MEMBER_GONE, ensemble=seen.ensemble.without_member(number), message=message
    )


def prepare_member(seen: EnsembleSeen) -> MemberStep | None:
    member = first(seen, Standing.PREPARING)
    if member is None:
        return None
    number = member.number
    if number > seen.wanted:
        if number < seen.ensemble.largest:
            return None  # higher numbers are removed first
        return become(seen, number, Standing.DISMISSED, Reason.MEMBER_GIVEN_UP)
    if not seen.of(number).runs:
        return wait(seen, Reason.MEMBER_STARTING, f"member {number} is not running yet")
    missing = not_proven(ignoring_rollout(seen), seen.ensemble.listed)
    if missing:
        return wait(seen, Reason.KEEPER_NOT_SYNCED, missing)
    return become(seen, number, Standing.JOINING, Reason.MEMBER_JOINS)


def shrink_ensemble(seen: EnsembleSeen) -> MemberStep | None:
    """Remove the last member. If it is the leader, Keeper transfers the leadership first."""
    number = seen.ensemble.largest
    if number <= seen.wanted:
        return None
    missing = not_proven(seen, seen.ensemble.listed)
    if missing:
        return wait(seen, Reason.KEEPER_NOT_SYNCED, missing)
    return become(seen, number, Standing.LEAVING, Reason.MEMBER_LEAVES)


def grow_ensemble(seen: EnsembleSeen) -> MemberStep | None:
    number = seen.ensemble.largest + 1
    if number > seen.wanted:
        return None
    if seen.of(number).has_volume:
        message = (
            f"the volume of an earlier member {number} still exists: delete its"
            " PersistentVolumeClaim"
        )
        return wait(seen, Reason.MEMBER_STARTING, message)
    missing = not_proven(seen, seen.ensemble.listed)
    if missing:
        return wait(seen, Reason.KEEPER_NOT_SYNCED, missing)
    return become(seen, number, Standing.PREPARING, Reason.MEMBER_MADE)


def ignoring_rollout(seen: EnsembleSeen) -> EnsembleSeen:
    """The rolling update waits until every member is ready, so a member that is not ready must not
    wait for the rolling update."""
    return replace(seen, rolling=False)


def not_proven(seen: EnsembleSeen, listed: Collection[int], without: Collection[int] = ()) -> str:
    """Returns why these members are not one ensemble that is in sync; empty if they are."""
    silent = [n for n in listed if not seen.of(n).serves and n not in without]
    if silent:
        return f"{describe_members(silent)} not serving"
    if 2 * len(without) >= len(listed):
        return "too few members still have their data for a majority"
    if seen.rolling:
        return "the pods are being replaced one at a time"
    return not_counted(seen, listed) or not_synced(seen, listed, len(listed) - 1 - len(without))


def not_caught_up(seen: EnsembleSeen, number: int) -> str:
    """Other members may be down. What matters is whether this one has been added and is up to
    date."""
    listed = seen.ensemble.listed
    if not seen.of(number).serves:
        return f"member {number} is not serving yet"
    silent = [n for n in listed if not seen.of(n).serves]
    return not_counted(seen, listed) or not_synced(seen, listed, len(listed) - 1 - len(silent))


def not_counted(seen: EnsembleSeen, listed: Collection[int]) -> str:
    """Returns why none of these members leads exactly this ensemble; empty if one does."""
    leaders = leaders_of(seen, listed)
    if len(leaders) != 1:
        return (
            f"{describe_members(leaders)} all leading" if leaders else "the ensemble has no leader"
        )
    leader = seen.of(leaders[0]).report or KeeperReport()
    if not leader.voters:
        return f"the leader's list of members cannot be read: {leader.voters_error}"
    if leader.voters != set(listed):
        return f"Keeper has {describe_members(leader.voters)} instead of {describe_members(listed)}"
    return ""


def not_synced(seen: EnsembleSeen, listed: Collection[int], synced: int) -> str:
    leader = seen.of(leaders_of(seen, listed)[0]).report or KeeperReport()
    if leader.followers < synced:
        return f"{leader.followers} of {synced} followers answer the leader"
    if leader.synced < synced:
        return f"{leader.synced} of {synced} followers are in sync"
    reports = {n: seen.of(n).report for n in listed if seen.of(n).serves}
    behind = [n for n, report in reports.items() if report and 2 * report.znodes < leader.znodes]
    return f"{describe_members(behind)} missing nodes that the leader has" if behind else ""


def leaders_of(seen: EnsembleSeen, listed: Collection[int]) -> list[int]:
    reports = {n: seen.of(n).report for n in listed}
    return [n for n, report in reports.items() if report and report.role is KeeperRole.LEADER]


def first(seen: EnsembleSeen, standing: Standing) -> Member | None:
    return next((m for m in seen.ensemble.members if m.standing is standing), None)


def become(
    seen: EnsembleSeen, number: int, standing: Standing, reason: Reason, why: str = ""
) -> MemberStep:
    changed = Member(number=number, standing=standing, since=seen.now)
    message = f"member {number}: {why}" if why else f"member {number}"
    return MemberStep(reason=reason, ensemble=seen.ensemble.with_one(changed), message=message)


def resend_configuration(
    seen: EnsembleSeen, member: Member, reason: Reason, missing: str
) -> MemberStep:
    """Send the configuration again, because it may have arrived while there was no leader."""
    message = f"member {member.number}: {missing}"
    if member.since is not None and seen.now - member.since < RESEND_AFTER:
        return wait(seen, reason, message)
    changed = replace(member, since=seen.now, tellings=member.tellings + 1)
    return MemberStep(reason=reason, ensemble=seen.ensemble.with_one(changed), message=message)


def wait(seen: EnsembleSeen, reason: Reason, message: str = "") -> MemberStep:
    return MemberStep(reason=reason, ensemble=seen.ensemble, message=message)


def describe_members(numbers: Collection[int]) -> str:
    word = "member" if len(numbers) == 1 else "members"
    return f"{word} {', '.join(str(number) for number in sorted(numbers))}"
