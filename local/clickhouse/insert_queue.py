"""The queue of asynchronous inserts, which only the server program creates.

The library has the code that collects, writes and acknowledges inserts. It lacks the queue's
constructor and the thread that watches deadlines, so these are here. There is one shard, and all of
its batches are written when the first is due.
"""

from __future__ import annotations

import ctypes
import threading
import time

from clickhouse_byoc.local.clickhouse import server_setup
from clickhouse_byoc.local.clickhouse.distributed_ddl import HOLD
from clickhouse_byoc.local.clickhouse.library import Library, jump, number_at, set_numbers

QUEUE_FIELD = 0x1238
QUEUE_BYTES, SHARD_BYTES, HISTORY_BYTES = 0x1D8, 0xB0, 0x30
SHARD_COUNT, SHARDS, HISTORIES, POOL, LOGGER = 0x10, 0x20, 0x38, 0x80, 0x1C8
"""Fields of the queue, which begins with a weak pointer to the context."""
ARRIVAL, FIRST_BATCH, ROOT, BATCH_COUNT = 0x28, 0x58, 0x60, 0x68
"""Fields of a shard, which begins with its mutex: a condition, and a map of batches by deadline."""
BUCKETS, BUCKET_COUNT, FIRST_ENTRY, LOAD_FACTOR = 0x70, 0x78, 0x80, 0x90
"""Fields of a shard: a hash table whose entries point to the same batches."""
ENTRY_BATCH, ENTRY_BYTES = 0x20, 0x28
DEADLINE_NS, QUERY, DATA = 0x20, 0x28, 0x128
"""Fields of a batch."""

MAKE_POOL, MAKE_POOL_CODE = 0xE96E9C0, "c5f857c0c5fc114738c5fc114720c5fc1107"
FLUSH, FLUSH_CODE = 0x1477E600, "554157415641554154534881ec58020000"
SHUT_DOWN, SHUT_DOWN_CODE = 0x1477CEC0, "554157415641554154534881ec48030000"
SCHEDULE, DESTROY_POOL, DESTROY_BATCHES, DELETE = 0x14780B80, 0xE970500, 0x147922C0, 0x206255B0
POOL_METRICS = (172, 173, 174)
THREADS = 16
MAX_PAUSE_S = 0.05
"""A batch with an earlier deadline may arrive meanwhile."""


class InsertQueue:
    def __init__(self, library: Library) -> None:
        self.library = library
        self.libc = ctypes.CDLL(None)
        self.queue, self.shard = self.allocate(QUEUE_BYTES), self.allocate(SHARD_BYTES)
        self.mutex = ctypes.c_void_p(self.shard)
        self.arrival = ctypes.c_void_p(self.shard + ARRIVAL)
        self.hold = ctypes.CFUNCTYPE(None, ctypes.c_uint64)(library.add_code(HOLD))
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self.run, name="inserts", daemon=True)
        library.expect(MAKE_POOL, MAKE_POOL_CODE)
        library.expect(FLUSH, FLUSH_CODE)
        callback = library.callback(ctypes.CFUNCTYPE(None), self.shut_down)
        library.replace(SHUT_DOWN, SHUT_DOWN_CODE, jump(callback))

    def allocate(self, size: int) -> int:
        return ctypes.addressof(self.library.keep(ctypes.create_string_buffer(size)))

    def start(self) -> None:
        """Hands the queue to the engine, which calls `shut_down` after its last client."""
        queue, shard, history = self.queue, self.shard, self.allocate(HISTORY_BYTES)
        shared = server_setup.shared_context(self.library)
        set_numbers(shard + FIRST_BATCH, shard + ROOT)
        ctypes.c_float.from_address(shard + LOAD_FACTOR).value = 1
        set_numbers(queue, *server_setup.global_context(self.library))
        set_numbers(queue + SHARD_COUNT, 1)
        set_numbers(queue + SHARDS, shard, shard + SHARD_BYTES)
        set_numbers(queue + HISTORIES, history, history + HISTORY_BYTES)
        set_numbers(queue + LOGGER, number_at(shared))  # the context's logger
        self.library.call(MAKE_POOL, queue + POOL, *POOL_METRICS, THREADS)
        self.thread.start()
        set_numbers(shared + QUEUE_FIELD, queue)

    def run(self) -> None:
        self.libc.pthread_mutex_lock(self.mutex)
        while not self.ended.is_set():
            if not number_at(self.shard + BATCH_COUNT):
                self.libc.pthread_cond_wait(self.arrival, self.mutex)
            elif (left_s := self.first_deadline_s() - time.monotonic()) > 0:
                self.libc.pthread_mutex_unlock(self.mutex)
                self.ended.wait(min(left_s, MAX_PAUSE_S))
                self.libc.pthread_mutex_lock(self.mutex)
            else:
                self.schedule_batches()
        self.libc.pthread_mutex_unlock(self.mutex)

    def first_deadline_s(self) -> float:
        return number_at(number_at(self.shard + FIRST_BATCH) + DEADLINE_NS) / 1e9

    def schedule_batches(self) -> None:
        """Empties the shard. Unlike FLUSH it does not wait, so a slow table delays no other."""
        library, shard = self.library, self.shard
        context, owner = server_setup.global_context(library)
        while entry := number_at(shard + FIRST_ENTRY):
            batch = number_at(entry + ENTRY_BATCH)
            data = number_at(batch + DATA)
            set_numbers(batch + DATA, 0)
            self.hold(owner)
            library.call(SCHEDULE, self.queue, batch + QUERY, data, context, owner, 0, 0, 0)
            set_numbers(shard + FIRST_ENTRY, number_at(entry))
            library.call(DELETE, entry, ENTRY_BYTES)
        set_numbers(shard + FIRST_ENTRY, 0, 0)
        ctypes.memset(number_at(shard + BUCKETS), 0, 8 * number_at(shard + BUCKET_COUNT))
        batches = ctypes.c_uint64(shard + FIRST_BATCH)
        library.call(DESTROY_BATCHES, ctypes.addressof(batches), number_at(shard + ROOT))
        set_numbers(shard + FIRST_BATCH, shard + ROOT, 0, 0)

    def shut_down(self) -> None:
        self.libc.pthread_mutex_lock(self.mutex)
        self.ended.set()
        self.libc.pthread_cond_signal(self.arrival)
        self.libc.pthread_mutex_unlock(self.mutex)
        self.thread.join()
        self.library.call(FLUSH, self.queue)
        self.library.call(DESTROY_POOL, self.queue + POOL)
