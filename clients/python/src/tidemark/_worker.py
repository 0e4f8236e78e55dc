"""Works on a queue: receives what free handlers can begin, renews the locks, and acknowledges."""

from __future__ import annotations

import contextvars
import threading
import time
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from queue import SimpleQueue
from typing import Any, NamedTuple

from ._connections import Cancellation
from ._errors import Reject, TidemarkError
from ._handlers import EXITS, Handler, call, report
from ._http import OUTAGE_PAUSE_S, Http, is_outage
from ._log import warn, warn_once
from ._pages import FORMATS
from ._records import Form, TopicRecord
from ._results import raise_for_error

# The limits of one request.
_MAX_RECORDS = 500
_MAX_LOCKS = 20

_SHORTEST_TIMEOUT_S = 2.0
_FAILURES_BEFORE_PAUSE = 3
_FIRST_PAUSE_S = 0.25
_LONGEST_PAUSE_S = 10.0
# After a stop, an answer that is on its way gets this time. Its records would stay locked otherwise.
_LAST_ANSWER_S = 1.0
# A thread cannot be ended from outside. With so many that hang, the worker takes no further records.
_MAX_HANGING = 100
_NEVER = float("inf")


class _Lock:
    """The records of one lock begin together."""

    def __init__(self, renew_at: float, give_up_at: float) -> None:
        self.renew_at = renew_at
        self.give_up_at = give_up_at
        self.running: dict[int, str] = {}  # the name of each offset whose handler runs


class Source(NamedTuple):
    http: Http
    path: str
    topic: str
    group: str
    form: Form
    create: Callable[[], None]


class Bell:
    """Wakes the worker. An Event can deadlock in a signal handler, and a SimpleQueue can miss its timeout."""

    def __init__(self) -> None:
        self.is_stopped = False
        self._lock = threading.Lock()

    def ring(self) -> None:
        with suppress(RuntimeError):  # it has rung already
            self._lock.release()

    def wait(self, seconds: float) -> None:
        self._lock.acquire(timeout=min(_LONGEST_PAUSE_S, max(0.0, seconds)))


