"""Turns what a program gives into the lines of a request."""

from __future__ import annotations

from binascii import a2b_base64, b2a_base64
from collections.abc import Mapping
from contextlib import suppress
from typing import Any, NamedTuple

from ._json import parse_exactly, to_json, with_digits
from ._records import TEXT_HEADER, Form, NewRecord, TopicRecord, encoded_headers, needs_text_header, to_bytes
from ._times import for_api, moves

# At most what a record needs in a batch beside its content. The sizes cut a call into requests, so they never change.
_RECORD_FRAME_BYTES = 24


class _Stored(bytes):
    """The value of a record that was read. A copy has these bytes, in a topic of any form."""


class _StoredText(_Stored):
    """Such a value that has the header of a text."""


class Entry(NamedTuple):
    number: int
    record: NewRecord
    line: bytes
    size: int
    encoder: Encoder

    def as_sent(self) -> NewRecord:
        """Returns the record as it was when the client took it. The program may use its objects for the next one."""
        from copy import deepcopy

        with suppress(Exception):
            copy = deepcopy(self.record)
            if not moves(copy.time) and self.encoder.entry(self.number, copy).line == self.line:
                return copy
        sent = parse_exactly(self.line)
        value, key = (
            part and (part["data"] if "subject" in part else _Stored(a2b_base64(part["data"])))
            for part in (sent["value"], sent.get("key"))
        )
        headers = [(each["name"], each["value"] and a2b_base64(each["value"])) for each in sent.get("headers", ())]
        return NewRecord(value, key, headers, sent.get("timestamp"), sent.get("partition_id"))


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
        value = (_StoredText if read._is_text() else _Stored)(stored or b"") if is_exact else read.value
        if stored and isinstance(value, (dict, list)) and "decoded_value" not in read._fields:
            value = with_digits(value, parse_exactly(stored))
        key = read.key if self.key_subject else read.key_bytes
        return NewRecord(value, key, read.headers, read.time if read._fields["timestamp"] >= 0 else None)

    def entry(self, number: int, record: NewRecord) -> Entry:
        """Raises TypeError or ValueError if the record cannot be written."""
        value, key, headers, timestamp, partition = record
        line, size = _payload(b'{"value":', value, self.form, self.subject)
        is_text = self.subject is None and (isinstance(value, _StoredText) or needs_text_header(value, self.form))
        if key is not None:
            part, key_size = _payload(b',"key":', key, "auto", self.key_subject)
            line += part
            size += key_size
        if headers or is_text or timestamp is not None or partition is not None:
            others: dict[str, Any] = {
                "headers": encoded_headers(headers),
                "timestamp": None if timestamp is None else for_api(timestamp),
                "partition_id": partition,
            }
            part = to_json(others).encode()
            # The frame has room for the header of a text.
            size += len(part) if headers else 0
            if is_text:
                others["headers"].append(TEXT_HEADER)
                part = to_json(others).encode()
            line += b"," + part[1:-1]
        return Entry(number, record, line + b"}", size + _RECORD_FRAME_BYTES, self)


def _payload(name: bytes, data: object, form: Form, subject: str | None) -> tuple[bytes, int]:
    if data is None:
        return name + b"null", 0
    if isinstance(data, (list, tuple)) and any(isinstance(each, (NewRecord, TopicRecord)) for each in data):
        raise TypeError("A value cannot contain records. For many records, call write_all with a list of them.")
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
            "Iterating over a table yields its columns."
            ' Pass its rows: to_dict("records") in pandas, to_dicts() in Polars, or'
            " to_pylist() in Arrow."
        )
