"""Does each job with only the policy of that job. Start it with system-tests/caller-policies/run."""

from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
import sys
import threading
import unittest
import urllib.request
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

from gateway import CLUSTER, Gateway
from policies import policies

SERVER = os.environ["POLICIES_SERVER"]
FOLDER = Path(os.environ["POLICIES_FOLDER"])
DRIVERS = {
    "python": [sys.executable, "clients/tests/driver.py"],
    "typescript": ["node", str(FOLDER / "driver.mjs")],
    "java": ["java", "-XX:TieredStopAtLevel=1", "-cp", os.environ["POLICIES_CLASSES"], "Driver"],
}
GROUPS = ["command", *DRIVERS]
POLICIES = policies(
    "local",
    {
        "Write": {"write": ["written", "written-avro"]},
        "Read": {"read": ["events", "events-avro"]},
        "Work": {"work": {"jobs": GROUPS, **{f"dlq.{group}": [group] for group in GROUPS}}},
        "Erase": {"erase": ["accounts", "profiles"]},
        "Load": {"load": ["loaded", "loaded-avro"]},
        "Replay": {"replay": {"replayed": ["billing"]}},
        "Refusals": {"write": ["orders"], "read": ["orders"], "work": {"orders": ["packers"]}},
    },
)
ORDER = {"id": 7, "city": "Oslo"}
# The policies that the cases have used so far, by the name of their class.
GATEWAYS: dict[str, Gateway] = {}


