"""The queue of a group: its creation, and the start and stop of its worker."""

from __future__ import annotations

import threading

from ._errors import TidemarkError
from ._handlers import Handler, checked
from ._http import Http, segment
from ._log import warn_once
from ._records import Form, TopicRecord
from ._signals import stopping_on_signals
from ._worker import Bell, Source, Worker


class Queue:
    """The records of a topic, shared by all workers of one group."""

    def __init__(self, http: Http, topic: str, group: str, form: Form, dead_letters_of: str | None = None) -> None:
        self._http = http
        self._topic = topic
        self._group = group
        self._form = form
        self._dead_letters_of = dead_letters_of
        self._path = f"/topics/{segment(topic)}/queues/{segment(group)}"
        self._bell = Bell()
        self._working = threading.Lock()

    def work(
        self,
        handler: Handler,
        *,
        concurrency: int = 1,
        lock_ms: int = 30_000,
        max_wait_ms: int = 0,
        handler_timeout_ms: int | None = None,
    ) -> None:
        """Calls the handler for each record, in up to `concurrency` threads, until `stop`, Ctrl-C or SIGTERM.

        If the handler returns, its record is accepted. An exception releases the record for another delivery, and
        `Reject` rejects it. `sys.exit` also releases it, and is raised here once the other handlers have finished.

        The queue is created if it does not exist. `lock_ms` is how long the records of a crashed worker stay locked.
        `max_wait_ms` enables long polling, which is free on a server, but billed on Lambda. A handler that takes longer
        than `handler_timeout_ms` loses its lock, and the worker continues without it.
        """
        handler = self._checking_dead_letters(checked(handler))
        if concurrency < 1:
            raise ValueError("concurrency must be at least 1.")
        if handler_timeout_ms is not None and handler_timeout_ms <= 0:
            raise ValueError("handler_timeout_ms must be greater than 0. For no limit, omit it.")
        if not self._working.acquire(blocking=False):
            raise TidemarkError(
                "work is already running on this queue object."
                " Increase the concurrency, or create another queue object."
            )
        try:
            source = Source(self._http, self._path, self._topic, self._group, self._form, self._create)
            with stopping_on_signals(self.stop):
                Worker(source, self._bell, handler, concurrency, lock_ms, max_wait_ms, handler_timeout_ms).run()
        finally:
            self._bell.is_stopped = False
            self._working.release()

    def stop(self) -> None:
        """Makes `work` return once the running handlers have finished and are acknowledged. Does not block."""
        self._bell.is_stopped = True
        self._bell.ring()

    def dead_letters(self) -> Queue:
        """Returns the queue of this group on the dead-letter topic of this queue."""
        topic = self._http.json("GET", self._path)["dead_letter_topic"]
        if topic is None:
            raise TidemarkError(f"The group {self._group} has no dead-letter topic.")
        return Queue(self._http, topic, self._group, self._form, self._dead_letters_of or self._topic)

    def _checking_dead_letters(self, handler: Handler) -> Handler:
        def handle(dead_letter: TopicRecord) -> object:
            origin = dict(dead_letter.headers).get("__dlq.errors.topic")
            if origin and (other := origin.decode(errors="replace")) != self._dead_letters_of:
                warn_once(
                    f"The worker for the dead letters of {self._dead_letters_of} also finishes those of other topics"
                    f" with the group {self._group}",
                    f", such as {other}. Give each topic its own group.",
                )
            return handler(dead_letter)

        return handle if self._dead_letters_of else handler

    def _create(self) -> None:
        self._http.json("PUT", self._path, {"start": "earliest"})
