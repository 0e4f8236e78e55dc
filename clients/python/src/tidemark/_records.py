"""Records, and how their keys and values become bytes and come back."""

from __future__ import annotations

import json
import re
from binascii import a2b_base64, b2a_base64
from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta
from enum import Enum
from typing import Any, Literal, NamedTuple, NoReturn

from ._cursor import PageCursors
from ._errors import TidemarkError
from ._json import to_bare_text, to_json
from ._times import EPOCH, Time, time_ms

Form = Literal["auto", "json", "text", "bytes"]
Headers = Mapping[str, str | bytes | None] | Sequence[tuple[str, str | bytes | None]]

# Inside TopicRecord, the name "bytes" is a property.
_Bytes = bytes
_BINARY = (bytes, bytearray, memoryview)
_LIKE_JSON = re.compile(r'-?[\d.]+([eE][+-]?\d+)?|true|false|null|["\[{].*["\]}]', re.DOTALL)

# This header keeps a text that is valid JSON, such as "1.10", from being parsed. Programs do not see it.
TEXT_HEADER = {"name": "__text", "value": ""}

NO_CURSOR = (
    "This read has no cursor. Only follow, a read without an end, and a newest-first read have one."
    " The read of a split never does."
)


class NewRecord(NamedTuple):
    """A record to write. Without a partition, the key determines it, as in Kafka's Java client."""

    value: Any
    key: Any = None
    headers: Headers | None = None
    time: Time | None = None
    partition: int | None = None


class Position(NamedTuple):
    """Where a record is stored."""

    partition: int
    offset: int

    @property
    def repeated(self) -> bool:
        """Whether an earlier request with your idempotency key had already stored the record.

        That request can be an earlier attempt of this call whose response was lost.
        """
        return isinstance(self, _RepeatedPosition)


class _RepeatedPosition(Position):
    """A third field would break `partition, offset = topic.write(...)`."""


def checked_form(form: Form) -> Form:
    if form not in ("auto", "json", "text", "bytes"):
        raise ValueError(f"The form must be 'auto', 'json', 'text' or 'bytes', not {form!r}.")
    return form


def to_bytes(data: Any, form: Form = "auto") -> bytes:
    if isinstance(data, str) and form in ("auto", "text"):
        return data.encode()
    if isinstance(data, _BINARY) and form in ("auto", "bytes"):
        return bytes(data)
    if form in ("auto", "json"):
        return (to_bare_text(data) if form == "auto" else to_json(data)).encode()
    raise TypeError(f"A topic with the form {form!r} does not accept {type(data).__name__}.")


def to_base64(data: Any, form: Form = "auto") -> str | None:
    return None if data is None else b2a_base64(to_bytes(data, form), newline=False).decode()


def encoded_headers(headers: Headers | None) -> list[Mapping[str, str | None]]:
    pairs = list(headers.items() if isinstance(headers, Mapping) else headers or ())
    if any(isinstance(pair, (str, bytes, Mapping)) for pair in pairs):
        raise TypeError("Pass the headers as a dictionary, or as a list of pairs.")
    return [{"name": name, "value": to_base64(data)} for name, data in pairs]


def _refuse_constant(name: str) -> NoReturn:
    raise json.JSONDecodeError("It is not JSON", name, 0)


_from_json = json.JSONDecoder(parse_constant=_refuse_constant).decode


def needs_text_header(value: Any, form: Form) -> bool:
    """Returns whether a value is stored as a bare text that a client would parse."""
    text = value.name if isinstance(value, Enum) and not isinstance(value, (str, int, float)) else value
    # The pattern spares most texts the parser.
    if not isinstance(text, str) or form == "json" or not _LIKE_JSON.fullmatch(text.strip()):
        return False
    try:
        _from_json(text)
    except json.JSONDecodeError:
        return False
    except (ValueError, RecursionError):
        pass  # The parsers of other languages have other limits.
    return True


def _text_or_bytes(stored: str | bytes) -> str | bytes:
    try:
        return stored if isinstance(stored, str) else stored.decode()
    except UnicodeDecodeError:
        return stored


