"""Pipes of one deployment."""

from __future__ import annotations

import base64
import secrets
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import timedelta

from clickhouse_byoc.contract.declared.record import recorded_values
from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.names import NAMESPACE, PIPE_LABEL
from clickhouse_byoc.contract.pipes.model import SECRET_PREFIX, Pipe
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.pipes.sources import BucketSource, SourceKind
from clickhouse_byoc.contract.pipes.status import PipePhase
from clickhouse_byoc.contract.stored_spec import stored_spec
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.errors import InvalidRequestError, NotFoundError, OperationError
from clickhouse_byoc.operations.cluster import PIPE, SECRET, SERVICE, Cluster
from clickhouse_byoc.operations.existing_objects import existing_object
from clickhouse_byoc.operations.pipes.discovery import (
    Discovery,
    destination_columns,
    discover,
    lacks_delimiter,
    open_replica,
    with_delimiter,
)
from clickhouse_byoc.operations.pipes.postgres import TableComparison, compare_tables
from clickhouse_byoc.operations.pipes.preflight import check_pipe
from clickhouse_byoc.operations.pipes.rejected import Retried, retry_messages
from clickhouse_byoc.operations.pipes.rules import check_change, check_new, check_source, check_urls
from clickhouse_byoc.operations.services.changes import apply_patch, object_document
from clickhouse_byoc.operations.services.services import new_token
from clickhouse_byoc.operations.waiting import Progress, no_progress, wait_until

WAIT_TIMEOUT = timedelta(minutes=10)
PLACEHOLDER = [{"name": "unknown", "type": "String"}]
BUSY_PHASES = (PipePhase.PROVISIONING, PipePhase.STOPPING, PipePhase.DELETING)


@dataclass(frozen=True, kw_only=True)
class NewPipe:
    name: str
    spec: Document
    """The object's spec, without `credentialsSecret`. If `destination.columns` is missing, the
    columns come from the existing table or are inferred from the source.
    """
    credentials: Mapping[str, str] = field(default_factory=dict, repr=False)
    """The keys are those of `Credential`."""


