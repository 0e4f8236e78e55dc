"""The binary body of a write. The operation produceRecords in docs/openapi.yaml describes the format."""

from __future__ import annotations

from binascii import a2b_base64
from struct import Struct
from typing import Any

# The key, the value, and the other fields as in a JSON body. A named tuple would take longer to create than to encode.
BinaryRecord = tuple[bytes | None, bytes | None, dict[str, Any] | None]

# Stands for a missing partition, timestamp, key or value.
_NONE = -1
_int = Struct(">i").pack
_partition_and_timestamp = Struct(">iq").pack
_NULL = _int(_NONE)
_NO_PARTITION_OR_TIMESTAMP = _partition_and_timestamp(_NONE, _NONE)
_NO_HEADERS = _int(0)


def can_express(others: dict[str, Any]) -> bool:
    """Returns false for a record that needs JSON, because it has an invalid field or a time before July 1979."""
    return (
        _is_none_or_below(others["partition_id"], 2**31)
        and _is_none_or_below(others["timestamp"], 2**63)
        and all(type(header["name"]) is str for header in others["headers"])
    )


def _is_none_or_below(number: object, end: int) -> bool:
    return number is None or (type(number) is int and 0 <= number < end)


def binary_body(records: list[BinaryRecord]) -> bytes:
    parts = [_int(len(records))]
    for key, value, others in records:
        if others is None:
            parts += (_NO_PARTITION_OR_TIMESTAMP, _sized(key), _sized(value), _NO_HEADERS)
            continue
        partition, timestamp, headers = others["partition_id"], others["timestamp"], others["headers"]
        start = _partition_and_timestamp(
            _NONE if partition is None else partition, _NONE if timestamp is None else timestamp
        )
        parts += (start, _sized(key), _sized(value), _int(len(headers)))
        for header in headers:
            data = None if header["value"] is None else a2b_base64(header["value"])
            parts += (_sized(header["name"].encode()), _sized(data))
    return b"".join(parts)


def _sized(data: bytes | None) -> bytes:
    return _NULL if data is None else _int(len(data)) + data
