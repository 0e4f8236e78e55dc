import base64
import json


def handler(event, context):
    for records in event["records"].values():
        for record in records:
            if "value" in record:
                order = json.loads(base64.b64decode(record["value"]))
                print(f"{record['topic']} {record['offset']}: one {order['item']}", flush=True)
