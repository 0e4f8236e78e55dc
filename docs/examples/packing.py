import base64
import json
import logging
from typing import Any

log = logging.getLogger()


def handler(event: dict[str, Any], context: object) -> dict[str, Any]:
    failures = []
    for partition, records in event["records"].items():
        for record in records:
            if "value" not in record:
                continue  # a tombstone, such as "tidemark erase" writes
            try:
                order = json.loads(base64.b64decode(record["value"]))
                print("packing", order["item"], flush=True)
            except Exception as error:
                log.exception("delivery %d has failed", record["deliveryCount"])
                place = {"partition": partition, "offset": record["offset"]}
                failures.append({"itemIdentifier": place, "reason": repr(error)})
    return {"batchItemFailures": failures, "othersHandled": True}
