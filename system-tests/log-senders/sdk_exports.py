"""Lets each SDK export its logs with the variables of docs/logs.md, and compares the stored records.

usage: sdk_exports.py URL SDK_FOLDER
"""

import json
import os
import re
import subprocess
import sys
import time
import urllib.request
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
URL, SDKS = sys.argv[1:]
TOPICS = f"{URL}/v3/clusters/local/topics"
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{SDKS}/lib/*", str(HERE / "SendLogs.java")]
NODE = ["node", f"{SDKS}/send-logs.mjs"]


def call(path: str, body: object = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(TOPICS + path, data, {"Content-Type": "application/json"})
    with urllib.request.urlopen(request) as response:
        return json.load(response)


def export(command: list[str], topic: str, protocol: str) -> str:
    """Returns what the SDK has logged."""
    guide = (HERE.parent.parent / "docs/logs.md").read_text()
    guide = guide.replace("http://127.0.0.1:8080", URL).replace("service-logs", topic)
    variables = dict(re.findall(r"^export (OTEL_\w+)=(.*)$", guide, re.MULTILINE))
    variables |= {
        "OTEL_EXPORTER_OTLP_LOGS_PROTOCOL": protocol,
        # The SDK for Java would send these to its default port.
        "OTEL_TRACES_EXPORTER": "none",
        "OTEL_METRICS_EXPORTER": "none",
        # On a busy machine, a retry after the default of 10 seconds would store records twice.
        "OTEL_EXPORTER_OTLP_TIMEOUT": "300000",
    }
    others = {name: value for name, value in os.environ.items() if not name.startswith("OTEL_")}
    done = subprocess.run(command, env=others | variables, capture_output=True, text=True, timeout=900, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout + done.stderr


def stored_in(topic: str) -> list[tuple[int, Any]]:
    """Returns the timestamp and the value of each record, in the order of their offsets."""
    records: list[tuple[int, Any]] = []
    token: str | None = ""
    while token is not None:
        page = call(f"/{topic}/records?order=partition&value_format=string&page_token={token}")
        records += [(each["timestamp"], json.loads(each["value"]["data"])) for each in page["data"]]
        token = page.get("next_page_token")
    return records


def check(topic: str, command: list[str], protocol: str, order_id: int) -> str:
    call("", {"topic_name": topic})
    began_ms = int(time.time() * 1000)
    printed = export(command, topic, protocol)
    records = stored_in(topic)
    assert len(records) == 1502, f"{topic} has {len(records)} records. The SDK printed: {printed}"

    (error_ms, error), (ahead_ms, ahead), *lines = sorted(records, key=lambda each: each[1].get("severity") == "INFO")
    assert error.pop("resource")["service.name"] == "checkout", error
    assert error.pop("observed_time") > "2026-05-21", error
    assert error.pop("resource_schema_url", "https:").startswith("https:"), error
    assert error_ms == 1779292800123, error_ms
    assert error == {
        "service": "checkout",
        "time": "2026-05-20T16:00:00.123456789Z",
        "severity": "ERROR",
        "severity_number": 17,
        "severity_text": "severe",
        "event_name": "order.failed",
        "body": "Zürich 🚲\n\tat line 7",
        "trace_id": "5b8efff798038103d269b633813fc60c",
        "span_id": "eee19b7ec3c1b174",
        "flags": 1,
        "attributes": {
            "http.response.status_code": 504,
            "order.id": order_id,
            "ratio": 0.25,
            "retried": False,
            "tags": ["a", ""],
        },
        "scope": {"name": "orders", "version": "1.2"},
    }, error
    assert (ahead["time"], ahead["body"]) == ("2062-01-01T00:00:00Z", {"raw": "AP8="}), ahead
    assert began_ms <= ahead_ms <= time.time() * 1000, ahead_ms
    # At its shutdown, an SDK can send several batches at once.
    assert sorted(value["body"] for _, value in lines) == sorted(f"line {n}" for n in range(1500))
    print(f"log senders: {topic} has the logs of the SDK")
    return printed


check("java-protobuf", JAVA, "http/protobuf", 1 - 2**63)
for encoding in "protobuf", "json":
    warnings = check(f"node-{encoding}", NODE, f"http/{encoding}", 1 - 2**53)
    assert re.search("rejectedLogRecords\\W+1\\b.*max.message.bytes", warnings), f"no partial success in: {warnings}"
refusal = export(JAVA, "missing", "http/protobuf")
assert re.search("404.*There is no topic", refusal), f"the SDK has not read the error: {refusal}"
print("log senders: the SDKs report a partial success and an error")
