"""Reads a handler's result that looks like an answer of HTTP. A result can be any object."""

from __future__ import annotations

import json
from contextlib import suppress
from typing import Any

from ._errors import TidemarkError
from ._records import TopicRecord


def pause_in(result: Any, record: TopicRecord) -> dict[str, Any] | None:
    """Returns the status and the header with which a result asks for a pause, by the rules of the server."""
    with suppress(Exception):
        if not _is_error(result, record) or result["statusCode"] not in (429, 503):
            return None
        for headers in result.get("headers"), result.get("multiValueHeaders"):
            for name, given in headers.items() if hasattr(headers, "items") else ():
                value = next(iter(given), None) if isinstance(given, (list, tuple)) else given
                if str(name).lower() == "retry-after" and value is not None and str(value).strip():
                    return {"statusCode": int(result["statusCode"]), "headers": {"Retry-After": str(value)}}
    return None


def raise_for_error(result: Any, record: TopicRecord) -> None:
    """The statusCode of an error fails its record, as it does without a client."""
    if _is_error(result, record):
        raise TidemarkError(f"The handler has returned the statusCode {result['statusCode']}.")


def _is_error(result: object, record: TopicRecord) -> bool:
    try:
        status = result.get("statusCode") if isinstance(result, dict) else None
        return isinstance(status, int) and status >= 400 and not _is_echo(result, record)
    except Exception:  # noqa: BLE001
        return False


def _is_echo(result: object, record: TopicRecord) -> bool:
    """A handler that returns the value of its record, as it came, reports nothing."""
    with suppress(Exception):
        # The bytes of a value with a schema need not be JSON.
        if result == record.value and not record._is_changed():
            return True
    with suppress(Exception):
        return bool(result == json.loads(record.bytes or b""))
    return False
