"""Prints how many records one writer stores in a second, each in its own request: conditional|plain TOPIC WRITES"""

import http.client
import json
import os
import sys
import time
from urllib.parse import urlsplit

ENTRY = {"id": "a", "key": {"type": "STRING", "data": "ann"}, "value": {"type": "JSON", "data": 30}}


def rate(has_condition: bool, topic: str, writes: int) -> float:
    connection = http.client.HTTPConnection(urlsplit(os.environ["TIDEMARK_URL"]).netloc)
    path = f"/v3/clusters/local/topics/{topic}/records:batch"
    began = time.perf_counter()
    for offset in range(writes):
        condition = {"condition": {"scope": "key", "end_offset": offset}} if has_condition else {}
        headers = {"Content-Type": "application/json", "Idempotency-Key": str(offset)}
        connection.request("POST", path, json.dumps({"entries": [ENTRY], **condition}).encode(), headers)
        answer = json.load(connection.getresponse())
        if [stored["offset"] for stored in answer.get("successes", [])] != [offset]:
            sys.exit(f"Write {offset} was not stored: {answer}")
    return writes / (time.perf_counter() - began)


if __name__ == "__main__":
    print(rate(sys.argv[1] == "conditional", sys.argv[2], int(sys.argv[3])))
