"""Takes over a bucket pipe whose files the queue of an earlier release has loaded."""

from datetime import datetime, timedelta

from clickhouse_byoc.controller.pipes.ledger import FAILED, INTERRUPTED, PROCESSED, Ledger
from clickhouse_byoc.controller.pipes.queue_tables import QueueTables
from clickhouse_byoc.controller.pipes.source import StepPendingError
from clickhouse_byoc.warehouses.pipes.failures import MAY_BE_LOADED
from clickhouse_byoc.warehouses.pipes.files import facts_in, file_node
from clickhouse_byoc.warehouses.pipes.tables import FEED

PATIENCE = timedelta(hours=1)
"""A queue gets this long to finish its files. The locks of a killed replica never go."""
LOCKS, MISREAD, RETRIED = "queue/processing", "misread", ".retriable"
UNFINISHED = f"an earlier release began to load the file, and did not finish. {MAY_BE_LOADED}"


def take_over(queues: QueueTables, ledger: Ledger, since: datetime) -> None:
    """Removes the queues between two batches. The tables would not recognize the rows of a file
    that a queue has left unfinished, so such a file waits for a user."""
    keeper = ledger.keeper
    is_reading = any(FEED in parts for parts in queues.present.values())
    if is_reading and keeper.children(ledger.path(LOCKS)) and queues.site.now < since + PATIENCE:
        raise StepPendingError("the queue is loading files")
    begun = ledger.nodes(LOCKS) if queues.site.now >= since + PATIENCE else {}
    queues.halt()
    failed = keeper.children(ledger.path(FAILED))
    retried = ledger.nodes(FAILED, [name for name in failed if name.endswith(RETRIED)])
    begun |= ledger.nodes(LOCKS) | {n.removesuffix(RETRIED): node for n, node in retried.items()}
    for name in begun.keys() - ledger.nodes(PROCESSED, list(begun)).keys() - set(failed):
        key = facts_in(begun[name]).get("file_path", "")
        keeper.put(ledger.path(INTERRUPTED, name), file_node(key, last_exception=UNFINISHED))
    for name, node in ledger.nodes(MISREAD).items():
        keeper.put(ledger.path(FAILED, name), node)
    for name in (MISREAD, "checked"):
        keeper.delete_tree(ledger.path(name))
