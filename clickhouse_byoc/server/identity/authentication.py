"""Finds out who makes a request: an API key, or a person signed in to the console."""

from __future__ import annotations

import base64
import binascii
import hmac
import ipaddress
from collections.abc import Iterable
from datetime import datetime

from sqlalchemy import select, update
from sqlalchemy.orm import Session
from starlette.requests import Request

from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.organization import ActorKind, Key, Member, Person
from clickhouse_byoc.server.database.tables.sign_in import BrowserSession
from clickhouse_byoc.server.identity.actors import Actor
from clickhouse_byoc.server.identity.assigned_roles import policies_of_actor
from clickhouse_byoc.server.identity.caller import Caller, key_login
from clickhouse_byoc.server.identity.creators import Policies, policies_by_login
from clickhouse_byoc.server.identity.same_origin import refuse_other_sites
from clickhouse_byoc.server.identity.secrets import digest
from clickhouse_byoc.server.identity.sessions import session_cookie
from clickhouse_byoc.server.settings import Settings


def authenticate(request: Request, database: Database, settings: Settings) -> Caller:
    """Raises ApiError if the request is not authenticated."""
    address = client_address(request, settings.trusted_proxies)
    agent = request.headers.get("user-agent")
    scheme, _, value = request.headers.get("authorization", "").partition(" ")
    if scheme.lower() == "basic":
        login, reads = basic_credentials(value), request.method == "GET"
        return key_caller(database, *login, only_reads=reads, address=address, user_agent=agent)
    if not scheme and (token := request.cookies.get(session_cookie(is_https=settings.is_https))):
        refuse_other_sites(request, token, settings.public_url)
        return person_caller(database, token, address=address, user_agent=agent)
    raise ApiError(Problem.UNAUTHORIZED, "An API key is required (HTTP Basic: key id and secret).")


def basic_credentials(value: str) -> tuple[str, str]:
    try:
        name, _, secret = base64.b64decode(value, validate=True).decode().partition(":")
    except binascii.Error, UnicodeDecodeError:
        raise ApiError(Problem.UNAUTHORIZED, "The Authorization header is not valid.") from None
    return name, secret


def key_caller(
    database: Database,
    key_id: str,
    secret: str,
    *,
    only_reads: bool,
    address: str | None,
    user_agent: str | None,
) -> Caller:
    """Changes and SQL never use the cache, which is up to a second behind other servers."""
    moment, hashed = now(), digest(key_id)
    if only_reads:
        key, policies = database.recent(("key", hashed), lambda session: known_key(session, hashed))
    else:
        with database.read() as session:
            key, policies = known_key(session, hashed)
    if key is None or not hmac.compare_digest(key.secret_hash, digest(secret)):
        raise ApiError(Problem.UNAUTHORIZED, "The key id or its secret is wrong.")
    refuse_inactive(key, address, moment)
    if policies is None:
        problem = "Key is not active, because its creator no longer has access."
        raise ApiError(Problem.UNAUTHORIZED, f"{problem} An administrator can adopt it.")
    minute = moment.replace(second=0, microsecond=0)
    if key.used_at is None or key.used_at < minute:
        with database.write() as session:
            session.execute(update(Key).where(Key.id == key.id).values(used_at=minute))
    return Caller(
        kind=ActorKind.KEY,
        id=key.id,
        name=key.name,
        creator=key.created_by,
        policies={key.organization_id: policies},
        address=address,
        user_agent=user_agent,
    )


def known_key(session: Session, hashed_id: str) -> tuple[Key | None, Policies | None]:
    """A key that has stopped with its creator has no policies."""
    key = session.scalar(select(Key).where(Key.key_id_hash == hashed_id))
    if key is None:
        return None, None
    return key, policies_by_login(session, key.organization_id, key).get(key_login(key.id))


def refuse_inactive(key: Key, address: str | None, moment: datetime) -> None:
    if not key.is_active(moment):
        raise ApiError(Problem.UNAUTHORIZED, "Key is not active")
    if key.addresses is not None and not is_listed(address, key.addresses):
        raise ApiError(
            Problem.FORBIDDEN, f"The key's IP access list does not allow the address {address}."
        )


def is_listed(address: str | None, entries: Iterable[dict[str, str]]) -> bool:
    """Returns whether an entry covers the address. Entries were checked when they were saved."""
    return is_within(address, (each["source"] for each in entries))


def is_within(address: str | None, networks: Iterable[str]) -> bool:
    try:
        own = ipaddress.ip_address(address or "")
    except ValueError:
        return False
    if isinstance(own, ipaddress.IPv6Address) and own.ipv4_mapped:
        own = own.ipv4_mapped  # how a socket for both versions shows IPv4 clients
    return any(own in ipaddress.ip_network(each, strict=False) for each in networks)


def person_caller(
    database: Database, token: str, *, address: str | None, user_agent: str | None
) -> Caller:
    with database.read() as session:
        found = session.get(BrowserSession, digest(token))
        if found is None or found.expire_at <= now():
            raise ApiError(Problem.UNAUTHORIZED, "The session has ended. Sign in again.")
        person = session.get_one(Person, found.person_id)
        organizations = session.scalars(
            select(Member.organization_id).where(Member.person_id == person.id)
        ).all()
        actor = Actor(kind=ActorKind.USER, id=person.id)
        policies = {each: policies_of_actor(session, each, actor) for each in organizations}
    return Caller(
        kind=ActorKind.USER,
        id=person.id,
        name=person.name,
        email=person.email,
        policies=policies,
        address=address,
        user_agent=user_agent,
    )


def client_address(request: Request, trusted_proxies: Iterable[str]) -> str | None:
    """The address that connected, or the one that a trusted proxy reports."""
    if request.client is None:
        return None
    address = request.client.host
    trusted = tuple(trusted_proxies)
    forwarded = ",".join(request.headers.getlist("x-forwarded-for")).split(",")
    while is_within(address, trusted) and forwarded and (nearest := forwarded.pop().strip()):
        address = nearest
    return address
