"""One pass over all requests for access: close first, then report, then open."""

from collections.abc import Sequence, Set
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

import structlog

from clickhouse_byoc.access.decision import (
    AccessReason,
    decide,
    final_state,
    needs_credentials,
    next_check_delay,
)
from clickhouse_byoc.access.log import log_of
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.access_request import OPEN_PHASES, AccessRequest, Phase, State
from clickhouse_byoc.contract.access_scopes import IN_SQL, roles_for
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.system_tables import tables_for
from clickhouse_byoc.controller.access_interfaces import Session
from clickhouse_byoc.controller.cluster import Key, Login, Peer
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.replicas import PodPhase

RETRY_DELAY = timedelta(seconds=5)

log = structlog.get_logger("controller")


class AccessError(ClusterError):
    """Access cannot be opened for now. The requester sees the message."""


@dataclass(frozen=True, kw_only=True)
class Database:
    """The warehouse of a service."""

    warehouse: Warehouse
    login: Login
    peers: Sequence[Peer]
    """Replicas that serve clients."""
    running: Sequence[Peer]
    """The serving replicas, and those that are being added or removed. The database user can log in
    to all of them."""


def reconcile_access(key: Key, world: World) -> timedelta | None:
    objects, now = world.access.objects, world.clock()
    policy, requests = objects.policy(), objects.requests()
    rulings = {request.name: decide(request, policy, now) for request in requests}
    wanted = {r.uid for r in requests if rulings[r.name].state.phase in OPEN_PHASES}
    open_still = close_others(wanted, world)
    states = []
    for request in requests:
        ruling = rulings[request.name]
        state = ruling.state
        if state.phase in OPEN_PHASES:
            state = try_open_session(request, state, world, now)
        elif request.uid in open_still:
            continue  # it is over only when nobody can use it
        objects.report(request, state, log_of(request, ruling, state, now))
        states.append(state)
    settled = not open_still and all(state.phase is not Phase.APPROVED for state in states)
    delay = next_check_delay(states, now)
    return delay if settled else min(RETRY_DELAY, delay or RETRY_DELAY)


def close_others(wanted: Set[str], world: World) -> Set[str]:
    """Closes the sessions of requests that are over or deleted, and returns the requests for which
    this failed."""
    failed = set()
    for session in world.access.objects.sessions():
        if session.request_uid in wanted:
            continue
        try:
            close(session, world)
        except ClusterError as error:
            failed.add(session.request_uid)
            log.warning("cannot close access", session=session.name, error=str(error))
    return failed


def close(session: Session, world: World) -> None:
    """Closes a session. While all services of its warehouse are asleep, the database user cannot be
    dropped, but nobody can use it either. The account then stays as a reminder."""
    objects = world.access.objects
    objects.revoke(session)
    found = world.cluster.warehouse(Key(NAMESPACE, session.warehouse))
    if session.warehouse and found is not None:
        database = database_of(found[0], world)
        if not database.peers:
            return
        world.access.sql.remove(database.login, database.peers[0], session)
    objects.delete_account(session)
    log.info("access closed", session=session.name)


def try_open_session(request: AccessRequest, state: State, world: World, now: datetime) -> State:
    """Opens or maintains the session. If something prevents that for now, returns the same state
    with a message."""
    try:
        if state.phase is Phase.ACTIVE:
            return maintain_session(request, state, world, now)
        return open_session(request, state, world)
    except ClusterError as error:
        log.warning("cannot open access", request=request.name, error=str(error))
        return replace(state, message=str(error))


def open_session(request: AccessRequest, state: State, world: World) -> State:
    """The requester can read the credentials only after everything else has succeeded."""
    objects = world.access.objects
    database = database_for(request, world)
    warehouse = database.warehouse.name if database else ""
    user = objects.create(request, warehouse)
    if database is not None:
        admit_to_database(request, state, user, database, world)
    until = state.expires_at
    if has_roles(request) and until is not None:
        until = objects.renew_token(request, until)
    objects.open_path(request, warehouse)
    objects.admit(request)
    log.info("access opened", request=request.name, requester=request.requester)
    return replace(state, phase=Phase.ACTIVE, message="", credentials_until=until)


def maintain_session(request: AccessRequest, state: State, world: World, now: datetime) -> State:
    """Renews the token in time, and ends access to a database that has become too open."""
    database = database_for(request, world)
    if database is not None:
        user = world.access.objects.login(request)
        if (problem := exposure_problem(user, database, world)) is not None:
            return final_state(state, Phase.ENDED, AccessReason.TOO_OPEN, now, problem)
    if has_roles(request) and state.expires_at and needs_credentials(state, now):
        until = world.access.objects.renew_token(request, state.expires_at)
        return replace(state, message="", credentials_until=until)
    return replace(state, message="")


def has_roles(request: AccessRequest) -> bool:
    return bool(roles_for(request.scopes, service=bool(request.service)))


def database_for(request: AccessRequest, world: World) -> Database | None:
    """Returns the request's database, or None if the request is not about one."""
    if not (request.service and request.scopes & IN_SQL):
        return None
    service = world.cluster.service(Key(NAMESPACE, request.service))
    found = world.cluster.warehouse(Key(NAMESPACE, service[0].warehouse)) if service else None
    if found is None:
        raise AccessError(f"there is no service {request.service}")
    return database_of(found[0], world)


def database_of(warehouse: Warehouse, world: World) -> Database:
    login = world.cluster.login(warehouse)
    if login is None:
        raise AccessError(f"warehouse {warehouse.name} has no password yet")
    services = world.cluster.services_of(Key(NAMESPACE, warehouse.name))
    peers = sorted(world.cluster.peers(services), key=lambda peer: (peer.read_only, peer.rid))
    running = [
        Peer(rid=one.seen.rid, service=service.name, address=one.address)
        for service in services
        for one in world.cluster.observe(service)
        if one.seen.pod is PodPhase.READY and one.address
    ]
    return Database(warehouse=warehouse, login=login, peers=peers, running=running)


def admit_to_database(
    request: AccessRequest, state: State, user: Login, database: Database, world: World
) -> None:
    name = database.warehouse.name
    if not database.warehouse.system_tables_granted:
        raise AccessError(
            f"every user of warehouse {name} can read the texts of all queries, so access to it"
            f" cannot be limited; run `byoc warehouse system-tables {name} granted` first"
        )
    if not database.peers or state.expires_at is None:
        raise AccessError(f"no replica of warehouse {name} is running; a query wakes its services")
    tables = tables_for(request.scopes)
    world.access.sql.admit(database.login, database.peers[0], user, state.expires_at, tables)
    if (problem := exposure_problem(user, database, world)) is not None:
        raise AccessError(problem)


def exposure_problem(user: Login, database: Database, world: World) -> str | None:
    """Returns a problem if a replica shows query texts to every user. Replicas keep the setting
    with which they were created until others replace them."""
    for peer in database.running:
        if world.access.sql.sees_query_texts(user, peer):
            return (
                f"replica {peer.rid} of service {peer.service} still lets every user read the texts"
                " of all queries; access opens when it has been replaced"
            )
    return None
