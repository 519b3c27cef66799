"""Interfaces for time-limited access, in addition to the cluster itself."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Protocol

from clickhouse_byoc.contract.access_policy import AccessPolicy
from clickhouse_byoc.contract.access_request import AccessRequest, Event, State
from clickhouse_byoc.contract.system_tables import SystemTable
from clickhouse_byoc.controller.cluster import Login, Peer


@dataclass(frozen=True, kw_only=True)
class Session:
    """The access that has been opened for a request, as its service account records it."""

    name: str
    """The session has the same name as its request."""
    request_uid: str
    warehouse: str
    """The warehouse in which the session has a database user. It is empty if there is none."""


class AccessObjects(Protocol):
    """Requests and sessions in the Kubernetes API."""

    def requests(self) -> Sequence[AccessRequest]: ...

    def policy(self) -> AccessPolicy: ...

    def report(self, request: AccessRequest, state: State, log: tuple[Event, ...]) -> None: ...

    def sessions(self) -> Sequence[Session]: ...

    def create(self, request: AccessRequest, warehouse: str) -> Login:
        """Creates the account and its credentials, which nobody can read yet."""
        ...

    def login(self, request: AccessRequest) -> Login:
        """Returns the login of the request's database user."""
        ...

    def open_path(self, request: AccessRequest, warehouse: str) -> None:
        """Lets the tailnet reach what the request is for, if the deployment has a router."""
        ...

    def admit(self, request: AccessRequest) -> None:
        """Binds the roles, and lets the requester read the credentials."""
        ...

    def renew_token(self, request: AccessRequest, until: datetime) -> datetime:
        """Returns when the new token expires: at `until`, or earlier if the cluster limits it."""
        ...

    def revoke(self, session: Session) -> None:
        """Deletes everything but the account."""
        ...

    def delete_account(self, session: Session) -> None: ...


class AccessSql(Protocol):
    """Database users of sessions."""

    def admit(
        self,
        login: Login,
        peer: Peer,
        user: Login,
        until: datetime,
        tables: Iterable[SystemTable],
    ) -> None: ...

    def sees_query_texts(self, user: Login, peer: Peer) -> bool: ...

    def remove(self, login: Login, peer: Peer, session: Session) -> None: ...


@dataclass(frozen=True, kw_only=True)
class AccessTools:
    objects: AccessObjects
    sql: AccessSql
