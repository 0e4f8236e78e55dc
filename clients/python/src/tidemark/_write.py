"""Writes records: in requests that each have an idempotency key, and one request at a time, so that keys keep order."""

from __future__ import annotations

import os
import re
import time
from collections import deque
from collections.abc import Iterable, Iterator, MappingView, Sequence
from collections.abc import Set as AbstractSet
from typing import TYPE_CHECKING, Any

from ._encoder import Encoder, Entry, body_of
from ._errors import TidemarkError
from ._http import Http, has_time_to_retry, pause_s
from ._json import to_json
from ._log import warn
from ._records import NewRecord, Position, _RepeatedPosition

if TYPE_CHECKING:
    from uuid import UUID

MAX_RECORDS = 5000
# Kafka's default for a batch. A topic that allows less makes the requests smaller.
BATCH_BYTES = 1 << 20
# At most what a batch needs beside its records.
_BATCH_FRAME_BYTES = 64

_OTHER_VERSION = (
    "An earlier call with this idempotency key stored different bytes."
    " They may be this record, encoded with an earlier version of its schema."
)
_OTHER_RECORD = (
    "A record was not stored, because an earlier call with this idempotency key stored a different record in its place."
)
_SAME_EVENT = " If it is the same event again, it is stored already. Only a new event needs a new key."
_OTHER_NUMBER = "An earlier call with this idempotency key had a different number of records."


class WriteError(TidemarkError):
    """A write has stopped. Records are numbered from 0, in the order in which the call or the producer took them."""

    idempotency_key: str | None = None
    """The key with which to repeat the whole call. None if the call sent no key, or several generated keys."""

    def __init__(
        self,
        cause: TidemarkError,
        taken: int,
        refused: dict[int, str],
        unknown: list[int],
        records: dict[int, NewRecord],
        advice: str = "",
    ) -> None:
        counts = f"{taken - len(records)} stored, {len(refused)} refused, {len(unknown)} unknown"
        super().__init__(f"{cause} (Records: {counts}.){advice}", cause.status, cause.kafka_error)
        self._taken = taken
        self.refused = refused
        """The records that this call has certainly not stored, each with the reason."""
        self.unknown = unknown
        """The records that may or may not be stored."""
        self.records = records
        """The refused and the unknown records themselves."""

    @property
    def stored(self) -> list[int]:
        """The records that are stored."""
        return [number for number in range(self._taken) if number not in self.records]


class IdempotencyKeyReused(WriteError):
    """An earlier call has used this idempotency key for other records, or for another version of their schema."""


