"""Tries the destination and the source of a new pipe on a replica, before anything is stored.

Bad files and messages are not looked for here: a pipe reports them, and loads the others.
"""

from __future__ import annotations

import re
from contextlib import ExitStack

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource, KafkaSource
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.pipes.discovery import ATTEMPTS, Replica, add_collection
from clickhouse_byoc.operations.pipes.postgres import check_database
from clickhouse_byoc.warehouses.pipes import connection, kafka, samples, tables, targets, trials
from clickhouse_byoc.warehouses.pipes.formats import format_settings
from clickhouse_byoc.warehouses.server.statements import sync_database

WITHOUT_INSERTS = ("View", "Dictionary")
READ_DENIED = re.compile(r"Access ?Denied|AuthorizationPermissionMismatch")
TOPIC_REFUSED = re.compile(r"Unknown topic|Topic authorization failed")
GROUP_REFUSED = "Group authorization failed"


def check_pipe(replica: Replica, draft: Pipe) -> list[str]:
    """Refuses a pipe that cannot work. For PostgreSQL, returns the statements for its tables."""
    require_database(replica, draft.destination.database)
    if not isinstance(source := draft.source, BucketSource | KafkaSource):
        return check_database(replica, draft)
    check_table(replica, draft)
    with ExitStack() as afterwards:
        if isinstance(source, BucketSource):
            check_bucket(replica, draft, source, afterwards)
        else:
            check_topics(replica, draft, source, afterwards)
    return []


def require_database(replica: Replica, name: str) -> None:
    """Afterwards the replica also has a table that another one has just created."""
    engines = {row["name"]: row["engine"] for row in replica.rows(trials.DATABASES)}
    if name not in engines:
        raise InvalidRequestError(
            f"ClickHouse has no database {name}.", f"Create it, or use one of {', '.join(engines)}."
        )
    if engines[name] == "Replicated":
        replica.rows(sync_database(name))


def check_table(replica: Replica, draft: Pipe) -> None:
    place = draft.destination
    table = f"Table {place.database}.{place.table}"
    if found := replica.rows(trials.engine_query(place)):
        if (engine := found[0]["engine"]) in WITHOUT_INSERTS:
            raise InvalidRequestError(f"{table} is a {engine.lower()}, which takes no rows.")
        names = [row["name"] for row in replica.rows(samples.columns_query(draft))]
        if missing := [each.name for each in place.columns if each.name not in names]:
            raise InvalidRequestError(
                f"{table} has no column {', '.join(missing)} that an insert can fill.",
                f"Its columns: {', '.join(names)}.",
            )
    elif not place.managed:
        raise InvalidRequestError(f"{table} does not exist.", "Create it, or let the pipe do so.")
    query = "SELECT 1" if found else trials.definition_query(place)
    try:
        replica.rows(query, format_settings(draft))
    except InvalidRequestError as error:
        cause = error.problem.partition(": ")[2]
        raise InvalidRequestError(f"A type, a key or a format option is wrong: {cause}") from error


def check_bucket(
    replica: Replica, draft: Pipe, source: BucketSource, afterwards: ExitStack
) -> None:
    receiving = targets.find_targets(replica.rows, draft.destination)
    if obstacle := targets.find_obstacle(replica.rows, receiving):
        raise InvalidRequestError(f"The pipe cannot load each file once: {obstacle}.")
    values = connection.bucket_connection(source, replica.credentials, replica.external_id)
    add_collection(replica, draft, values, afterwards)
    if not replica.rows(trials.first_file_query(draft)):
        if source.continuous or draft.stop_wanted:
            return
        raise InvalidRequestError(
            f"No file matches {source.url}.",
            "Correct the URL. To wait for files, make the pipe continuous.",
        )
    try:
        replica.rows(trials.first_byte_query(draft))
    except InvalidRequestError as error:  # any other error may be that of one bad file
        if READ_DENIED.search(error.problem):
            raise


def check_topics(replica: Replica, draft: Pipe, source: KafkaSource, afterwards: ExitStack) -> None:
    """Joins the topics in a consumer group of its own, which commits nothing. They may be empty."""
    sampled = samples.sampled_source(draft, source)
    values = connection.kafka_connection(draft, sampled, replica.credentials)
    add_collection(replica, draft, values, afterwards)
    replica.rows(tables.CREATE_DATABASE)
    afterwards.callback(replica.rows, tables.remove_table(draft, tables.QUEUE))
    replica.rows(samples.create_sampler(draft))
    why = "the brokers have assigned no partition."
    for _ in range(ATTEMPTS):
        messages = [row["hex"] for row in replica.rows(samples.messages_query(draft, source))]
        consumers = [kafka.consumer_from(row) for row in replica.rows(kafka.consumers_query(draft))]
        errors = [text for _, text in kafka.errors_of(consumers)]
        if refused := next(filter(TOPIC_REFUSED.search, errors), ""):
            why = f"{refused} (topics: {', '.join(source.topics)})."
            break
        if messages or any(each.partitions for each in consumers):
            return check_registry(replica, source, messages)
        if any(GROUP_REFUSED in each for each in errors):
            return None  # the login works, and the pipe's own group may be allowed
        if trouble := kafka.find_trouble(consumers):
            why = trouble.message
            break
    raise InvalidRequestError(
        f"The source cannot be read: {connection.without_credentials(why, replica.credentials)}",
        "Check the brokers, the topics, TLS and the credentials.",
    )


def check_registry(replica: Replica, source: KafkaSource, messages: list[str]) -> None:
    if not (source.registry_url and messages):
        return
    settings = connection.registry_query_settings(source, replica.credentials)
    try:
        replica.rows(f"DESCRIBE TABLE {samples.messages_functions(source, messages)[0]}", settings)
    except InvalidRequestError as error:  # any other error is that of one bad message
        if tables.REGISTRY_FAULT in error.problem and tables.UNKNOWN_SCHEMA not in error.problem:
            raise
