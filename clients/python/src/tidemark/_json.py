"""Writes JSON. Python's own types get the form that the Java client gives to theirs."""

from __future__ import annotations

import json
import os
import re
from datetime import date, datetime, time, timedelta
from enum import Enum
from typing import Any

# Stands before the digits of a Decimal while that is a string. No user's text has it.
_MARK = os.urandom(16).hex()
_NO_NUMBER = (
    "JSON cannot represent NaN, NaT or infinity. Pass None; in pandas, df.astype(object).where(df.notna(), None) does."
)


def to_json(data: Any) -> str:
    try:
        text = _encode(data)
    except ValueError as problem:
        if str(problem).startswith("Out of range float"):
            raise ValueError(_NO_NUMBER) from None
        raise
    return re.sub(f'"{_MARK}([^"]*)"', r"\1", text) if _MARK in text else text


def to_bare_text(data: Any) -> str:
    """Returns the JSON, but the bare text if that is a string, as for a UUID."""
    text = to_json(data)
    return json.loads(text) if text[0] == '"' else text


def parse_exactly(text: bytes) -> Any:
    from decimal import Decimal

    return json.loads(text, parse_float=Decimal)


def with_digits(value: Any, exact: Any) -> Any:
    """Gives each float that is unchanged the digits that it has in `exact`, which `parse_exactly` has made."""
    if isinstance(value, dict) and isinstance(exact, dict):
        return {name: with_digits(field, exact.get(name)) for name, field in value.items()}
    if isinstance(value, list) and isinstance(exact, list):
        return [*map(with_digits, value, exact), *value[len(exact) :]]
    return exact if isinstance(value, float) and hasattr(exact, "is_finite") and float(exact) == value else value


def _plain(data: Any) -> Any:
    # Most programs never get here, and the imports would slow their start.
    from dataclasses import fields, is_dataclass
    from decimal import Decimal
    from uuid import UUID

    if isinstance(data, (Decimal, datetime, timedelta)) and not _is_finite(data):
        raise ValueError(_NO_NUMBER)
    if isinstance(data, Decimal):
        return _MARK + str(data)
    if isinstance(data, (date, time)):
        return re.sub(r"(\.\d*[1-9])0+\b|\.0+\b", r"\1", data.isoformat()).replace("+00:00", "Z")
    if isinstance(data, timedelta):
        return _duration(data)
    if isinstance(data, UUID):
        return str(data)
    if isinstance(data, Enum) and data.name is not None:
        return data.name
    if is_dataclass(data) and not isinstance(data, type):
        return {field.name: getattr(data, field.name) for field in fields(data)}
    # NumPy's numbers and arrays. Its times would become bare numbers.
    if getattr(getattr(data, "dtype", None), "kind", "M") not in "Mm" and type(data).__module__ == "numpy":
        return data.tolist()
    if type(data).__name__ == "NAType":
        raise ValueError(_NO_NUMBER)
    raise TypeError(f"JSON has no {type(data).__name__}.")


def _is_finite(data: Any) -> bool:
    """The NaT of pandas is a datetime that differs from itself."""
    return bool(data.is_finite() if hasattr(data, "is_finite") else data == data)  # noqa: PLR0124


def _duration(length: timedelta) -> str:
    sign = "-" if length < timedelta() else ""
    # The Timedelta of pandas has nanoseconds.
    whole = abs(length) // timedelta(microseconds=1) * 1000 + getattr(abs(length), "nanoseconds", 0)
    minutes, nanos = divmod(whole, 60 * 10**9)
    seconds = f"{nanos // 10**9}.{nanos % 10**9:09}".rstrip("0").rstrip(".")
    parts = zip((str(minutes // 60), str(minutes % 60), seconds), "HMS")
    return "PT" + ("".join(sign + count + unit for count, unit in parts if count != "0") or "0S")


_encode = json.JSONEncoder(separators=(",", ":"), ensure_ascii=False, allow_nan=False, default=_plain).encode