@dataclass(frozen=True, kw_only=True)
class Pipes:
    cluster: Cluster
    namespace: str = NAMESPACE

    def all(self, service: str | None = None) -> list[Pipe]:
        found = parse_readable(pipe_from, self.documents())
        return [each for each in found if service in (None, each.service)]

    def get(self, name: str) -> Pipe:
        return pipe_from(self.document(name))

    def document(self, name: str) -> Document:
        return existing_object(self.cluster, PIPE, name, self.namespace)

    def documents(self) -> list[Document]:
        return self.cluster.list(PIPE, self.namespace)

    def create(self, new: NewPipe) -> Document:
        """Refuses a pipe that cannot work, which wakes a sleeping service. Does not wait for the
        pipe. It is deleted with its service, and its Secret with the pipe."""
        service = existing_object(self.cluster, SERVICE, new.spec["service"], self.namespace)
        spec: Document = {} if "postgres" in new.spec["source"] else {"strict": True}
        spec |= new.spec | ({"credentialsSecret": secret_name(new.name)} if new.credentials else {})
        complete = "postgres" in spec["source"] or spec.get("destination", {}).get("columns")
        trial = spec if complete else with_columns(spec, PLACEHOLDER)
        draft = pipe_from(self.validated(new.name, trial))
        check_new(draft, service)
        check_source(self.cluster, draft.source, new.credentials)
        # With one column, a line is one value, whatever it contains.
        if lacks_delimiter(draft) and not (complete and len(draft.destination.columns) == 1):
            with open_replica(self.cluster, draft, new.credentials) as replica:
                draft = with_delimiter(replica, draft)
            spec |= {"formatOptions": dict(draft.format_options)} if draft.format_options else {}
        if not complete:
            spec = with_columns(spec, self.columns_for(draft, new.credentials))
        document = object_document("Pipe", new.name, self.namespace, spec)
        check_change(None, pipe := replace(pipe_from(document), uid=draft.uid))
        with open_replica(self.cluster, pipe, new.credentials) as replica:
            check_pipe(replica, pipe)
        document["metadata"]["ownerReferences"] = [owner(service)]
        made = self.cluster.create(PIPE, document)
        try:
            self.store(made, spec.get("credentialsSecret", ""), new.credentials)
        except OperationError:
            self.delete(new.name)
            raise
        return made

    def validated(self, name: str, spec: Document) -> Document:
        """Returns the pipe as the API server would store it."""
        check_urls(spec)
        document = object_document("Pipe", name, self.namespace, spec)
        return self.cluster.dry_run().create(PIPE, document)

    def postgres_tables(self, new: NewPipe) -> list[str]:
        """Refuses a database that cannot be replicated exactly. Returns the statements for its
        tables, creates nothing, and wakes a sleeping service."""
        draft = pipe_from(self.validated(new.name, new.spec))
        check_new(draft, existing_object(self.cluster, SERVICE, draft.service, self.namespace))
        check_source(self.cluster, draft.source, new.credentials)
        with open_replica(self.cluster, draft, new.credentials) as replica:
            return check_pipe(replica, draft)

    def columns_for(self, draft: Pipe, credentials: Mapping[str, str]) -> list[Document]:
        with open_replica(self.cluster, draft, credentials) as replica:
            columns = destination_columns(replica, draft)
        return [{"name": each.name, "type": each.type} for each in columns]

    def discover(
        self,
        service: str,
        source: Document,
        credentials: Mapping[str, str] | None = None,
        format_options: Mapping[str, str] | None = None,
    ) -> Discovery:
        """Returns the columns and first rows of a bucket or topic, as the service reads them.

        `source` has the format of the spec. This creates no pipe and moves no consumer group, but
        it wakes a sleeping service.
        """
        spec = with_columns({"service": service, "source": source}, PLACEHOLDER)
        spec["destination"]["table"] = "unknown"
        spec |= {"formatOptions": dict(format_options)} if format_options else {}
        draft = pipe_from(self.validated(f"discovery-{secrets.token_hex(4)}", spec))
        check_new(draft, existing_object(self.cluster, SERVICE, service, self.namespace))
        check_source(self.cluster, draft.source, credentials or {})
        with open_replica(self.cluster, draft, credentials or {}) as replica:
            return discover(replica, draft)

    def update(
        self, name: str, patch: Document, credentials: Mapping[str, str] | None = None
    ) -> Document:
        """`patch` is a merge patch of the spec. Credentials that are not passed stay."""
        check_urls(patch)
        current = self.document(name)
        before = pipe_from(current)
        after = pipe_from({**current, "spec": apply_patch(stored_spec(current), patch)})
        check_change(before, after)
        if not credentials and after.source == before.source:
            return self.cluster.patch(PIPE, name, self.namespace, {"spec": patch})
        needed = after.source.credentials
        kept = {key: value for key, value in self.stored(before).items() if key in needed}
        merged = kept | dict(credentials or {})
        check_source(self.cluster, after.source, merged)
        # The controller notices a new name at once, and never sees half of a change.
        secret = secret_name(name) if merged else ""
        change = {"spec": patch | {"credentialsSecret": secret or None}}
        self.cluster.dry_run().patch(PIPE, name, self.namespace, change)
        self.store(current, secret, merged)
        changed = self.cluster.patch(PIPE, name, self.namespace, change)
        if before.credentials_secret != (recorded_values(current) or {}).get("credentialsSecret"):
            self.delete_own_secret(before)
        return changed

    def stop(self, name: str) -> Document:
        return self.update(name, {"desired": "Stopped"})

    def start(self, name: str) -> Document:
        """Starts a stopped or failed pipe, and retries files that could not be loaded."""
        pipe = self.get(name)
        if pipe.status.phase is PipePhase.COMPLETED:
            raise InvalidRequestError(
                f"Pipe {name} has loaded its source, and does not run again.",
                "Create another pipe for new data.",
            )
        failed = pipe.status.phase is PipePhase.FAILED or pipe.status.bad_files
        again = {"restartToken": new_token()} if failed else {}
        return self.update(name, {"desired": "Running", **again})

    def retry(self, name: str, patch: Document) -> Retried | None:
        """Changes the spec and starts the pipe, which reads its bad files again. For Kafka, it
        loads the rejected messages and returns their numbers."""
        return self.load_rejected(self.restart(name, patch))

    def restart(self, name: str, patch: Document) -> Pipe:
        pipe = self.get(name)
        if pipe.kind is SourceKind.POSTGRES:
            raise InvalidRequestError(
                f"Pipe {name} reads PostgreSQL, so it has no rejected files or messages.",
                f"`byoc pipe start {name}` continues it, and `byoc pipe resync {name}` loads its"
                " tables again.",
            )
        if pipe.status.phase is PipePhase.COMPLETED:
            raise InvalidRequestError(f"Pipe {name} is completed, and has no rejected files.")
        again = {"desired": "Running", "restartToken": new_token()}
        return pipe_from(self.update(name, patch | again))

    def load_rejected(self, pipe: Pipe) -> Retried | None:
        if pipe.kind is SourceKind.BUCKET:
            return None
        with open_replica(self.cluster, pipe, self.stored(pipe)) as replica:
            return retry_messages(replica, pipe)

    def resync(self, name: str) -> Document:
        """Requests a resync and starts the pipe."""
        return self.update(
            name, self.postgres_change(name, resyncToken=new_token()) | {"desired": "Running"}
        )

    def verify(self, name: str) -> list[TableComparison]:
        """Compares the tables of a PostgreSQL pipe with their sources. It changes nothing."""
        pipe = self.get(name)
        if pipe.kind is not SourceKind.POSTGRES:
            raise InvalidRequestError(
                f"Pipe {name} does not read PostgreSQL, so it has no source to compare with.",
                f"`byoc pipe show {name}` lists its bad files and messages.",
            )
        with open_replica(self.cluster, pipe, self.stored(pipe)) as replica:
            return compare_tables(replica, pipe)

    def postgres_change(self, name: str, **fields: str | bool) -> Document:
        if self.get(name).kind is not SourceKind.POSTGRES:
            raise InvalidRequestError(
                f"Pipe {name} does not read PostgreSQL, so it has no replication slot."
            )
        return {"source": {"postgres": fields}}

    def delete(self, name: str, *, keep_slot: bool = False) -> None:
        """The destination tables stay."""
        if keep_slot:
            change = {"spec": self.postgres_change(name, keepSlot=True)}
            self.cluster.patch(PIPE, name, self.namespace, change)
        self.document(name)
        self.cluster.delete(PIPE, name, self.namespace)

    def wait(
        self,
        name: str,
        reached: Callable[[Pipe | None], bool],
        *,
        timeout: timedelta = WAIT_TIMEOUT,
        progress: Progress = no_progress,
    ) -> Pipe | None:
        """`reached` gets None for a pipe that no longer exists."""
        return wait_until(
            self.cluster,
            PIPE,
            name,
            self.namespace,
            read=pipe_from,
            describe=describe,
            reached=reached,
            timeout=timeout,
            progress=progress,
            advances=lambda pipe: pipe.status.figures.files_loaded,
        )

    def store(self, pipe: ReadOnlyDocument, name: str, credentials: Mapping[str, str]) -> None:
        if not credentials:
            return
        meta = {
            "name": name,
            "namespace": self.namespace,
            "labels": {PIPE_LABEL: pipe["metadata"]["name"]},
            "ownerReferences": [owner(pipe)],
        }
        secret = {"metadata": meta, "immutable": True, "stringData": dict(credentials)}
        self.cluster.create(SECRET, secret)

    def secret_of(self, pipe: Pipe) -> Document:
        name = pipe.credentials_secret
        return (self.cluster.find(SECRET, name, self.namespace) if name else None) or {}

    def stored(self, pipe: Pipe) -> dict[str, str]:
        data = self.secret_of(pipe).get("data") or {}
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def delete_own_secret(self, pipe: Pipe) -> None:
        """Leaves a Secret that a user has created."""
        owners = self.secret_of(pipe).get("metadata", {}).get("ownerReferences") or ()
        if any(each["uid"] == pipe.uid for each in owners):
            with suppress(NotFoundError):
                self.cluster.delete(SECRET, pipe.credentials_secret, self.namespace)


def is_settled(pipe: Pipe | None) -> bool:
    """Returns whether the controller has acted on the last change."""
    return pipe is None or (pipe.is_current and pipe.status.phase not in BUSY_PHASES)


def is_done(pipe: Pipe | None) -> bool:
    """Like `is_settled`, but a pipe that loads its files once must also have ended."""
    once = pipe and isinstance(pipe.source, BucketSource) and not pipe.source.continuous
    return is_settled(pipe) and not (pipe and once and pipe.status.phase is PipePhase.RUNNING)


def describe(pipe: Pipe) -> str:
    status = pipe.status
    if not pipe.is_current:  # the status is from before the change
        return "Waiting for the controller"
    return f"{status.phase}: {status.message}" if status.message else status.phase.value


def secret_name(pipe: str) -> str:
    return f"{SECRET_PREFIX}{pipe}-{secrets.token_hex(4)}"


def with_columns(spec: Document, columns: list[Document]) -> Document:
    return spec | {"destination": spec.get("destination", {}) | {"columns": columns}}


def owner(document: ReadOnlyDocument) -> Document:
    meta = document["metadata"]
    kind = {"apiVersion": document["apiVersion"], "kind": document["kind"]}
    return {**kind, "name": meta["name"], "uid": meta["uid"]}
