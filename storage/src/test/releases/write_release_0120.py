#!/usr/bin/env python3
"""Writes ../resources/releases/release-0.12.0.zip with the HTTP API and the CLI of that release. See README.md.

usage: write_release_0120.py TIDEMARK     the release's start script. TIDEMARK_TEST_ENDPOINT must name an AWS emulator.
"""

import base64
import http.server
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import boto3

ARCHIVE = Path(__file__).resolve().parent.parent / "resources/releases/release-0.12.0.zip"
TIDEMARK = sys.argv[1]
ENDPOINT = os.environ["TIDEMARK_TEST_ENDPOINT"]
BUCKET, RETIRED, RESTORED = "orders-log-1234", "orders-log", "orders-log-restored"
FIRST_TIME_MS = 1_779_292_800_000


class Server:
    def __init__(self, url: str) -> None:
        self.url = url

    def send(self, method: str, path: str, body: object = None, **headers: str) -> Any:
        root = "" if path.startswith("/2015") else "/v3/clusters/local"
        data = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/json", **{name.replace("_", "-"): headers[name] for name in headers}}
        with urllib.request.urlopen(urllib.request.Request(self.url + root + path, data, headers, method=method)) as reply:
            return json.loads(reply.read() or "null")

    def command(self, *words: str) -> None:
        subprocess.run([TIDEMARK, *words, "--url", self.url], check=True, stdin=subprocess.DEVNULL)

    def create(self, topic: str, partitions: int, configs: dict[str, str]) -> None:
        entries = [{"name": name, "value": value} for name, value in configs.items()]
        self.send("POST", "/topics", {"topic_name": topic, "partitions_count": partitions, "configs": entries})

    def write(self, topic: str, records: list[dict[str, object]], **headers: str) -> Any:
        entries = [{"id": str(n), **record} for n, record in enumerate(records)]
        return self.send("POST", f"/topics/{topic}/records:batch", {"entries": entries}, **headers)

    def maintain(self, event: dict[str, object]) -> None:
        report = self.send("POST", "/2015-03-31/functions/maintenance/invocations", event)
        assert not report["failed"], report

    def save_responses(self, file: Path, paths: list[str]) -> None:
        file.write_text(json.dumps({path: self.send("GET", path) for path in paths}, indent=1))


@contextmanager
def serve(*options: str) -> Iterator[Server]:
    words = [TIDEMARK, "server", "--port", "0", "--kafka-port", "0", "--maintenance-interval", "off", *options]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            yield Server(next(found[1] for line in process.stdout if (found := re.search(r"is ready at (\S+)", line))))
        finally:
            process.terminate()


def wait_until(condition: Callable[[], object]) -> None:
    end = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < end, "the release has not reached the expected state"
        time.sleep(0.2)


def record(key: str, value: object, second: int, partition: int = 0) -> dict[str, object]:
    return {
        "partition_id": partition,
        "timestamp": FIRST_TIME_MS + 1000 * second,
        "key": {"type": "STRING", "data": key},
        "value": {"type": "JSON", "data": value},
    }


def write_log(server: Server, sample: Path) -> list[str]:
    """Writes segments with late records and a key index, a tail, and a committed, an aborted and an open transaction."""
    server.create("orders", 2, {"tidemark.key.index": "true"})
    # A merge needs 1,000 appends in one partition, and takes another partition along if that has 100.
    for n in range(1300):
        server.write("orders", [record(f"k{n % 7}", {"n": n}, n - 25 * (n % 9 == 0), int(n % 8 == 7))])
        if n == 1279:
            server.maintain({"topics": ["orders"]})
    repeated = [record("once", {"n": 1300}, 1300)]
    response = server.write("orders", repeated, Idempotency_Key="order-1300")

    producer = server.send("POST", "/producers", {"transactional_id": "shop", "transaction_timeout_ms": 900_000})
    for n, committed in (1301, True), (1302, False), (1303, None):
        producer = {name: producer[name] for name in ("producer_id", "producer_epoch")}
        entry = {**record("tx", {"n": n}, n), **producer, "base_sequence": 0}
        server.send("POST", "/topics/orders/records", entry, Tidemark_Transactional_Id="shop")
        if committed is not None:
            producer = server.send("POST", "/transactions/shop:end", {**producer, "committed": committed})
    requests = {"repeated": {"entries": [{"id": "0", **repeated[0]}]}, "response": response, "open": producer}
    (sample / "requests.json").write_text(json.dumps(requests, indent=1))
    return [
        "/topics/orders/configs/retention.ms",
        f"/topics/orders/records?to={FIRST_TIME_MS + 80_000}",
        f"/topics/orders/records?from={FIRST_TIME_MS + 1_250_000}",
        f"/topics/orders/records?from={FIRST_TIME_MS + 1_290_000}&isolation_level=read_uncommitted",
        "/topics/orders/records?key=k3&limit=1000",
        f"/topics/orders/partitions/1/offset?offset_type=timestamp&timestamp={FIRST_TIME_MS + 20_000}",
        "/transactions/shop",
    ]


