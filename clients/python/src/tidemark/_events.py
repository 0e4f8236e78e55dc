"""Turns a handler of single records into the function of a subscription or a queue."""

from __future__ import annotations

import json
from base64 import b64decode, b64encode
from collections.abc import Callable
from typing import Any

from ._errors import Reject, TidemarkError
from ._handlers import Handler, call, checked, report
from ._records import Form, TopicRecord, checked_form
from ._results import pause_in, raise_for_error


def on_records(handler: Handler, *, form: Form = "auto", dead_letters: bool = False) -> Callable[..., dict[str, Any]]:
    """Returns a Lambda handler that calls `handler` for each record of an event, and reports the records that fail.

    For a subscription, it stops at the first failure to preserve the order. For a queue, it continues. With
    `dead_letters`, raising `Reject` immediately makes the record a dead letter.

    A result with the `statusCode` 429 or 503 and a Retry-After header stops the batch, and pauses the invocations. Any
    other `statusCode` of 400 or more is a failure.
    """
    checked(handler)
    checked_form(form)

    def lambda_handler(event: dict[str, Any], _context: object = None) -> dict[str, Any]:
        if not isinstance(event, dict) or not isinstance(event.get("records"), dict):
            raise TidemarkError("The event has no records, so it does not come from a subscription or a queue.")
        failures: list[dict[str, Any]] = []
        untried = (
            ({"itemIdentifier": {"partition": source, "offset": fields["offset"]}, "reason": "not handled yet"}, fields)
            for source, records in event["records"].items()
            for fields in records
        )
        for entry, fields in untried:
            record = TopicRecord(fields["topic"], _as_in_the_api(fields), form)
            try:
                result = call(handler, record)
                if not (pause := pause_in(result, record)):
                    raise_for_error(result, record)
            except Exception as failure:  # noqa: BLE001
                rejection = {"reject": True} if dead_letters and isinstance(failure, Reject) else {}
                failures.append({**entry, "reason": report(record, failure), **rejection})
                if record.delivery_count is None:
                    return {"batchItemFailures": failures}
                continue
            if pause:
                if not failures:
                    return {**pause, "batchItemFailures": [entry]}
                left = [*({**failed, "tried": True} for failed in failures), entry, *(later for later, _ in untried)]
                return {**pause, "batchItemFailures": left, "othersHandled": True}
        return {"batchItemFailures": failures, "othersHandled": True} if failures else {"batchItemFailures": []}

    return lambda_handler


def _as_in_the_api(fields: dict[str, Any]) -> dict[str, Any]:
    record = {
        "partition_id": fields["partition"],
        "offset": fields["offset"],
        "timestamp": fields["timestamp"],
        "delivery_count": fields.get("deliveryCount"),
        "headers": [
            {"name": name, "value": b64encode(bytes(number & 0xFF for number in signed)).decode()}
            for header in fields.get("headers", ())
            for name, signed in header.items()
        ],
    }
    for part in ("key", "value"):
        record[part] = {"type": "BINARY", "data": fields.get(part)}
        if part + "SchemaMetadata" in fields:
            record["decoded_" + part] = {"data": json.loads(b64decode(fields[part]))}
    return record
