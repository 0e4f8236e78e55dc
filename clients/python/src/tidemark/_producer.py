"""Writes records in the background."""

from __future__ import annotations

import os
import threading
from collections import deque
from typing import Any

from ._encoder import Encoder, Entry
from ._errors import TidemarkError
from ._log import warn
from ._records import Headers, NewRecord
from ._times import Time
from ._write import BATCH_BYTES, MAX_RECORDS, Writer

THREAD_NAME = "tidemark-producer"

_BUFFER_BYTES = 8 << 20
# What a record needs in the buffer beside its content.
_OBJECT_BYTES = 200


class Producer:
    """Writes records in the background, many in each request. Thread-safe.

    It stops at the first record that is not stored. Each later call then raises a `WriteError`.
    """

    def __init__(self, writer: Writer, encoder: Encoder, linger_ms: int) -> None:
        self._writer = writer
        self._encoder = encoder
        self._linger_s = linger_ms / 1000
        self._changed = threading.Condition()
        self._waiting: deque[Entry] = deque()
        self._buffered_bytes = 0
        self._taken = 0
        self._finished = 0
        self._flush_up_to = 0
        self._is_sending = False
        self._is_closed = False
        self._process = os.getpid()

    def send(
        self,
        value: Any,
        key: Any = None,
        *,
        headers: Headers | None = None,
        time: Time | None = None,
        partition: int | None = None,
    ) -> None:
        """Buffers a record, and blocks while the buffer is full."
        " The record is stored once `flush` or `close` returns."""
        if os.getpid() != self._process:
            raise TidemarkError("A producer cannot be used after a fork. Create one in each process.")
        given = self._encoder.record(NewRecord(value, key, headers, time, partition))
        _, record, content, size, encoder = self._encoder.entry(0, given)
        with self._changed:
            if self._must_wait():
                self._wait_for_room()
            if self._is_closed:
                raise TidemarkError("The producer is closed.")
            self._waiting.append(Entry(self._taken, record, content, size, encoder))
            self._taken += 1
            was_full = self._has_full_batch()
            self._buffered_bytes += size + _OBJECT_BYTES
            if not self._is_sending:
                # The thread ends when the buffer is empty. It is no daemon, so an exit does not drop records.
                threading.Thread(target=self._send_all, name=THREAD_NAME, daemon=False).start()
                self._is_sending = True
            elif not was_full and self._has_full_batch():
                self._changed.notify_all()

    def flush(self) -> None:
        """Returns when each record that was sent before is stored."""
        with self._changed:
            self._flush_up_to = end = self._taken
            self._changed.notify_all()
            self._changed.wait_for(lambda: self._finished >= (self._taken if self._writer.cause else end))
            self._writer.raise_failure(self._taken)

    def close(self) -> None:
        """Flushes, and refuses further records."""
        with self._changed:
            self._is_closed = True
            self.flush()

    def __enter__(self) -> Producer:  # noqa: PYI034 Python 3.10 lacks Self
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _must_wait(self) -> bool:
        return self._buffered_bytes >= _BUFFER_BYTES or self._writer.cause is not None

    def _wait_for_room(self) -> None:
        with self._changed:
            self._changed.wait_for(lambda: self._buffered_bytes < _BUFFER_BYTES)
            if self._writer.cause:
                self.flush()

    def _has_full_batch(self) -> bool:
        return self._buffered_bytes >= BATCH_BYTES + MAX_RECORDS * _OBJECT_BYTES

    def _send_all(self) -> None:
        while True:
            with self._changed:
                if not self._waiting:
                    self._is_sending = False
                    return
                self._changed.wait_for(
                    lambda: self._flush_up_to > self._finished or self._has_full_batch(), self._linger_s
                )
                batch = self._writer.take(self._waiting)
            was_sound = self._writer.cause is None
            self._writer.store(batch)
            if was_sound and self._writer.cause:
                warn(f"The producer has stopped: {self._writer.cause}")
            with self._changed:
                self._finished += len(batch)
                self._buffered_bytes -= sum(entry.size + _OBJECT_BYTES for entry in batch)
                self._changed.notify_all()