def write_subscription(server: Server) -> list[str]:
    """Leaves a dead letter, and a replay with a condition that is paused after two of its four records."""
    subscription = "/topics/sales/subscriptions/mail"
    replayed: list[int] = []

    class Function(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            [[delivered]] = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["records"].values()
            if any("tidemark-replay" in header for header in delivered["headers"]):
                replayed.append(delivered["offset"])
                if len(replayed) == 2:
                    server.send("POST", subscription + "-replay:pause", {})
            self.send_response(500 if delivered["offset"] == 1 else 204)
            self.end_headers()

    server.create("sales", 1, {})
    server.write("sales", [record(f"s{n}", {"city": "Bern" if n % 2 else "Oslo"}, n) for n in range(10)])
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Function) as function:
        threading.Thread(target=function.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{function.server_port}"
        server.send("PUT", subscription, {"function": url, "start": "earliest", "batch_size": 1, "tries": 1})
        wait_until(lambda: server.send("GET", subscription)["partitions"][0]["lag"] == 0)
        times = "--from", "2026-05-20T16:00:00Z", "--to", "2026-05-20T16:00:07Z"
        server.command("subscriptions", "replay", "sales", "mail", *times, "--where", "city=Oslo")
        wait_until(lambda: server.send("GET", subscription + "-replay").get("is_calling") is False)
        function.shutdown()
    assert replayed == [0, 2], replayed
    return [subscription, subscription + "-replay", "/topics/sales.mail.dead/records"]


def write_queue(server: Server) -> list[str]:
    """Leaves a dead letter, and one record that no worker has got."""
    server.create("jobs", 1, {})
    server.write("jobs", [record(f"j{n}", {"n": n}, n) for n in range(2)])
    server.command("queues", "create", "jobs", "packers", "--start", "earliest")
    server.command("queues", "receive", "jobs", "packers", "-n", "1", "--then", "reject", "--reason", "no item")
    return ["/topics/jobs/queues/packers", "/topics/dlq.packers/records"]


def write_table(server: Server) -> list[str]:
    """Leaves a table of five rows. One has an error, and two belong to a key whose erasure no run has seen yet."""

    def has_caught_up() -> bool:
        server.maintain({})
        return bool(server.send("GET", "/topics/customers/table")["lag"] == 0)

    server.create("customers", 1, {"tidemark.table.enable": "true", "tidemark.table.columns": "id long"})
    rows = [("ann", 1), ("bob", 2), ("ann", 3), ("eve", "no number"), ("bob", 5)]
    server.write("customers", [record(key, {"id": id}, n) for n, (key, id) in enumerate(rows)])
    wait_until(has_caught_up)
    server.command("erase", "customers", "--key", "ann", "--yes")
    return ["/topics/customers/table", "/topics/customers/records"]


def write_directory(sample: Path) -> None:
    with serve("--data", str(sample / "stopped")) as server:
        paths = write_table(server) + write_subscription(server) + write_queue(server) + write_log(server, sample)
        server.save_responses(sample / "responses.json", paths)
        (sample / "time.txt").write_text(str(time.time_ns() // 1_000_000))
        assert list(sample.glob("stopped/objects/segments/**/*.log")), "nothing is merged"
        shutil.copytree(sample / "stopped", sample / "killed")


def write_restore(sample: Path) -> None:
    """Restores a table to its third record of five, and writes one more. Saves both tables and their bucket."""
    dynamodb, s3 = boto3.client("dynamodb", endpoint_url=ENDPOINT), boto3.client("s3", endpoint_url=ENDPOINT)
    s3.create_bucket(Bucket=BUCKET)
    for table in RETIRED, RESTORED:
        dynamodb.create_table(
            TableName=table,
            BillingMode="PAY_PER_REQUEST",
            AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in ("pk", "sk")],
            KeySchema=[{"AttributeName": "pk", "KeyType": "HASH"}, {"AttributeName": "sk", "KeyType": "RANGE"}],
        )
    stores = "--endpoint", ENDPOINT, "--bucket", BUCKET, "--table"
    with serve(*stores, RETIRED) as server:
        server.create("payments", 1, {})
        server.write("payments", [record("p", n, n) for n in range(3)])
        # The first run of maintenance marks the bucket as that of this table.
        server.maintain({"topics": ["payments"]})
        for item in dynamodb.scan(TableName=RETIRED)["Items"]:
            dynamodb.put_item(TableName=RESTORED, Item=item)
        server.write("payments", [record("p", n, n) for n in (3, 4)])
    subprocess.run([TIDEMARK, "adopt-bucket", *stores, RESTORED, "--yes"], check=True)

    folder = sample / "restore"
    folder.mkdir()
    with serve(*stores, RESTORED) as server:
        server.write("payments", [record("p", 5, 5)])
        server.save_responses(folder / "responses.json", ["/topics/payments/records"])
        (folder / "time.txt").write_text(str(time.time_ns() // 1_000_000))

    def save(name: str, content: object) -> None:
        (folder / f"{name}.json").write_text(json.dumps(content, default=lambda data: base64.b64encode(data).decode()))

    for table in RETIRED, RESTORED:
        save(table, dynamodb.scan(TableName=table)["Items"])
    keys = [entry["Key"] for entry in s3.list_objects_v2(Bucket=BUCKET)["Contents"]]
    save(BUCKET, {key: s3.get_object(Bucket=BUCKET, Key=key)["Body"].read() for key in keys})


def main() -> None:
    if ARCHIVE.exists():
        sys.exit(f"{ARCHIVE.name} exists. A sample must never change after its release.")
    os.environ.update(AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test")
    os.environ.update(AWS_REGION="us-east-1", AWS_DEFAULT_REGION="us-east-1")
    with tempfile.TemporaryDirectory() as directory:
        write_directory(Path(directory))
        write_restore(Path(directory))
        shutil.make_archive(str(ARCHIVE.with_suffix("")), "zip", directory)


if __name__ == "__main__":
    main()
