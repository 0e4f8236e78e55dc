"""Turns what a program gives into the body of a request."""

from __future__ import annotations

from binascii import a2b_base64, b2a_base64
from collections.abc import Mapping
from contextlib import suppress
from typing import Any, NamedTuple

from ._binary_records import BinaryRecord, binary_body, can_express
from ._json import parse_exactly, to_json, with_digits
from ._records import TEXT_HEADER, Form, NewRecord, TopicRecord, encoded_headers, needs_text_header, to_bytes
from ._times import for_api, moves

# At most what a record needs in a batch beside its content. The sizes cut a call into requests, so they never change.
_RECORD_FRAME_BYTES = 24


class _Stored(bytes):
    """The value of a record that was read. A copy has these bytes, in a topic of any form."""


class _StoredText(_Stored):
    """Such a value that has the header of a text."""


class _WithSchema(bytes):
    """The JSON of a key or value that the API encodes with a schema."""


class Entry(NamedTuple):
    number: int
    record: NewRecord
    content: BinaryRecord | bytes
    """Bytes are the JSON of a record that the binary body cannot express."""
    size: int
    encoder: Encoder

    def line(self) -> bytes:
        """Returns the record as JSON."""
        return _line(*self.content) if isinstance(self.content, tuple) else self.content

    def as_sent(self) -> NewRecord:
        """Returns the record as it was when the client took it. The program may use its objects for the next one."""
        from copy import deepcopy

        line = self.line()
        with suppress(Exception):
            copy = deepcopy(self.record)
            if not moves(copy.time) and self.encoder.entry(self.number, copy).line() == line:
                return copy
        sent = parse_exactly(line)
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
        value_part = _part(value, self.form, self.subject)
        key_part = None if key is None else _part(key, "auto", self.key_subject)
        is_text = self.subject is None and (isinstance(value, _StoredText) or needs_text_header(value, self.form))
        size = _RECORD_FRAME_BYTES + len(value_part or b"") + len(key_part or b"")
        needs_json = isinstance(value_part, _WithSchema) or isinstance(key_part, _WithSchema)
        others: dict[str, Any] | None = None
        if headers or is_text or timestamp is not None or partition is not None:
            others = {
                "headers": encoded_headers(headers),
                "timestamp": None if timestamp is None else for_api(timestamp),
                "partition_id": partition,
            }
            # The frame has room for the header of a text.
            size += len(to_json(others).encode()) if headers else 0
            if is_text:
                others["headers"].append(TEXT_HEADER)
            needs_json |= not can_express(others)
        content = _line(key_part, value_part, others) if needs_json else (key_part, value_part, others)
        return Entry(number, record, content, size, self)


def body_of(batch: list[Entry]) -> tuple[str, bytes]:
    """Returns the content type and the body of a request. It is binary, unless one of the records needs JSON."""
    binary = [entry.content for entry in batch if isinstance(entry.content, tuple)]
    if len(binary) == len(batch):
        return "application/octet-stream", binary_body(binary)
    return "application/json", b"".join([entry.line() for entry in batch])


def _part(data: object, form: Form, subject: str | None) -> bytes | None:
    if data is None:
        return None
    if isinstance(data, (list, tuple)) and any(isinstance(each, (NewRecord, TopicRecord)) for each in data):
        raise TypeError("A value cannot contain records. For many records, call write_all with a list of them.")
    if subject is not None:
        return _WithSchema(to_json({"subject": subject, "data": data}).encode())
    return data if isinstance(data, _Stored) else to_bytes(data, form)


def _line(key: bytes | None, value: bytes | None, others: dict[str, Any] | None) -> bytes:
    line = b'{"value":' + _part_json(value)
    if key is not None:
        line += b',"key":' + _part_json(key)
    if others:
        line += b"," + to_json(others).encode()[1:-1]
    return line + b"}"


def _part_json(part: bytes | None) -> bytes:
    if part is None:
        return b"null"
    if isinstance(part, _WithSchema):
        return part
    return b'{"type":"BINARY","data":"%b"}' % b2a_base64(part, newline=False)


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
