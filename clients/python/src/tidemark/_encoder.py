"""Turns what a program gives into the lines of a request."""

from __future__ import annotations

from binascii import b2a_base64
from collections.abc import Mapping
from typing import Any, NamedTuple

from ._json import to_json
from ._records import Form, NewRecord, TopicRecord, to_base64, to_bytes
from ._times import for_api

# At most what a record needs in a batch beside its content. The sizes cut a call into requests, so they never change.
_RECORD_FRAME_BYTES = 24


class _Stored(bytes):
    """The value of a record that was read. A copy has these bytes, in a topic of any form."""


class Entry(NamedTuple):
    number: int
    record: NewRecord
    line: bytes
    size: int


class Encoder(NamedTuple):
    form: Form
    subject: str | None
    key_subject: str | None

    def record(self, given: Any) -> NewRecord:
        """Returns the record that a program means. What it gives beside a record replaces that part of the record."""
        if isinstance(given, TopicRecord):
            return self._copy(given)
        if not isinstance(given, NewRecord):
            return NewRecord(given)
        if not isinstance(given.value, (NewRecord, TopicRecord)):
            return given
        parts = {name: part for name, part in zip(given._fields[1:], given[1:]) if part is not None}
        return self.record(given.value)._replace(**parts)

    def _copy(self, read: TopicRecord) -> NewRecord:
        stored = read.bytes
        is_exact = self.subject is None and stored is not None and not read._is_changed()
        value = _Stored(stored or b"") if is_exact else read.value
        key = read.key if self.key_subject else read.key_bytes
        return NewRecord(value, key, read.headers, read.time if read._fields["timestamp"] >= 0 else None)

    def entry(self, number: int, record: NewRecord) -> Entry:
        """Raises TypeError or ValueError if the record cannot be written."""
        value, key, headers, timestamp, partition = record
        line, size = _payload(b'{"value":', value, self.form, self.subject)
        if key is not None:
            part, key_size = _payload(b',"key":', key, "auto", self.key_subject)
            line += part
            size += key_size
        if headers or timestamp is not None or partition is not None:
            pairs = headers.items() if isinstance(headers, Mapping) else headers or ()
            others = {
                "headers": [{"name": name, "value": to_base64(data)} for name, data in pairs],
                "timestamp": None if timestamp is None else for_api(timestamp),
                "partition_id": partition,
            }
            part = to_json(others).encode()
            line += b"," + part[1:-1]
            size += len(part) if headers else 0
        return Entry(number, record, line + b"}", size + _RECORD_FRAME_BYTES)


def _payload(name: bytes, data: object, form: Form, subject: str | None) -> tuple[bytes, int]:
    if data is None:
        return name + b"null", 0
    if isinstance(data, (list, tuple)) and any(isinstance(each, (NewRecord, TopicRecord)) for each in data):
        raise TypeError("A value cannot have records in it. For many records, call write_all with a list of them.")
    if subject is not None:
        encoded = to_json({"subject": subject, "data": data}).encode()
        return name + encoded, len(encoded)
    stored = data if isinstance(data, _Stored) else to_bytes(data, form)
    return b'%b{"type":"BINARY","data":"%b"}' % (name, b2a_base64(stored, newline=False)), len(stored)


def require_many(records: Any) -> None:
    """Refuses what can be iterated, but would not give its records."""
    if isinstance(records, (str, bytes, bytearray, memoryview, Mapping, NewRecord, TopicRecord)) or hasattr(
        type(records), "model_fields"
    ):
        raise TypeError("write_all takes many records, such as a list or dict.values(). For one, call write.")
    if hasattr(records, "columns") and hasattr(records, "shape"):
        raise TypeError(
            'A table would give its columns. Give its rows: to_dict("records") in pandas, to_dicts() in Polars, or'
            " to_pylist() in Arrow."
        )