class Writer:
    """Sends the requests of one call or producer. Stops for good at the first record that is not stored.

    With the caller's key, the key of a request has its number. So a repeated call must send the same requests.
    """

    def __init__(
        self, http: Http, path: str, idempotency_key: str | UUID | int, batch_bytes: int | None = None
    ) -> None:
        self._http = http
        self._path = path + "/records"
        self._sends_keys = idempotency_key is not False
        self._own_key = None if isinstance(idempotency_key, bool) else _checked_key(idempotency_key)
        if batch_bytes is not None and not 0 < batch_bytes <= BATCH_BYTES:
            raise ValueError(f"batch_bytes must be 1 to {BATCH_BYTES}.")
        self._has_fixed_size = batch_bytes is not None
        self._batch_bytes = BATCH_BYTES if batch_bytes is None else batch_bytes - _BATCH_FRAME_BYTES
        self._requests = 0
        self._key_of_call = self._own_key
        self._may_repeat_a_call = self._own_key is not None
        self._is_key_reused = False
        self._has_key_other_records = False
        self._culprit: int | None = None
        self._has_warned = False
        self._has_met_earlier_call = False
        self._is_other_record = False
        self._first_report = b""
        self._untaken = ""
        self.cause: TidemarkError | None = None
        self._refused: dict[int, str] = {}
        self._unknown: list[int] = []
        self._failed: dict[int, NewRecord] = {}

    def position(self) -> Position:
        report = self._http.parse(self._first_report)
        kind = _RepeatedPosition if self._may_repeat_a_call and self._has_met_earlier_call else Position
        return kind(report["partition_id"], report["offset"])

    def is_full(self, count: int, size: int) -> bool:
        return count >= MAX_RECORDS or size >= self._batch_bytes

    def take(self, waiting: deque[Entry]) -> list[Entry]:
        """Takes the records of one request."""
        batch = [waiting.popleft()]
        size = batch[0].size
        while waiting and len(batch) < MAX_RECORDS and size + waiting[0].size <= self._batch_bytes:
            size += waiting[0].size
            batch.append(waiting.popleft())
        return batch

    def store(self, batch: list[Entry]) -> None:
        """Returns when each record is stored, or has failed."""
        deadline = self._http.deadline()
        attempt = 0
        while batch and self.cause is None:
            failures = self._send(batch, deadline)
            batch = [entry for entry, _ in failures]
            errors = [error for _, error in failures]
            attempt += 1
            blamed = [(entry, error) for entry, error in failures if not _is_innocent(error)]
            if any(error._may_have_applied for error in errors):
                self._fail(failures)
            elif 0 < len(blamed) < len(failures) and all(self._may_skip(error) for _, error in blamed):
                # The API stores nothing of a request with a refused record, so the others are sent again without it.
                self.store([entry for entry, error in failures if _is_innocent(error)])
                self._fail(blamed)
            elif len(batch) > 1 and self._may_halve(errors):
                self._halve(batch, errors)
                return
            elif all(error._is_temporary for error in errors) and has_time_to_retry(pause_s(attempt), deadline):
                time.sleep(pause_s(attempt) if batch else 0)
                continue
            else:
                self._fail(failures)
            return
        self.give_up(batch)

    def _may_skip(self, error: TidemarkError) -> bool:
        """Returns whether the other records of a request are still stored if one is refused with this error."""
        # With the caller's key, a repeated call with the corrected record would store the others again.
        return self._own_key is None and (error.status == 404 or (error.status == 422 and not self._sends_keys))

    def _may_halve(self, errors: list[TidemarkError]) -> bool:
        if self._own_key is None:
            return any(map(_blames_a_record, errors))
        # When a bad record is mended, a repeated call needs no halves. It would store their records again.
        return not self._has_fixed_size and all(map(_is_only_too_many, errors))

    def _halve(self, batch: list[Entry], errors: list[TidemarkError]) -> None:
        """One bad record fails its whole batch. Halving finds it, and also finds the size that the topic allows."""
        if any(error.status == 413 for error in errors):
            self._batch_bytes = min(self._batch_bytes, sum(entry.size for entry in batch) // 2)
        for half in batch[: len(batch) // 2], batch[len(batch) // 2 :]:
            waiting = deque(half)
            while waiting:
                self.store(self.take(waiting))

    def _send(self, batch: list[Entry], deadline: float) -> list[tuple[Entry, TidemarkError]]:
        """Returns the records that are not known to be stored."""
        headers = {"Idempotency-Key": self._next_key()} if self._sends_keys else {}
        headers["Content-Type"], body = body_of(batch)
        try:
            answer = self._http.write(self._path, body, len(batch), headers, self._sends_keys, deadline)
            self._first_report = answer[: answer.find(b"\n")]
            self._has_met_earlier_call |= self._own_key is not None and b'"repeated":true' in answer
            if b'"runs":' in answer:
                self._note_runs(answer, len(batch))
                return []
            if answer.count(b'{"error_code":200,') == len(batch) and b'"warning":' not in answer:
                return []
            reports = [self._http.parse(line) for line in answer.splitlines()]
            if len(reports) != len(batch) or not all(
                isinstance(each, dict) and "error_code" in each for each in reports
            ):
                raise self._http.strange_answer()
        except TidemarkError as error:
            error._is_temporary = False
            return [(entry, error) for entry in batch]
        return [(entry, problem) for entry, report in zip(batch, reports) if (problem := self._problem(report))]

    def _note_runs(self, answer: bytes, record_count: int) -> None:
        """A binary request gets runs of offsets instead of reports if all its records are stored."""
        try:
            runs = self._http.parse(answer)["runs"]
            stored = sum(run["record_count"] for run in runs)
        except (LookupError, TypeError):
            raise self._http.strange_answer() from None
        if stored != record_count:
            raise self._http.strange_answer()
        self._first_report = to_json(runs[0]).encode()
        for run in runs:
            self._warn_once(run)

    def _warn_once(self, report: dict[str, Any]) -> None:
        if "warning" in report and not self._has_warned:
            self._has_warned = True
            warn(report["warning"])

    def _next_key(self) -> str:
        self._requests += 1
        if self._own_key:
            return f"{self._own_key}-{self._requests}"
        # Copies of a process that resume from one snapshot share all that was chosen before.
        key = os.urandom(16).hex()
        self._key_of_call = key if self._requests == 1 else None
        return f"{key}-1"

    def _problem(self, report: dict[str, Any]) -> TidemarkError | None:
        if report.get("content_differs"):
            self._is_key_reused = self._has_key_other_records = True
            if any("schema_id" in report.get(part, ()) for part in ("key", "value")):
                return TidemarkError(_OTHER_VERSION, 409)
            self._is_other_record = True
            return TidemarkError(_OTHER_RECORD, 409)
        self._warn_once(report)
        if report["error_code"] == 200:
            return None
        name = report.get("error_name")
        is_other_number = name == "IDEMPOTENCY_KEY_REUSED"
        self._is_key_reused |= is_other_number
        self._has_key_other_records |= is_other_number or name == "IDEMPOTENCY_KEY_HAS_RECORDS"
        self._has_met_earlier_call |= self._has_key_other_records
        message = _OTHER_NUMBER if is_other_number else report.get("message", "")
        error = TidemarkError(message, report["error_code"] // 100, report.get("kafka_error"))
        error._fields = report
        error._may_have_applied = error.kafka_error == "REQUEST_TIMED_OUT" or error.status == 500
        error._is_temporary = error.status == 503 or _is_innocent(error)
        return error

    def _fail(self, failures: list[tuple[Entry, TidemarkError]]) -> None:
        """The cause is the first error of a record that has not only failed because of another one."""
        blamed = [(entry, error) for entry, error in failures if not _is_innocent(error)]
        if blamed:
            entry, self.cause = blamed[0]
            self._culprit = entry.number if len(blamed) == 1 and _blames_a_record(self.cause) else None
        for entry, error in failures:
            self.fail(entry.number, entry.as_sent(), error)

    def refuse(self, number: int, record: NewRecord, problem: Exception) -> None:
        """Fails a record that cannot be encoded."""
        self._culprit = self._culprit if self.cause else number
        self.fail(number, record, TidemarkError(f"The record cannot be written: {problem}"))

    def fail(self, number: int, record: NewRecord, error: TidemarkError) -> None:
        self.cause = self.cause or error
        self._failed[number] = record
        if error._may_have_applied:
            self._unknown.append(number)
        else:
            self._refused[number] = str(error)

    def give_up(self, entries: Iterable[Entry], other: str = "an earlier record") -> None:
        for entry in entries:
            self.fail(entry.number, entry.as_sent(), TidemarkError(f"It was not sent, because {other} has failed."))

    def give_up_rest(self, records: Iterable[Any], rest: Iterator[Any], encoder: Encoder, taken: int) -> int:
        """Fails the rest of a collection, and returns the number of its records. Another source must keep its rest."""
        if not isinstance(getattr(records, "_given_records", records), (Sequence, AbstractSet, MappingView)):
            self._untaken = f" Any records after the first {taken} were not taken from their source."
            return taken
        unsent = TidemarkError("It was not sent, because an earlier record has failed.")
        for given in rest:
            try:
                record = encoder.record(given)
            except (TidemarkError, TypeError, ValueError):
                record = NewRecord(given)
            self.fail(taken, record, unsent)
            taken += 1
        return taken

    def raise_failure(self, taken: int) -> None:
        if self.cause:
            failure = self._failure(self.cause, taken)
            failure.idempotency_key = self._key_of_call
            raise failure

    def _failure(self, cause: TidemarkError, taken: int) -> WriteError:
        kind = IdempotencyKeyReused if self._is_key_reused else WriteError
        if taken == 1 and self._is_other_record:
            return kind(cause, taken, self._refused, [], self._failed, _SAME_EVENT)
        # An earlier call may have stored what this one could not.
        refused, unknown = ({}, sorted(self._failed)) if self._has_met_earlier_call else (self._refused, self._unknown)
        doubt = ", but an earlier one with its key may have" if self._may_repeat_a_call else ""
        nothing = f" This call stored nothing{doubt}." if self._own_key and len(refused) == taken else ""
        advice = nothing + self._untaken + self._way_on(cause, taken, not unknown)
        return kind(cause, taken, refused, unknown, self._failed, advice)

    def _way_on(self, cause: TidemarkError, taken: int, is_certain: bool) -> str:
        """Names one way on, which stores no record twice."""
        if self._has_key_other_records:
            return " Read the topic, and write only the missing records, with a new key."
        advice = " Fix the cause" if self._culprit is None else f" Fix or omit record {self._culprit}"
        is_partial = is_certain and len(self._failed) < taken
        if not self._own_key or taken == 1:
            return f"{advice}, and write only the records that are not stored." if is_partial else ""
        # Without the bad record, a repeated call may cut the stored records into other requests.
        if is_partial and cause.status in (400, 404, 413, 422):
            return f"{advice}, and write only the records that are not stored, with a new key."
        return f"{advice}, and repeat the whole call with the same key."

    def finish(self, waiting: deque[Entry], bad: tuple[int, NewRecord, Exception] | None) -> None:
        # A request that ends before the bad record would use up its key.
        while waiting and not (bad and self._own_key):
            self.store(self.take(waiting))
        if bad:
            self.refuse(*bad)
        self.give_up(waiting, "another record in its request")


def _checked_key(given: str | UUID | int) -> str:
    from uuid import UUID

    key = str(given) if isinstance(given, (UUID, int)) else given
    if not (isinstance(key, str) and re.fullmatch("[!-~]{1,200}", key)):
        raise ValueError("An idempotency key must have 1 to 200 ASCII characters, without spaces.")
    return key


def _is_innocent(error: TidemarkError) -> bool:
    """Returns whether the record has only failed because of another one."""
    return error.kafka_error == "OPERATION_NOT_ATTEMPTED"


def _is_only_too_many(error: TidemarkError) -> bool:
    """Returns whether only the request is too large. A gateway says that with a bare status."""
    name = error._fields.get("error_name")
    return name == "TOO_MANY_RECORDS" or (name is None and error.status == 413)


def _blames_a_record(error: TidemarkError) -> bool:
    # A 400 with Kafka's error is about the request, such as a key that was used for other records.
    return error.status in (413, 422) or (error.status == 400 and error.kafka_error is None)


def write_all(writer: Writer, encoder: Encoder, records: Iterable[Any]) -> int:
    waiting: deque[Entry] = deque()
    taken = size = 0
    bad = None
    rest = iter(records)
    try:
        for record in map(encoder.record, rest):
            taken += 1
            try:
                waiting.append(encoder.entry(taken - 1, record))
            except (TypeError, ValueError) as problem:
                bad = (taken - 1, record, problem)
                break
            size += waiting[-1].size
            if writer.is_full(len(waiting), size):
                writer.store(writer.take(waiting))
                size = sum(entry.size for entry in waiting)
                if writer.cause:
                    break
    except Exception:
        # The iterator has failed. The caller can rely on what it has yielded, unless this raises a WriteError.
        writer.finish(waiting, None)
        writer.raise_failure(taken)
        raise
    has_stopped = bad or writer.cause
    writer.finish(waiting, bad)
    writer.raise_failure(writer.give_up_rest(records, rest, encoder, taken) if has_stopped else taken)
    return taken