def request(method: str, url: str, body: object = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    asked = urllib.request.Request(url, data, {"Content-Type": "application/json"}, method=method)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(asked, timeout=300) as answer:
        return json.loads(answer.read() or "null")


def as_admin(method: str, path: str, body: object = None) -> Any:
    return request(method, SERVER + CLUSTER + path, body)


def create(topic: str, partitions: int = 1, policy: str = "delete") -> None:
    configs = [{"name": "retention.ms", "value": "-1"}, {"name": "cleanup.policy", "value": policy}]
    as_admin("POST", "/topics", {"topic_name": topic, "partitions_count": partitions, "configs": configs})


def append(topic: str, value: object, key: str = "k", partition: int = 0) -> None:
    record = {"key": {"type": "STRING", "data": key}, "value": {"type": "JSON", "data": value}, "partition_id": partition}
    as_admin("POST", f"/topics/{topic}/records", record)


def ends(topic: str) -> int:
    return sum(partition["high_watermark"] for partition in as_admin("GET", f"/topics/{topic}/partitions")["data"])


def run(command: str, url: str, text: str = "", errors: int = subprocess.STDOUT) -> subprocess.CompletedProcess[str]:
    words = ["./tidemark", *shlex.split(command), f"--url={url}"]
    return subprocess.run(words, input=text, stdout=subprocess.PIPE, stderr=errors, text=True, timeout=300, check=False)


def setUpModule() -> None:
    """Registers a schema that refers to another subject."""
    order = Path("docs/sample/order.avsc").read_text(encoding="utf-8")
    request("POST", f"{SERVER}/subjects/order/versions", {"schema": order})
    sale = {"type": "record", "name": "Sale", "fields": [{"name": "order", "type": "shop.Order"}]}
    references = [{"name": "shop.Order", "subject": "order", "version": 1}]
    request("POST", f"{SERVER}/subjects/sale/versions", {"schema": json.dumps(sale), "references": references})


def tearDownModule() -> None:
    """Fails if the table of the module has a route that no case has needed."""

    def routes(resources: list[str] | set[str]) -> set[str]:
        return {re.sub(r"/(topics|queues)/(?!tidemark-loads|dlq\.\*)(dlq\.)?[\w-]+", r"/\1/NAME", each) for each in resources}

    if len(GATEWAYS) == len(POLICIES):
        allowed = routes([resource for gateway in GATEWAYS.values() for resource in gateway.resources])
        needless = allowed - routes({resource for gateway in GATEWAYS.values() for resource in gateway.used})
        assert not needless, f"no case has needed {sorted(needless)}"
    else:
        print("policies: only a run of all cases looks for needless routes")


class Job(unittest.TestCase):
    gateway: Gateway

    @classmethod
    def setUpClass(cls) -> None:
        cls.gateway = GATEWAYS[cls.__name__] = Gateway(SERVER, POLICIES[cls.__name__])

    def tearDown(self) -> None:
        self.gateway.has_tiny_pages, self.gateway.plans = False, 0
        self.assert_refused()

    def assert_refused(self, *requests: str) -> None:
        """Also finds a refusal that a program hides."""
        refused, self.gateway.refused = self.gateway.refused, set()
        self.assertEqual(refused, set(requests))

    def command(self, command: str, text: str = "") -> str:
        ended = run(command, self.gateway.url, text)
        self.assertEqual(ended.returncode, 0, ended.stdout)
        return ended.stdout

    def client(self, language: str, *jobs: dict[str, Any]) -> list[Any]:
        """Returns the result of each job. clients/tests/driver.py shows the jobs."""
        lines = "".join(json.dumps({"url": self.gateway.url, "connect": {}, **job}) + "\n" for job in jobs)
        ended = subprocess.run(DRIVERS[language], input=lines, capture_output=True, text=True, timeout=300, check=False)
        answers = [json.loads(line) for line in ended.stdout.splitlines()]
        self.assertEqual([answer.get("error") for answer in answers], [None] * len(jobs), f"{language}: {ended.stderr}")
        return [answer.get("result") for answer in answers]


class Write(Job):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        create("written")
        create("written-avro")

    def test_commands_write_plainly_on_condition_and_with_a_schema(self) -> None:
        before = ends("written"), ends("written-avro")

        self.command("write written --key k", "tea\nrice\n")
        self.command(f"write written soup --key k --if-end {before[0] + 2} --same-key")
        self.command("write written-avro --subject sale", json.dumps({"order": ORDER}))

        self.assertEqual((ends("written"), ends("written-avro")), (before[0] + 3, before[1] + 1))

    def test_clients_write_in_each_way(self) -> None:
        for language in DRIVERS:
            before = ends("written")
            record = {"value": {"json": json.dumps({"order": ORDER})}}

            self.client(
                language,
                {"do": "write", "topic": "written", "record": record},
                {"do": "write_all", "topic": "written", "count": 10, "size": 5},
                {"do": "produce", "topic": "written", "count": 10, "size": 5},
                {"do": "write", "topic": "written-avro", "subject": "sale", "record": record},
            )

            self.assertEqual(ends("written"), before + 21)

    def test_clients_may_ask_to_create_a_topic_that_exists(self) -> None:
        for language in DRIVERS:
            self.client(language, {"do": "create", "topic": "written", "partitions": 1, "retention": "forever"})

            self.assert_refused("POST /topics")

    def test_other_services_write_values(self) -> None:
        self.assertIn("offset", request("POST", f"{self.gateway.url}/topics/written/values", ORDER))

    def test_opentelemetry_exports_logs(self) -> None:
        logs = {"resourceLogs": [{"scopeLogs": [{"logRecords": [{"body": {"stringValue": "tea"}}]}]}]}
        self.assertEqual(request("POST", f"{self.gateway.url}/topics/written/otlp/v1/logs", logs), {})


class Read(Job):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        create("events", partitions=2)
        for n in range(20):
            append("events", {"n": n}, f"k{n % 4}", n % 2)
        create("events-avro")
        run("write events-avro --subject sale", SERVER, json.dumps({"order": ORDER})).check_returncode()

    def test_commands_read_in_each_way(self) -> None:
        for command, lines in {
            "read events --from -1h --where n>=15": 5,
            "read events -p 0 --offset 0": 10,
            "read events --offset -2": 4,
            "read events --newest -n 3 --key k1": 3,
            "read events --follow -n 20": 20,
            "tail events -n 3": 3,
        }.items():
            self.assertEqual(self.command(f"{command} --format value").count('{"n":'), lines, command)

    def test_commands_count_describe_and_decode(self) -> None:
        self.assertIn('"at_least":20', self.command("histogram events --buckets 1"))
        self.assertIn("retention.ms", self.command("topics describe events"))
        self.assertIn("Oslo", self.command("read events-avro --where order.id=7 --format value"))

    def test_program_without_a_client_reads_a_range_and_a_partition(self) -> None:
        topic = f"{self.gateway.url}/topics/events"

        self.assertEqual(len(request("GET", f"{topic}/records?partition=1")["data"]), 10)
        self.assertEqual(len(request("GET", f"{topic}/partitions/1/records?offset=4")["data"]), 6)

    def test_command_reads_in_splits(self) -> None:
        self.gateway.has_tiny_pages = True

        self.assertEqual(self.command("read events --format value").count('{"n":'), 20)
        self.assertGreater(self.gateway.plans, 0)

    def test_slow_read_by_key_names_the_index_on_a_terminal(self) -> None:
        self.gateway.has_tiny_pages = True
        screen, terminal = os.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)

        run("read events --key k1", self.gateway.url, errors=terminal).check_returncode()

        os.set_blocking(screen, False)
        self.assertIn(b"An index makes it faster", os.read(screen, 1 << 16))

    def test_clients_read_follow_and_decode(self) -> None:
        for language in DRIVERS:
            *found, decoded = self.client(
                language,
                {"do": "read", "topic": "events"},
                {"do": "read", "topic": "events", "query": {"key": "k1", "newest_first": True}},
                {"do": "follow", "topic": "events", "query": {"start": "-1h"}, "take": 20},
                {"do": "read", "topic": "events-avro"},
            )

            self.assertEqual([len(records) for records in found], [20, 5, 20])
            self.assertEqual(json.loads(decoded[0]["value"]["json"]), {"order": ORDER})

    def test_clients_read_splits(self) -> None:
        self.gateway.has_tiny_pages = True
        for language in DRIVERS:
            (plan,) = self.client(language, {"do": "splits", "topic": "events"})
            parts = self.client(language, *({"do": "read", "topic": "events", "query": {"split": each}} for each in plan["texts"]))

            self.assertGreater(len(parts), 2)
            self.assertEqual(sum(map(len, parts)), 20)

    def test_clients_look_up_a_time(self) -> None:
        for language in DRIVERS:
            self.assertEqual(self.client(language, {"do": "offsets_at", "topic": "events", "time": "-1h"}), [[0, 0]])