class Worker:
    """One thread makes all requests, and owns all fields. Handlers report to it through `_outcomes` and `_exits`."""

    def __init__(
        self,
        source: Source,
        bell: Bell,
        handler: Handler,
        concurrency: int,
        lock_ms: int,
        max_wait_ms: int,
        limit_ms: int | None,
    ) -> None:
        self._source = source
        self._bell = bell
        self._handler = handler
        self._concurrency = concurrency
        self._lock_ms = lock_ms
        self._max_wait_ms = max_wait_ms
        self._limit_ms = limit_ms
        self._threads: list[threading.Thread] = []
        self._jobs: SimpleQueue[dict[str, Any] | None] = SimpleQueue()
        self._outcomes: deque[dict[str, Any]] = deque()
        self._exits: list[BaseException] = []
        self._context = contextvars.copy_context()
        self._locks: dict[str, _Lock] = {}
        self._hanging = 0
        self._unsent: list[dict[str, Any]] = []
        self._receive_at = 0.0
        self._slow_until = 0.0
        self._outage_until = 0.0
        self._failures = 0
        self._may_create = True
        self._fatal: TidemarkError | None = None

    def run(self) -> None:
        try:
            while not self._is_ending() or self._locks or self._unsent:
                give_up_at = min((lock.give_up_at for lock in self._locks.values()), default=_NEVER)
                self._collect(min(give_up_at, max(self._outage_until, self._next_request_at())) - time.monotonic())
                self._give_up_late_handlers()
                if max(self._outage_until, self._next_request_at()) <= time.monotonic():
                    for fields in self._request():
                        self._begin(fields)
        finally:
            for _ in self._threads:
                self._jobs.put(None)
            for thread in () if self._hanging else self._threads:
                thread.join()
        if self._exits:
            raise self._exits[0]
        if self._fatal:
            raise self._fatal

    def _begin(self, fields: dict[str, Any]) -> None:
        # A ThreadPoolExecutor takes no work after the main thread has ended.
        if len(self._threads) < self._running() + self._hanging:
            thread = threading.Thread(target=self._handle_all, name="tidemark-worker")
            thread.daemon |= self._limit_ms is not None
            thread.start()
            self._threads.append(thread)
        self._jobs.put(fields)

    def _handle_all(self) -> None:
        for fields in iter(self._jobs.get, None):
            self._context.copy().run(self._handle, fields)

    def _give_up_late_handlers(self) -> None:
        for name in [name for name, lock in self._locks.items() if lock.give_up_at <= time.monotonic()]:
            for place in self._locks.pop(name).running.values():
                self._hanging += 1
                warn(
                    f"The handler for {place} has run for more than {self._limit_ms} ms. Its lock is no longer renewed."
                )
                if self._hanging == _MAX_HANGING:
                    warn(
                        f"{_MAX_HANGING} handlers are hanging."
                        " The worker receives no records until one of them returns."
                    )

    def _running(self) -> int:
        return sum(len(lock.running) for lock in self._locks.values())

    def _is_ending(self) -> bool:
        return self._bell.is_stopped or self._fatal is not None or bool(self._exits)

    def _free(self) -> int:
        if self._is_ending() or self._hanging >= _MAX_HANGING:
            return 0
        free = min(_MAX_RECORDS, self._concurrency - self._running())
        return min(free, 1) if self._slow_until else free

    def _next_request_at(self) -> float:
        if self._unsent:
            return 0
        receive_at = [max(self._receive_at, self._slow_until)] if self._free() else []
        return min([*(lock.renew_at for lock in self._locks.values()), *receive_at], default=_NEVER)

    def _collect(self, wait_s: float) -> None:
        """Takes the outcomes of handlers. Waits for the first one, or for a stop."""
        self._bell.wait(wait_s)
        while self._outcomes:
            self._note(self._outcomes.popleft())

    def _note(self, outcome: dict[str, Any]) -> None:
        self._unsent.append(outcome)
        if lock := self._locks.get(outcome["lock"]):
            del lock.running[outcome["offsets"][0]]
            if not lock.running:
                del self._locks[outcome["lock"]]
        else:
            self._hanging -= 1
        # While everything fails, the fault is probably not in the records. Each further try would use up a delivery.
        self._failures = self._failures + 1 if outcome["type"] == "RELEASE" else 0
        excess = self._failures - max(_FAILURES_BEFORE_PAUSE, self._concurrency)
        pause = min(_LONGEST_PAUSE_S, _FIRST_PAUSE_S * 2.0 ** min(excess, 10))
        self._slow_until = time.monotonic() + pause if excess >= 0 else 0

    def _request(self) -> list[dict[str, Any]]:
        """Sends what is due, and returns the records that it has received."""
        began = time.monotonic()
        due = [name for name, lock in self._locks.items() if lock.renew_at <= began + self._lock_ms / 6000]
        locks = list(dict.fromkeys(due + [outcome["lock"] for outcome in self._unsent]))[:_MAX_LOCKS]
        renewed = [lock for lock in due if lock in locks]
        sent = [outcome for outcome in self._unsent if outcome["lock"] in locks][: _MAX_RECORDS - _MAX_LOCKS]
        acknowledgements = [{"lock": lock, "type": "RENEW"} for lock in renewed] + sent
        body: dict[str, Any] = {"acknowledgements": acknowledgements, "lock_ms": self._lock_ms}
        receives = self._free() > 0 and began >= self._slow_until and bool(sent or began >= self._receive_at)
        if receives:
            is_idle = not self._locks and len(sent) == len(self._unsent)
            body |= {"limit": self._free(), "max_wait_ms": self._max_wait_ms if is_idle else 0, **FORMATS}
        # While handlers run, a request that hangs must leave time to renew their locks.
        deadline = began + max(_SHORTEST_TIMEOUT_S, self._lock_ms / 3000) if self._locks else None
        try:
            route = "/deliveries:receive" if receives else "/deliveries:acknowledge"
            if body.get("max_wait_ms"):
                answer = self._wait_for_records(self._source.path + route, body)
            else:
                answer = self._source.http.json("POST", self._source.path + route, body, deadline=deadline)
        except TidemarkError as error:
            self._recover(error, renewed)
            return []
        if answer is None:
            return []
        self._may_create = False
        if answer.get("retry_backoff_unset"):
            warn_once(
                f"The group {self._source.group} has no retry backoff, so a short outage can use up all deliveries of"
                ' a record. Set tidemark.retry.backoff.ms with "tidemark groups configure", to 10s or 0.'
                " Without share.isolation.level=read_committed, it also receives aborted records."
            )
        done = set(map(id, sent))
        self._unsent = [outcome for outcome in self._unsent if id(outcome) not in done]
        if "LOCK_LOST" in answer["results"][: len(renewed)]:
            warn("A lock expired while its handler was running, so another worker may handle the same record.")
        records: list[dict[str, Any]] = answer.get("data", [])
        renew_at = began + self._lock_ms / 3000
        give_up_at = _NEVER if self._limit_ms is None else time.monotonic() + self._limit_ms / 1000
        for fields in records:
            place = TopicRecord(self._source.topic, fields, self._source.form)._place()
            self._locks.setdefault(fields["lock"], _Lock(renew_at, give_up_at)).running[fields["offset"]] = place
        for name in renewed:
            self._locks[name].renew_at = renew_at
        if receives:
            self._receive_at = time.monotonic() + answer["retry_after_ms"] / 1000
        return records

    def _wait_for_records(self, path: str, body: dict[str, Any]) -> Any:
        """Makes the request in another thread, so that a stop can end it. Then it returns None."""
        http, cancellation = self._source.http, Cancellation()
        results: list[Any] = []

        def request() -> None:
            try:
                deadline = http.deadline(body["max_wait_ms"])
                results.append(http.json("POST", path, body, deadline=deadline, cancellation=cancellation))
            except BaseException as error:  # noqa: BLE001
                results.append(error)
            self._bell.ring()

        thread = threading.Thread(target=request, name="tidemark-poll", daemon=True)
        thread.start()
        try:
            while not (results or self._is_ending()):
                self._bell.wait(_LONGEST_PAUSE_S)
            thread.join(_LAST_ANSWER_S)
            result = results[0] if results else None
        finally:
            cancellation.cancel()
        if isinstance(result, BaseException):
            raise result
        return result

    def _recover(self, error: TidemarkError, renewed: list[str]) -> None:
        may_go_on = self._locks or not (self._may_create or self._is_ending())
        if self._may_create and error.kafka_error == "RESOURCE_NOT_FOUND":
            self._may_create = False
            self._source.create()
        elif is_outage(error) and may_go_on:
            warn(f"The worker continues after this error: {error}")
            self._outage_until = time.monotonic() + (_FIRST_PAUSE_S if self._locks else OUTAGE_PAUSE_S)
        else:
            # The records that cannot be acknowledged come again when their locks end.
            self._fatal = self._fatal or error
            self._unsent = []
            for name in renewed:
                self._locks[name].renew_at = _NEVER

    def _handle(self, fields: dict[str, Any]) -> None:
        record = TopicRecord(self._source.topic, fields, self._source.form)
        outcome = {"lock": fields["lock"], "offsets": [record.offset], "type": "ACCEPT"}
        try:
            if "too_large" in fields:
                raise Reject("The record is too large for HTTP.")
            raise_for_error(call(self._handler, record), record)
        except BaseException as failure:  # noqa: BLE001
            if isinstance(failure, EXITS):
                self._exits.append(failure)
            outcome["type"] = "REJECT" if isinstance(failure, Reject) else "RELEASE"
            outcome["reason"] = report(record, failure)
        finally:
            self._outcomes.append(outcome)
            self._bell.ring()
