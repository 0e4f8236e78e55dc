import base64
import json
from typing import Any

import boto3

table = boto3.resource("dynamodb").Table("totals")


def handler(event: Any, context: object) -> None:
    for records in event["records"].values():
        for record in records:
            if "value" in record:
                order = json.loads(base64.b64decode(record["value"]))
                store(record, {"total": order["count"] * order["price"]})


def store(record: Any, result: dict[str, Any]) -> None:
    item = {"pk": f"{record['topic']}-{record['partition']}-{record['offset']}", **result}
    condition: dict[str, Any] = {"ConditionExpression": "attribute_not_exists(pk)"}
    for header in record["headers"]:
        if "tidemark-replay" in header:
            item["replay"] = int(bytes(header["tidemark-replay"]))
            condition = {
                "ConditionExpression": "attribute_not_exists(replay) OR replay < :replay",
                "ExpressionAttributeValues": {":replay": item["replay"]},
            }
    try:
        table.put_item(Item=item, **condition)
    except table.meta.client.exceptions.ConditionalCheckFailedException:
        pass  # this record was handled before