class Work(Job):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        create("jobs")
        for group in GROUPS:
            as_admin("PUT", f"/topics/jobs/queues/{group}", {"start": "earliest"})
            as_admin("PUT", f"/topics/dlq.{group}/queues/{group}", {"start": "earliest"})
        run("write jobs", SERVER, "tea\nreject\n").check_returncode()

    def test_command_rejects_records_and_accepts_their_dead_letters(self) -> None:
        self.assertIn("tea", self.command("queues receive jobs command --then reject"))
        self.assertIn("tea", self.command("queues receive dlq.command command --then accept --max-wait-ms 20s"))

    def test_clients_work_on_records_and_on_their_dead_letters(self) -> None:
        for language in DRIVERS:
            log = FOLDER / f"{language}.log"
            log.touch()
            job = {"do": "work", "topic": "jobs", "group": language, "log": str(log)}

            self.client(language, {**job, "stop_after": 2}, {**job, "letters": True, "stop_after": 1})

            self.assertEqual(sorted(re.findall(r"end (\w+)", log.read_text(encoding="utf-8"))), ["reject", "reject", "tea"])
            self.assertEqual(as_admin("GET", f"/topics/jobs/queues/{language}")["lag"], 0)


class Erase(Job):
    def test_history_and_dead_letters_are_erased(self) -> None:
        create("accounts", partitions=2)
        as_admin("PUT", "/topics/accounts/queues/auditors", {"start": "latest"})
        # The subscription is paused before it has a record, so it never calls this function.
        as_admin("PUT", "/topics/accounts/subscriptions/billing", {"function": f"{SERVER}/healthz", "start": "latest"})
        as_admin("POST", "/topics/accounts/subscriptions/billing:pause")
        for n in range(12):
            append("accounts", n, "a-17", n % 2)
        for topic, header in ("dlq.auditors", "__dlq.errors.topic"), ("accounts.billing.dead", "tidemark-topic"):
            run(f"write {topic} 7 --key a-17 --header {header}=accounts", SERVER).check_returncode()
        self.gateway.has_tiny_pages = True

        first = self.command("erase accounts --key a-17 --yes")
        second = self.command("erase accounts --key a-17 --yes")

        self.assertIn("Wrote a tombstone to each of these partitions: [0, 1]", first)
        topics = re.findall(r"also remove the key's dead letters from (\S+)\.", first)
        self.assertEqual(topics, ["accounts.billing.dead", "dlq.auditors"])
        self.assertIn("already have a tombstone", second)

    def test_key_of_a_compacted_topic_gets_its_tombstone(self) -> None:
        create("profiles", policy="compact")
        append("profiles", ORDER, "42")

        self.assertIn("Wrote a tombstone", self.command("erase profiles --key 42 --yes"))
        self.assertEqual(ends("profiles"), 2)