class TopicRecord:
    """A stored record."""

    __slots__ = (
        "_fields",
        "_form",
        "_headers",
        "_original",
        "_place_in_read",
        "_value",
        "offset",
        "partition",
        "topic",
    )

    def __init__(self, topic: str, fields: dict[str, Any], form: Form) -> None:
        self.topic = topic
        self.partition: int = fields["partition_id"]
        self.offset: int = fields["offset"]
        self._fields = fields
        self._form = form
        self._value: Any = None
        self._original: str | None = None
        self._headers: list[tuple[str, _Bytes | None]] | None = None
        self._place_in_read: tuple[PageCursors, int] | None = None

    @staticmethod
    def of(
        value: Any,
        key: Any = None,
        *,
        headers: Headers | None = None,
        time: Time = "now",
        topic: str = "test",
        partition: int = 0,
        offset: int = 0,
        delivery_count: int | None = None,
        form: Form = "auto",
    ) -> TopicRecord:
        """Returns the record that a read would return after this write. Use it to test a handler."""
        fields = {
            "partition_id": partition,
            "offset": offset,
            "timestamp": time_ms(time),
            "delivery_count": delivery_count,
            "key": {"type": "BINARY", "data": to_base64(key)},
            "value": {"type": "BINARY", "data": to_base64(value, checked_form(form))},
            "headers": encoded_headers(headers) + [TEXT_HEADER] * needs_text_header(value, form),
        }
        return TopicRecord(topic, fields, form)

    @staticmethod
    def event(*records: Any) -> dict[str, Any]:
        """Returns a subscription's event, to test a function with. The offset of a plain value is its index."""
        sources: dict[str, list[dict[str, Any]]] = {}
        for offset, given in enumerate(records):
            record = given if isinstance(given, TopicRecord) else TopicRecord.of(given, offset=offset)
            sources.setdefault(f"{record.topic}-{record.partition}", []).append(record._as_in_an_event())
        return {"eventSource": "SelfManagedKafka", "bootstrapServers": "local", "records": sources}

    @property
    def value(self) -> Any:
        """The value, or None for a tombstone.

        A value with a schema is decoded, and a string that a client wrote stays a string. Any other value is parsed
        JSON if possible, or else a string, or else bytes.
        """
        if self._value is None:
            self._value = self._parsed()
            if "decoded_value" in self._fields:
                self._original = repr(self._value)
        return self._value

    def _is_changed(self) -> bool:
        """Returns whether the program has changed the dictionary or the list that `value` has given to it."""
        return isinstance(self._value, (dict, list)) and repr(self._value) != (self._original or repr(self._parsed()))

    def _is_text(self) -> bool:
        headers = self._fields["headers"]
        return bool(headers) and any(header["name"] == TEXT_HEADER["name"] for header in headers)

    def _parsed(self) -> Any:
        stored = self._stored("value")
        if stored is None or self._form == "bytes":
            return self.bytes
        if self._form == "text":
            return self.text
        if "data" in self._fields.get("decoded_value", ()):
            return self._fields["decoded_value"]["data"]
        if self._form == "auto" and self._is_text():
            return _text_or_bytes(stored)
        try:
            return _from_json(stored if isinstance(stored, str) else stored.decode())
        except (ValueError, RecursionError):
            if self._form == "json":
                raise self._is_not("JSON") from None
            return _text_or_bytes(stored)

    @property
    def text(self) -> str | None:
        """The stored value as text. Raises an error if it is not UTF-8."""
        stored = self._stored("value")
        text = None if stored is None else _text_or_bytes(stored)
        if isinstance(text, _Bytes):
            raise self._is_not("text")
        return text

    @property
    def bytes(self) -> _Bytes | None:
        """The stored value."""
        stored = self._stored("value")
        return stored.encode() if isinstance(stored, str) else stored

    @property
    def key(self) -> Any:
        """The key, or None. A key with a schema is decoded. Any other key is a string if possible, or else bytes."""
        if "data" in self._fields.get("decoded_key", ()):
            return self._fields["decoded_key"]["data"]
        stored = self._stored("key")
        return None if stored is None else _text_or_bytes(stored)

    @property
    def key_bytes(self) -> _Bytes | None:
        """The stored key."""
        stored = self._stored("key")
        return stored.encode() if isinstance(stored, str) else stored

    @property
    def time(self) -> datetime:
        """The timestamp, in UTC."""
        return EPOCH + timedelta(milliseconds=self._fields["timestamp"])

    @property
    def headers(self) -> list[tuple[str, _Bytes | None]]:
        """The headers in their order. A name can repeat."""
        if self._headers is None:
            self._headers = [
                (header["name"], None if header["value"] is None else a2b_base64(header["value"]))
                for header in self._fields["headers"]
                if header["name"] != TEXT_HEADER["name"]
            ]
        return self._headers

    @property
    def fields(self) -> dict[str, Any]:
        """The fields that the read requested with `fields`, except missing ones."
        " The fields of a log line are strings."""
        if "fields" not in self._fields:
            raise TidemarkError(
                f"{self._place()} was read without fields. Request them with the option fields of the read."
                " A record also has no fields if they would make it too large for a response."
            )
        return {name: json.loads(text) for name, text in (self._fields["fields"] or {}).items()}

    @property
    def delivery_count(self) -> int | None:
        """How often a queue has delivered the record, this time included. None outside of queues."""
        return self._fields.get("delivery_count")

    @property
    def replay(self) -> int | None:
        """The marker of the replay that delivered the record, or None. A later replay has a higher marker."""
        mark = dict(self.headers).get("tidemark-replay")
        return int(mark) if mark and mark.isdigit() and len(mark) <= 15 else None

    @property
    def cursor(self) -> str:
        """A string with which `read` or `follow` resumes after this record."""
        if self._place_in_read is None:
            raise TidemarkError(NO_CURSOR)
        cursors, count = self._place_in_read
        return cursors.after(count).text()

    def __repr__(self) -> str:
        return f"<TopicRecord {self._place()}: key={self.key!r}, value={self._stored('value')!r}>"

    def _as_in_an_event(self) -> dict[str, Any]:
        headers = self.headers + [(TEXT_HEADER["name"], b"")] * self._is_text()
        fields = {
            "topic": self.topic,
            "partition": self.partition,
            "offset": self.offset,
            "timestamp": self._fields["timestamp"],
            "timestampType": "CREATE_TIME",
            "deliveryCount": self.delivery_count,
            "key": to_base64(self.key_bytes),
            "value": to_base64(self.bytes),
            "headers": [{name: memoryview(data or b"").cast("b").tolist()} for name, data in headers],
        }
        return {name: value for name, value in fields.items() if value is not None}

    def _stored(self, part: str) -> str | _Bytes | None:
        payload = self._fields[part]
        data: str | None = payload["data"]
        return a2b_base64(data) if data is not None and payload["type"] == "BINARY" else data

    def _place(self) -> str:
        return f"{self.topic}-{self.partition} at offset {self.offset}"

    def _is_not(self, what: str) -> TidemarkError:
        return TidemarkError(f"The value of {self._place()} is not {what}. The property bytes has the stored value.")
