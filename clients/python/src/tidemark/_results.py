"""Reads a handler's result that looks like an answer of HTTP."""

from __future__ import annotations

import json
from contextlib import suppress
from typing import Any

from ._log import warn_once
from ._records import TopicRecord


def pause_in(result: Any, record: TopicRecord) -> dict[str, Any] | None:
    """Returns the status and the header with which a result asks for a pause, by the rules of the server."""
    if _is_error(result, record) and result["statusCode"] in (429, 503):
        for headers in result.get("headers"), result.get("multiValueHeaders"):
            for name, given in headers.items() if hasattr(headers, "items") else ():
                value = next(iter(given), None) if isinstance(given, (list, tuple)) else given
                if str(name).lower() == "retry-after" and value is not None and str(value).strip():
                    return {"statusCode": int(result["statusCode"]), "headers": {"Retry-After": str(value)}}
    return None


def warn_of_error(result: object, record: TopicRecord) -> None:
    if _is_error(result, record):
        warn_once(
            "A handler has returned the statusCode of an error, but its record counts as handled. Raise an exception."
            " Only on_records pauses, for 429 or 503 with the header Retry-After."
        )


def _is_error(result: object, record: TopicRecord) -> bool:
    """A handler that returns the value of its record reports nothing, whatever that value is."""
    status = result.get("statusCode") if isinstance(result, dict) else None
    if not isinstance(status, int) or status < 400:
        return False
    with suppress(ValueError, RecursionError):
        return bool(result != record.value and result != json.loads(record.bytes or b""))
    return True
