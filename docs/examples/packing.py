import base64
import json
import sys
from typing import Any


def handler(event: dict[str, Any], context: object) -> dict[str, Any]:
    failures = []
    for partition, records in event["records"].items():
        for record in records:
            offset = record["offset"]
            try:
                order = json.loads(base64.b64decode(record["value"]))
                say(f"offset {offset}: one {order['item']}")
            except Exception as error:  # noqa: BLE001
                say(f"offset {offset}, delivery {record['deliveryCount']}: {error!r}")
                failures.append({"itemIdentifier": {"partition": partition, "offset": offset}, "reason": repr(error)})
    return {"batchItemFailures": failures, "othersHandled": True}


def say(line: str) -> None:
    # One write, because serve.py runs several calls at once.
    sys.stdout.write(line + "\n")
    sys.stdout.flush()