class AcceptingFunction(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(204)
        self.end_headers()


class Replay(Job):
    def test_command_starts_a_replay_and_waits_for_it(self) -> None:
        create("replayed")
        append("replayed", ORDER)
        function = HTTPServer(("127.0.0.1", 0), AcceptingFunction)
        threading.Thread(target=function.serve_forever, daemon=True).start()
        self.addCleanup(function.server_close)
        self.addCleanup(function.shutdown)
        settings = {"function": f"http://127.0.0.1:{function.server_port}/"}
        as_admin("PUT", "/topics/replayed/subscriptions/billing", settings)

        printed = self.command("subscriptions replay replayed billing --from -1h --where city=Oslo --wait")

        self.assertIn("The replay is done. The function has handled 1 record.", printed)


class Load(Job):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        create("loaded", partitions=2)
        create("loaded-avro")
        cls.without_notes = run("load loaded docs/sample/debian-packages.log", cls.gateway.url)
        cls.gateway.refused.clear()
        create("tidemark-loads")

    without_notes: subprocess.CompletedProcess[str]

    def test_load_without_the_topic_of_notes_says_how_to_create_it(self) -> None:
        self.assertEqual(self.without_notes.returncode, 1)
        self.assertIn("tidemark topics create tidemark-loads --partitions 1 retention.ms=-1", self.without_notes.stdout)

    def test_repeated_loads_of_a_growing_file_store_each_line_once(self) -> None:
        lines = Path("docs/sample/debian-packages.log").read_text(encoding="utf-8").splitlines(keepends=True)
        file = FOLDER / "packages.log"
        for count in 3000, 3000, 5000:
            file.write_text("".join(lines[:count]), encoding="utf-8")

            self.command(f"load loaded {file} --zone UTC")

            self.assertEqual(ends("loaded"), count)
            # After so many notes of other loads, the next load writes a summary, and the one after it reads that.
            run("write tidemark-loads", SERVER, "{}\n" * 1000).check_returncode()

    def test_file_and_export_are_loaded_with_a_schema(self) -> None:
        file, export = FOLDER / "sales.jsonl", FOLDER / "export.jsonl"
        file.write_text(json.dumps({"order": ORDER}) + "\n", encoding="utf-8")

        self.command(f"load loaded-avro {file} --subject sale --time now")
        export.write_text(self.command("read loaded-avro"), encoding="utf-8")
        self.command(f"load loaded-avro {export} --again")

        self.assertEqual(ends("loaded-avro"), 2)


class Refusals(Job):
    """The policy has write, read and work for orders. CallerPoliciesTest tries each route of the API."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        for topic in "orders", "orders2", "orders.dead":
            create(topic)
            append(topic, ORDER)
        for group in "packers", "packers2":
            as_admin("PUT", f"/topics/orders/queues/{group}", {"start": "earliest"})

    def test_clients_write_if_what_they_have_read_is_unchanged(self) -> None:
        for language in DRIVERS:
            record = {"key": {"text": language}, "value": {"text": "first"}}
            before = ends("orders")

            self.client(language, {"do": "write_unless", "topic": "orders", "query": {"key": language}, "record": record})

            self.assertEqual(ends("orders"), before + 1)

    def test_deletions_and_other_topics_are_refused_with_method_and_path(self) -> None:
        for command, refused in {
            "topics delete orders --yes": "DELETE /topics/orders",
            "topics trim orders --before now --yes": "POST /topics/orders/records:delete",
            "erase orders --key k --yes": "POST /topics/orders/keys:erase",
            "topics configure orders retention.ms=1d": "POST /topics/orders/configs:alter",
            "write orders2 tea": "POST /topics/orders2/records",
            "histogram orders.dead --grep secret": "GET /topics/orders.dead/histogram",
            "queues receive orders packers2": "POST /topics/orders/queues/packers2/deliveries:receive",
        }.items():
            method, path = refused.split()

            ended = run(command, self.gateway.url)

            self.assertEqual(ended.returncode, 1, command)
            self.assertIn(f"status 403: Forbidden. It rejected {method} {CLUSTER}{path}. ", ended.stdout)
        self.gateway.refused.clear()
        self.assertEqual(as_admin("GET", "/topics/orders/partitions/0")["log_start_offset"], 0)


if __name__ == "__main__":
    unittest.main()
