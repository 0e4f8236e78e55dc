"""Writes records on a condition: in one request, so that all are stored, or none."""

from __future__ import annotations

import os
from binascii import a2b_base64
from collections.abc import Iterable
from itertools import islice
from typing import TYPE_CHECKING, Any

from ._condition import Condition, LastSeen, Target, Witness
from ._encoder import Encoder, Entry
from ._errors import TidemarkError
from ._http import Http
from ._json import parse_exactly, to_json
from ._read import Records
from ._write import WriteError, Writer

if TYPE_CHECKING:
    from uuid import UUID

_MAX_RECORDS = 1000
_CONFLICT = 41200
_UNFINISHED_CHECK = 40901
# The answers of the check. The server begins it only if the idempotency key has stored nothing.
_AFTER_KEY_LOOKUP = (_CONFLICT, _UNFINISHED_CHECK, 41601, 41602, 50301)

UnlessChanged = Records | int


class Conflict(WriteError):
    """Nothing was stored, because a conflicting record was written first. Read again before you retry."""

    partition: int
    offset: int
    """The position of the conflicting record."""


class ConditionalWriter(Writer):
    def __init__(self, http: Http, path: str, idempotency_key: str | UUID | int) -> None:
        # The program can repeat the call with this key if the outcome is unknown.
        super().__init__(http, path, os.urandom(16).hex() if isinstance(idempotency_key, bool) else idempotency_key)
        self._may_repeat_a_call = not isinstance(idempotency_key, bool)

    def write_unless_changed(self, topic: str, encoder: Encoder, records: Iterable[Any], given: UnlessChanged) -> int:
        basis = _basis(given)
        batch: list[Entry] = []
        rest = iter(records)
        for number, record in enumerate(islice(map(encoder.record, rest), _MAX_RECORDS + 1)):
            try:
                batch.append(encoder.entry(number, record))
            except (TypeError, ValueError) as problem:
                self.refuse(number, record, problem)
                self.give_up(batch, "another record in its request")
                self.raise_failure(self.give_up_rest(records, rest, encoder, number + 1))
        if len(batch) > _MAX_RECORDS:
            raise ValueError(f"A write with unless_changed is one request, so it takes at most {_MAX_RECORDS} records.")
        if batch:
            self._store(topic, batch, basis)
        return len(batch)

    def _store(self, topic: str, batch: list[Entry], basis: Witness | LastSeen) -> None:
        lines = [parse_exactly(entry.line()) for entry in batch]
        condition = basis.condition(Target(topic, set(map(_key, lines)), {line.get("partition_id") for line in lines}))
        entries = [{**line, "id": str(n), "partition_id": condition.partition} for n, line in enumerate(lines)]
        try:
            reports = self._reports(entries, condition)
            self._fail([(entry, error) for entry, each in zip(batch, reports) if (error := self._problem(each))])
        except TidemarkError as error:
            self._fail([(entry, error) for entry in batch])
        self.raise_failure(len(batch))

    def _failure(self, cause: TidemarkError, taken: int) -> WriteError:
        if cause._fields.get("error_code") == _CONFLICT:
            conflict = Conflict(cause, taken, self._refused, [], self._failed)
            conflict.partition, conflict.offset = cause._fields["partition_id"], cause._fields["offset"]
            return conflict
        if self._unknown:
            advice = f" Do not read and decide again. Repeat this call with the idempotency key {self._own_key}."
            return WriteError(cause, taken, {}, self._unknown, self._failed, advice)
        return super()._failure(cause, taken)

    def _reports(self, entries: list[dict[str, Any]], condition: Condition) -> list[dict[str, Any]]:
        answer = self._http.parse(self._answer(entries, condition.fields))
        try:
            by_id = {each["id"]: {"error_code": 200} | each for each in answer["successes"] + answer["failures"]}
            reports = [by_id[entry["id"]] for entry in entries]
        except (LookupError, TypeError):
            raise self._http.strange_answer() from None
        self._first_report = to_json(reports[0]).encode()
        self._has_met_earlier_call |= "repeated" in reports[0]
        return reports

    def _answer(self, entries: list[dict[str, Any]], condition: dict[str, Any]) -> bytes:
        """Goes on after each unfinished check."""
        headers = {"Idempotency-Key": self._next_key()}
        may_have_applied = False
        while True:
            body = to_json({"entries": entries, "condition": condition}).encode()
            try:
                return self._http.write(self._path + ":batch", body, 0, headers, True, self._http.deadline())
            except TidemarkError as error:
                code = error._fields.get("error_code")
                self._may_repeat_a_call &= code not in _AFTER_KEY_LOOKUP
                is_unanswered = error.status is None or error.status == 429 or error.status >= 500
                may_have_applied |= error._may_have_applied or (self._may_repeat_a_call and is_unanswered)
                # After a conflict, no earlier try can be stored any more.
                error._may_have_applied = may_have_applied and code != _CONFLICT
                if code != _UNFINISHED_CHECK:
                    raise
                reached = {name: error._fields[name] for name in ("partition_id", "offset")}
                condition = {name: part for name, part in condition.items() if name != "end_offset"}
                condition["end_offsets"] = [reached]


def _basis(given: UnlessChanged) -> Witness | LastSeen:
    if isinstance(given, Records):
        return given._witness
    # A version that is missing must not turn into a write without a condition.
    if not isinstance(given, int) or isinstance(given, bool) or given < -1:
        raise ValueError(
            "unless_changed accepts the result of read, or the last offset that you have seen, or -1 if you"
            " have seen none. It does not accept"
            f" {given if given is None or isinstance(given, int) else type(given).__name__}."
        )
    return LastSeen(given)


def _key(line: dict[str, Any]) -> bytes | None:
    """The bytes of a key with a schema are not known here, so it equals no other."""
    key = line.get("key")
    return key and (to_json(key).encode() if "subject" in key else a2b_base64(key["data"]))
