"""Turns `unless_changed` into the condition of a request."""

from __future__ import annotations

from binascii import a2b_base64
from typing import Any, NamedTuple

from ._cursor import KEYS, Cursor
from ._records import to_base64


class Target(NamedTuple):
    """What the records of a write name. None stands for a record without a key, or without a partition."""

    topic: str
    keys: set[bytes | None]
    partitions: set[int | None]

    def partition(self, wanted: int | None) -> int | None:
        named = (self.partitions | {wanted}) - {None}
        if len(named) > 1:
            raise ValueError(
                "A condition covers one partition, but the write goes to another one."
                " Omit the partition from the write."
            )
        return next(iter(named), None)


class Condition(NamedTuple):
    fields: dict[str, Any]
    partition: int | None
    """None lets the key choose it."""


class LastSeen(NamedTuple):
    """The offset of the last record that the program has seen."""

    offset: int

    def condition(self, target: Target) -> Condition:
        partition, lacks_key = target.partition(None), None in target.keys
        if lacks_key and partition is None:
            raise ValueError("With an offset in unless_changed, specify a key or a partition.")
        return Condition({"scope": "partition" if lacks_key else "key", "end_offset": self.offset + 1}, partition)


class Witness:
    """What a read has seen. It vouches only for that."""

    def __init__(self, start: Cursor, is_split: bool) -> None:
        self.has_ended = self.has_given_a_record = self.has_lost = False
        self._start = start
        self._is_split = is_split
        self._has_key = any(name in start.query for name in KEYS)
        self._ends: dict[str, Any] = {"end_offsets": []}
        self._partitions = set(start.seen)
        self._keys: set[tuple[str, str]] = set()

    def see(self, page: dict[str, Any]) -> None:
        if "end_offsets" in page:
            self._ends = {name: page[name] for name in ("end_offsets", "topic_id")}
        if self._has_key:
            self._partitions.update(each["partition_id"] for each in page["data"])
            self._keys.update((each["key"]["type"], each["key"]["data"] or "") for each in page["data"])

    def condition(self, target: Target) -> Condition:
        if flaw := self._flaw(target):
            raise ValueError(f"The read in unless_changed {flaw}.")
        has_key = self._has_key
        partitions = self._partitions if has_key else {each["partition_id"] for each in self._ends["end_offsets"]}
        if len(partitions) > 1:
            advice = (
                "All writers of a key must choose the same partition" if has_key else "Specify a key or a partition"
            )
            raise ValueError(
                f"The read in unless_changed has several partitions, and a condition covers one. {advice}."
            )
        partition = target.partition(next(iter(partitions), None))
        ends = [each for each in self._ends["end_offsets"] if partition in (None, each["partition_id"])]
        return Condition({"scope": "key" if has_key else "partition", **self._ends, "end_offsets": ends}, partition)

    def _flaw(self, target: Target) -> str | None:
        query = self._start.query
        if self._start.topic != target.topic:
            return f"is for the topic {self._start.topic}, not {target.topic}"
        if self._is_split:
            return "covers only a split, so it has not seen all records"
        selects_a_part = query.keys() & {"to", "search", "regex", "exclude", "where", "filters"}
        if selects_a_part or query["isolation_level"] != "read_committed":
            return "must read committed records, and have no end, search or filters"
        if self._start.is_backward and not self._start.caught_up:
            return "goes backward from a cursor, so it has not seen the newest records. Pass the first read"
        if self.has_lost:
            return "has lost records"
        if not (self.has_ended or (self._start.is_backward and self.has_given_a_record)):
            return "has not reached its end. Only a newest-first read may stop after a record"
        if not self._has_key:
            return None
        key, *others = target.keys
        if others or key is None or not _asks_for(query, key):
            return "selects one key, so each record of the write must have that key, and the key cannot have a schema"
        if any((a2b_base64(data) if kind == "BINARY" else data.encode()) != key for kind, data in self._keys):
            return (
                "has found the key in a different encoding, such as with quotes or a schema."
                " A condition would miss those records"
            )
        return None


def _asks_for(query: dict[str, Any], key: bytes) -> bool:
    if "exact_key" in query:
        return bool(query["exact_key"] == to_base64(key))
    return query["key"].encode() in (key, f"base64:{to_base64(key)}".encode())
