"""Checks the types of the programs in the manual and the READMEs, and runs them. Run it in a project that has the clients.

usage: examples.py REPOSITORY --compile    first, for the languages in CASES_LANGUAGES
       examples.py REPOSITORY [--full]     --full also writes and reads a million records, and uses the client from git

A program is a block whose first line names its file, such as ```python worker.py
"""

import gzip
import hmac
import json
import os
import random
import re
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from base64 import b64encode
from contextlib import contextmanager
from pathlib import Path

PAGES = ["README.md", "docs/clients.md", *(f"clients/{name}/README.md" for name in ("python", "typescript", "java"))]
RECIPES = "docs/conditional-writes.md"
PAGES += ["docs/writing.md", "docs/reference/clients.md", "docs/sources.md", RECIPES]
OUTBOX = "docs/outbox.md"
PAGES += ["docs/subscriptions.md", OUTBOX]
LANGUAGES = os.environ["CASES_LANGUAGES"].split()
FULL = "--full" in sys.argv
KILLS = 20 if FULL else 5
MAX_LINES, MAX_LINES_OF_A_RECIPE, MAX_LINES_OF_THE_CHAT = 10, 18, 15
MAX_LINES_OF_THE_GROUPS, MAX_LINES_OF_THE_INBOX = 20, 21
# This memory cannot hold a million records, so a client whose memory grows with them fails.
JAVA = ["java", "-Xmx96m", "-XX:TieredStopAtLevel=1", "-cp", "examples:lib/*"]
NODE = ["node", "--max-old-space-size=96"]
PYTHON = ["prlimit", f"--data={200 << 20}", "venv/bin/python"]

# Calls a handler as Lambda does, and prints its answer.
INVOKE_JAVA = """
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
public class Invoke {
    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = new ObjectMapper();
        Class<?> type = Class.forName(arguments[0]);
        Object event = json.readValue(arguments[1], Map.class);
        System.out.println(json.writeValueAsString(type.getMethod("handleRequest", Map.class).invoke(type.getConstructor().newInstance(), event)));
    }
}"""

# Serves the recipe by_key.py with a test's own work, and prints a line for each try. Offset 10 always fails.
SERVE_BY_KEY = """
import json, os, threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from examples import by_key

together = threading.Barrier(4)

def handle(record):
    if record["offset"] < 4:
        together.wait(60)
    os.write(1, b"%d\\n" % record["offset"])
    if record["offset"] == 10:
        raise ValueError("no such account")

class Invocation(BaseHTTPRequestHandler):
    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        answer = json.dumps(by_key.handler(event, None)).encode()
        print("end of call", flush=True)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *arguments):
        pass

by_key.handle = handle
server = HTTPServer(("127.0.0.1", 0), Invocation)
print(server.server_port, flush=True)
server.serve_forever()
"""

# Runs the recipe outbox_relay.py, and kills it just before or after its first write.
KILL_RELAY = """
import os, runpy, signal, sys, tidemark

write_all = tidemark.Topic.write_all

def write_and_die(*arguments, **options):
    if sys.argv[1] == "after":
        write_all(*arguments, **options)
    os.kill(os.getpid(), signal.SIGKILL)

tidemark.Topic.write_all = write_and_die
runpy.run_path("examples/outbox_relay.py")
"""


def extract(root):
    for page in PAGES:
        for name, code in re.findall(r"^```\w+ (\S+)\n(.*?)^```", (root / page).read_text(), re.MULTILINE | re.DOTALL):
            max_lines = (
                MAX_LINES_OF_A_RECIPE if page in (RECIPES, OUTBOX) or name.lower().startswith("account.") else MAX_LINES
            )
            if name.lower().startswith("chat."):
                max_lines = MAX_LINES_OF_THE_CHAT
            if name == "by_key.py":
                max_lines = MAX_LINES_OF_THE_GROUPS
            if name == "inbox.py":
                max_lines = MAX_LINES_OF_THE_INBOX
            assert code.count("\n") <= max_lines, f"{name} has more than {max_lines} lines"
            assert not Path("examples", name).exists(), f"two programs have the name {name}"
            Path("examples", name).write_text(code)
            if name.lower().startswith("print"):
                many = {"print_hour": "print_many", "PrintHour": "PrintMany", '"orders"': '"readings"'}
                for old, new in many.items():
                    name, code = name.replace(old, new), code.replace(old, new)
                Path("examples", name).write_text(code)


def check_types():
    def files(extension):
        return sorted(map(str, Path("examples").glob("*." + extension)))

    Path("examples/Invoke.java").write_text(INVOKE_JAVA)
    mypy = [*os.environ["CASES_MYPY"].split(), "--python-executable", "venv/bin/python"]
    mypy += ["--strict", "--allow-untyped-defs", "--no-error-summary"]
    checks = {
        "python": [*mypy, *files("py")],
        "typescript": ["npx", "tsc", "--strict", "--module", "nodenext", "--types", "node", *files("ts")],
        "java": ["javac", "-J-XX:TieredStopAtLevel=1", "-cp", "lib/*", *files("java")],
    }
    for language in LANGUAGES:
        subprocess.run(checks[language], check=True)


def command(language, name, event=None):
    if language == "java":
        return [
            *JAVA,
            *(["Invoke"] if event else []),
            name.title().replace("_", ""),
            *([json.dumps(event)] if event else []),
        ]
    if not event:
        return [*PYTHON, "-u", f"examples/{name}.py"] if language == "python" else [*NODE, f"examples/{name}.js"]
    if language == "python":
        return [
            "venv/bin/python",
            "-c",
            f"import json, examples.{name} as f; print(json.dumps(f.handler({event!r}, None)))",
        ]
    script = f"import('./examples/{name}.js').then((f) => f.handler({json.dumps(event)})).then((a) => console.log(JSON.stringify(a)))"
    return ["node", "-e", script]


def output(words):
    return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True, timeout=600).stdout


@contextmanager
def running(words):
    """Gives the lines of a program that never ends by itself."""
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as process:
        limit = threading.Timer(600, process.kill)
        limit.start()
        try:
            yield process.stdout
        finally:
            process.terminate()
            process.wait()
            limit.cancel()


def call(method, path, body=None):
    url = f"{os.environ['TIDEMARK_URL']}/v3/clusters/local{path}"
    request = urllib.request.Request(
        url, body and json.dumps(body).encode(), {"Content-Type": "application/json"}, method=method
    )
    return json.loads(urllib.request.urlopen(request).read() or "null")


def wait_until(condition):
    assert any(condition() or threading.Event().wait(0.1) for _ in range(3000))


def run_all(language):
    cursor = Path("cursor")
    assert "tea" in output(command(language, "start"))
    if language == "java":
        assert "tea" in output(command(language, "readme"))
    assert output(command(language, "write_event", {"id": "o-18", "item": "milk"})).strip().isdecimal()

    hour = output(command(language, "print_hour"))
    assert all(word in hour for word in ("o-17", "tea", "o-18", "milk")), hour

    with running(command(language, "follow")) as lines:
        assert sorted(re.search("tea|milk", next(lines))[0] for _ in range(2)) == ["milk", "tea"]
        # The program saves the cursor of a record after it has printed it, so a third one shows that two are saved.
        output(command(language, "write_event", {"id": "o-18", "item": "rice"}))
        assert "rice" in next(lines)
        wait_until(lambda: cursor.read_text())
    output(command(language, "write_event", {"id": "o-18", "item": "salt"}))
    with running(command(language, "follow")) as lines:
        assert re.search("rice|salt", next(lines))

    cursor.unlink()
    assert len(re.findall("tea|milk|rice|salt", output(command(language, "catch_up")))) == 4
    assert output(command(language, "catch_up")) == ""

    # The worker gets this tombstone before the last item. If it failed on it, a lag would stay.
    call("POST", "/topics/orders/records", {"key": {"type": "STRING", "data": "o-18"}, "value": None})
    output(command(language, "write_event", {"id": "o-18", "item": "oil"}))
    with running(command(language, "worker")) as lines:
        assert {next(lines).split()[-1] for _ in range(5)} == {"tea", "milk", "rice", "salt", "oil"}
    assert call("GET", "/topics/orders/queues/packers")["lag"] == 0

    tombstone = {"topic": "orders", "partition": 0, "offset": 0, "timestamp": 0}
    record = {**tombstone, "offset": 1, "value": b64encode(b'{"item":"tea"}').decode()}
    billed, answer = output(command(language, "billing", {"records": {"orders-0": [tombstone, record]}})).splitlines()
    assert ("tea" in billed, json.loads(answer)) == (True, {"batchItemFailures": []})

    assert re.search("billing.*tea", output(command(language, "try_billing")))
    if language == "python":
        assert "coffee" in output(command(language, "with_asyncio"))

    if FULL:
        output(command(language, "write_many"))
        assert sum(each["high_watermark"] for each in call("GET", "/topics/readings/partitions")["data"]) == 1_000_000
        # Node.js keeps in memory what a full pipe does not take. That would look like a leak of the client.
        with tempfile.TemporaryFile("w+") as printed:
            subprocess.run(command(language, "print_many"), stdout=printed, check=True, timeout=600)
            printed.seek(0)
            assert printed.read().count("sensor-") == 1_000_000
        call("DELETE", "/topics/readings")

    cursor.unlink()
    call("DELETE", "/topics/orders")
    print(f"libraries: the examples for {language} work")


def at_once(commands):
    """Returns the output and the status of each."""
    processes = [
        subprocess.Popen(each, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) for each in commands
    ]
    return [(each.communicate(timeout=600)[0].strip(), each.returncode) for each in processes]


def run_account():
    output([*command(LANGUAGES[0], "account"), "a-1", "100", "deposit"])
    results = at_once(
        [*command(language, "account"), "a-1", "-30", f"pay-{n}"] for n, language in enumerate((LANGUAGES * 6)[:6])
    )
    assert sorted((status, "overdrawn" in text) for text, status in results) == 3 * [(0, False)] + 3 * [(1, True)], (
        results
    )
    payments = [json.loads(each["value"]["data"]) for each in stored_in("accounts")]
    assert [each["amount"] for each in payments] == [100, -30, -30, -30]
    for language in LANGUAGES:
        output([*command(language, "account"), language, "5", language])
        output([*command(language, "account"), "a-1", "-30", payments[-1]["id"]])
    assert len(stored_in("accounts")) == 4 + len(LANGUAGES)
    print("libraries: of six withdrawals at once, the three that are covered are stored")
    partition = next(each["partition_id"] for each in stored_in("accounts") if each["key"]["data"] == "a-1")
    for language in LANGUAGES:
        erasure = {"partition_id": partition, "key": {"type": "STRING", "data": "a-1"}}
        call("POST", "/topics/accounts/keys:erase", erasure)
        [(text, status)] = at_once([[*command(language, "account"), "a-1", "-1", f"late-{language}"]])
        assert status == 1 and "overdrawn" in text, text
        output([*command(language, "account"), "a-1", "10", f"new-{language}"])
    print("libraries: an erased account starts again at 0")


def run_chat():
    """All messages have the same millisecond, and more arrive between the runs."""

    def say(room, message):
        key, value = ({"type": "STRING", "data": each} for each in (room, message))
        call("POST", "/topics/chats/records", {"key": key, "value": value, "timestamp": 1779292800000})

    assert len(output([*command(LANGUAGES[0], "chat"), "room-1"]).splitlines()) == 1
    for n in range(90):
        say(f"room-{n % 2}", f"message {n // 2}")
    cursor = []
    for language, end in zip(LANGUAGES * 4, [45, 25, 5, 0]):
        *lines, last = output([*command(language, "chat"), "room-1", *cursor]).splitlines()
        assert lines == [f"message {n}" for n in range(end)][::-1][:20], (language, lines)
        cursor = [last.removeprefix("older: ")]
        say("room-1", "new")
    print("libraries: the chat scrolls back through each message once")


def run_search_in_threads():
    """The topic is so large that a partition has several splits."""
    call("POST", "/topics", {"topic_name": "orders", "partitions_count": 3})
    for n in range(24):
        value = {"type": "STRING", "data": "x" * 900_000 if n % 2 else f"tea-{n}"}
        call("POST", "/topics/orders/records", {"partition_id": 0 if n < 22 else 1, "value": value})
    found = [line.split()[-1] for line in output(command("python", "search_in_threads")).splitlines()]
    assert found == [f"tea-{n}" for n in range(0, 24, 2)], found
    call("DELETE", "/topics/orders")
    print("libraries: the threads find each match of a search once")


def run_claim_name():
    ((owner, status),) = set(at_once([*command("python", "claim_name"), "tea", f"user-{n}"] for n in range(6)))
    assert (status, [each["value"]["data"] for each in stored_in("names")]) == (0, [owner])
    call("POST", "/topics/names/records", {"key": {"type": "STRING", "data": "tea"}, "value": None})
    assert output([*command("python", "claim_name"), "tea", "ann"]) == "ann\n"
    for n, name in enumerate(['"tea"', "base64:dGVh", "tea"]):
        assert output([*command("python", "claim_name"), name, str(n)]) == ("ann\n" if name == "tea" else f"{n}\n")
    print("libraries: a name has one owner")


def run_pipeline(root):
    """Two copies run while orders arrive. One of them is killed at a random time, again and again."""
    seed = int(os.environ.get("CASES_SEED") or random.randrange(1 << 32))
    choices, count = random.Random(seed), 0
    call("POST", "/topics", {"topic_name": "orders", "partitions_count": 3})
    copies = [subprocess.Popen(command("python", "pipeline")) for _ in range(2)]
    try:
        for _ in range(KILLS):
            numbers = range(count, count := count + choices.randrange(1, 600))
            entries = [
                {"id": str(n), "key": {"type": "JSON", "data": n % 7}, "value": {"type": "JSON", "data": n}}
                for n in numbers
            ]
            assert call("POST", "/topics/orders/records:batch", {"entries": entries})["failures"] == []
            time.sleep(choices.random())
            victim = copies.pop(choices.randrange(2))
            assert victim.poll() is None, "a copy has ended by itself"
            victim.kill()
            victim.wait()
            copies.append(subprocess.Popen(command("python", "pipeline")))
        wait_until(lambda: any(each["topic_name"] == "invoices" for each in call("GET", "/topics")["data"]))
        wait_until(lambda: call("GET", "/topics/invoices/partitions/0")["high_watermark"] >= count)
    finally:
        for copy in copies:
            copy.kill()
            copy.wait()
    billed = [json.loads(each["value"]["data"])["for"] for each in stored_in("invoices")]
    by_key = sorted(billed, key=lambda n: n % 7)
    assert by_key == sorted(range(count), key=lambda n: n % 7), f"lost, doubled or out of order, with CASES_SEED={seed}"
    run_pipeline_after_a_loss(root, count)
    run_pipeline_after_an_erasure()
    call("DELETE", "/topics/orders")
    print(f"libraries: the pipeline has written each of {count} invoices once, with {KILLS} kills")


def run_pipeline_after_a_loss(root, count):
    """The last offsets of two partitions are aborted, and then deleted. The manual's line gets the pipeline past them."""
    order = {"value": {"type": "JSON", "data": -1}}
    producer = call("POST", "/producers", {"transactional_id": "shop"})
    for partition in 0, 1:
        call(
            "POST",
            "/topics/orders/records",
            {**order, **producer, "partition_id": partition, "base_sequence": 0, "transactional_id": "shop"},
        )
    call("POST", "/transactions/shop:end", {**producer, "committed": False})
    call(
        "POST",
        "/topics/orders/records:delete",
        {"partitions": [{"partition_id": n, "before_offset": -1} for n in (0, 1)]},
    )
    assert "RecordsLost" in at_once([command("python", "pipeline")])[0][0]

    cure = re.search(r"`(orders\.read\(.*on_lost.*\))`", (root / RECIPES).read_text())[1]
    Path("examples/cured.py").write_text(re.sub(r"orders\.read\(.*\)", cure, Path("examples/pipeline.py").read_text()))
    for total, name in enumerate(["cured", "pipeline"], count + 1):
        call("POST", "/topics/orders/records", {**order, "partition_id": 0})
        with running(command("python", name)):
            wait_until(lambda total=total: call("GET", "/topics/invoices/partitions/0")["high_watermark"] == total)


def run_pipeline_after_an_erasure():
    """The tombstone stops the pipeline. After the repair, it bills the next order, and no earlier one."""
    call("POST", "/topics/invoices/keys:erase", {"partition_id": 0, "key": {"type": "JSON", "data": 3}})
    assert "KeyError: 'cursor'" in at_once([command("python", "pipeline")])[0][0]
    output(command("python", "repair_pipeline"))
    end = call("GET", "/topics/invoices/partitions/0")["high_watermark"]
    call("POST", "/topics/orders/records", {"partition_id": 0, "value": {"type": "JSON", "data": -2}})
    with running(command("python", "pipeline")):
        wait_until(lambda: call("GET", "/topics/invoices/partitions/0")["high_watermark"] > end)
    assert [json.loads(each["value"]["data"]) for each in stored_in("invoices") if each["offset"] >= end] == [
        {"for": -2}
    ]


def run_copy(root):
    """The pipe copies once. The program copies in each run what is new, also after a deletion and after a refused write."""

    def order(numbers):
        entries = [
            {
                "id": str(n),
                "partition_id": n % 6,
                "timestamp": 1779292800000 + n,
                "key": {"type": "STRING", "data": "ann"} if n % 2 else None,
                "headers": [{"name": "number", "text": str(n)}],
                "value": {"type": "STRING", "data": f"1.{n}0"} if n % 5 else None,
            }
            for n in numbers
        ]
        assert call("POST", "/topics/orders/records:batch", {"entries": entries})["failures"] == []

    def content(topic):
        return [{**each, "offset": None} for each in stored_in(topic)]

    call("POST", "/topics", {"topic_name": "orders", "partitions_count": 6})
    call("PUT", "/topics/orders/configs/retention.ms", {"value": "-1"})
    order(range(20))
    first = content("orders")
    guide = (root / "docs/copy.md").read_text()
    shell = ["env", f"PATH={root}:{os.environ['PATH']}", "bash", "-o", "pipefail", "-c"]
    once, again = ([*shell, each] for each in re.findall(r"^tidemark read [^`]*", guide, re.MULTILINE))
    output(once)
    output(again)
    assert content("orders-copy") == content("orders-mirror") == first

    ends = [{"partition_id": n, "before_offset": -1} for n in range(6)]
    call("POST", "/topics/orders/records:delete", {"partitions": ends})
    order(range(20, 30))
    call("PUT", "/topics/orders-mirror/configs/max.message.bytes", {"value": "1"})
    assert at_once([again])[0][1] == 1
    call("DELETE", "/topics/orders-mirror/configs/max.message.bytes")
    for _ in range(2):
        output(again)
        assert content("orders-mirror") == first + content("orders")
    call("DELETE", "/topics/orders")
    print("libraries: the pipe and the cursor file copy each record of a topic once")


def stored_in(topic):
    records, token = [], ""
    while token is not None:
        page = call("GET", f"/topics/{topic}/records?value_format=string&page_token={token}")
        records, token = records + page["data"], page.get("next_page_token")
    return records


def run_cloudwatch_logs(root):
    """Sends the test message of a new filter, an empty event, and then one event twice, as Lambda may."""
    configs = [*re.findall(r" -c (\S+)=(\d+)", (root / "docs/sources.md").read_text()), ("retention.ms", "-1")]
    call("POST", "/topics", {"topic_name": "logs", "configs": [{"name": n, "value": v} for n, v in configs]})
    ahead = int(time.time() + 90 * 60) * 1000
    lines = [(1779292800250, "START tea"), (1779292800100, 'a "late" line'), (ahead, "ahead")]
    lines += [(1779292800300, text) for text in ("cut \ud83d", "NOT_UTF8", "LONG")]
    long = "x" * (1 << 20)
    events = [{"id": f"{at}{0:043}", "timestamp": at, "message": text} for at, text in lines]
    control = [{**events[0], "id": ""}]
    for kind, sent in [("CONTROL_MESSAGE", control), ("DATA_MESSAGE", [])] + 2 * [("DATA_MESSAGE", events)]:
        batch = json.dumps({"messageType": kind, "logGroup": "/shop", "logStream": "web-1", "logEvents": sent})
        data = b64encode(gzip.compress(batch.replace("LONG", long).encode().replace(b"NOT_UTF8", b"\xff"))).decode()
        output(command("python", "cloudwatch_logs", {"awslogs": {"data": data}}))
    stored = call("GET", "/topics/logs/partitions/0/records?offset=0&max_bytes=4000000")["data"]
    assert [each["timestamp"] for each in stored] == [at for at, _ in lines]
    texts = ["START tea", 'a "late" line', "ahead", "cut ?", "\ufffd", long]
    assert [each["value"]["data"] for each in stored] == texts
    assert {each["key"]["data"] for each in stored} == {"web-1"}
    assert [(header["name"], header["text"]) for header in stored[0]["headers"]] == [("log_group", "/shop")]
    print("libraries: the function for CloudWatch Logs stores each line once, with its own time")


def run_outbox(root):
    """Kills the relay before a write, after one, and at random times. More rows arrive before each restart."""
    seed = int(os.environ.get("CASES_SEED") or random.randrange(1 << 32))
    choices, count = random.Random(seed), 0
    call("POST", "/topics", {"topic_name": "shop-events", "partitions_count": 3})
    db = sqlite3.connect("shop.db", timeout=60)
    db.executescript(re.search("^CREATE TABLE.*", (root / OUTBOX).read_text(), re.MULTILINE)[0])

    def add_rows(more):
        with db:
            rows = [(f"k{n % 7}", str(n)) for n in range(count, count + more)]
            db.executemany("INSERT INTO outbox (key, value) VALUES (?, ?)", rows)
        return more

    def run_until_at_most(left, pause_s):
        with subprocess.Popen(command("python", "outbox_relay")) as relay:
            try:
                rows = "SELECT count(*) FROM outbox"
                wait_until(lambda: relay.poll() is not None or db.execute(rows).fetchall()[0][0] <= left)
                time.sleep(pause_s)
                assert relay.poll() is None, "the relay has ended by itself"
            finally:
                relay.kill()

    # These batches are not full, so a relay that chose its rows anew would overlap them.
    for moment in "after", "before", "after":
        count += add_rows(20)
        assert subprocess.run([*PYTHON, "-c", KILL_RELAY, moment], check=False, timeout=600).returncode == -9
    assert len(stored_in("shop-events")) == 20
    for _ in range(KILLS):
        count += (more := add_rows(choices.randrange(1, 2000)))
        run_until_at_most(more - 1, choices.random() / 50)
    run_until_at_most(0, 0)

    # The relay stops at a row that is too large. It continues when the user has corrected that row, as the guide says.
    count += add_rows(100)
    with db:
        db.execute("UPDATE outbox SET value = hex(zeroblob(1000000)) WHERE value = ?", [str(count - 20)])
    failed = subprocess.run(command("python", "outbox_relay"), check=False, timeout=600, capture_output=True, text=True)
    assert "max.message.bytes" in failed.stderr, failed.stderr
    with db:
        db.execute("UPDATE outbox SET value = ? WHERE length(value) > 1000", [str(count - 20)])
    run_until_at_most(0, 0)
    db.close()

    stored = sorted(stored_in("shop-events"), key=lambda each: (each["key"]["data"], each["offset"]))
    expected = sorted(range(count), key=lambda n: n % 7)
    assert [int(each["value"]["data"]) for each in stored] == expected, f"lost or doubled, with CASES_SEED={seed}"
    print(f"libraries: the outbox relay has written each of {count} rows once, with {KILLS + 3} kills")


def run_first_order():
    assert output(command("python", "first_order")) == "o-17 {'item': 'tea'}\n"
    call("DELETE", "/topics/orders")


def run_writing():
    assert "offset=0" in output(command("python", "write_ticket"))
    offsets = [output(command("python", "write_once", {"id": each})) for each in ("t-18", "t-18", "t-19")]
    assert offsets == ["1\n", "1\n", "2\n"], offsets
    shown = Path("examples/write_too_much.py").read_text().rpartition("# ")[2]
    assert output(command("python", "write_too_much")) == shown
    assert [each["value"]["data"] for each in stored_in("tickets")[3:]] == ["4A", "4B"]
    print("libraries: a repeated event is stored once, and a failed write names its records")


def run_enqueue_job():
    call("POST", "/topics", {"topic_name": "jobs"})
    for job in ("remind-1", "remind-1", "remind-2"):
        output(command("python", "enqueue_job", {"id": job}))
    stored = call("GET", "/topics/jobs/partitions/0/records?offset=0")["data"]
    assert [each["key"]["data"] for each in stored] == ["remind-1", "remind-2"]
    print("libraries: the function for a schedule stores each job once")


def run_inbox():
    """Each try of the sender has a new time and signature, and its body may count the tries."""
    secret = b"0123456789abcdef"
    os.environ["WEBHOOK_SECRET"] = "whsec_" + b64encode(secret).decode()
    index = {"name": "tidemark.key.index", "value": "true"}
    call("POST", "/topics", {"topic_name": "inbox", "partitions_count": 3, "configs": [index]})

    def request(event_id, body, age=0, key=secret):
        sent = str(int(time.time()) - age)
        signature = b64encode(hmac.digest(key, f"{event_id}.{sent}.{body}".encode(), "sha256")).decode()
        headers = {"webhook-id": event_id, "webhook-timestamp": sent, "webhook-signature": f"v1,b2xk v1,{signature}"}
        return command("python", "inbox", {"headers": headers, "body": body, "isBase64Encoded": False})

    stored, repeated = ({"statusCode": 200, "body": text} for text in ("stored", "repeated"))
    answers = [json.loads(output(request("e-1", "thé", age))) for age in (9, 0)]
    assert answers == [stored, repeated], answers
    for event_id, bodies in ("e-2", ["same"] * 4), ("e-3", [f"try {n}" for n in range(4)]):
        answers = [json.loads(text) for text, _ in at_once(request(event_id, body) for body in bodies)]
        assert (answers.count(stored), answers.count(repeated)) == (1, 3), answers
    odd_id = "é 6" + "x" * 300
    assert [json.loads(output(request(odd_id, "x"))) for _ in range(2)] == [stored, repeated]
    # A record without an idempotency key stands for one that is older than 24 hours.
    call("POST", "/topics/inbox/records", {"key": {"type": "STRING", "data": "e-4"}})
    assert json.loads(output(request("e-4", "late"))) == repeated
    unsigned = command("python", "inbox", {"headers": {}, "isBase64Encoded": False})
    for refused in request("e-5", "x", key=b"other"), request("e-5", "x", age=600), unsigned:
        assert json.loads(output(refused)) == {"statusCode": 401}
    keys = sorted(each["key"]["data"] for each in call("GET", "/topics/inbox/records")["data"])
    assert keys == ["e-1", "e-2", "e-3", "e-4", odd_id], keys
    print("libraries: the inbox stores each event of a webhook once, and refuses a wrong signature")


def run_by_key():
    """Three keys and the records without a key take turns. The first four records succeed only if they run side by side."""
    call("POST", "/topics", {"topic_name": "sales", "partitions_count": 1})
    entries = [{"id": str(n), "key": {"type": "JSON", "data": n % 4} if n % 4 else None} for n in range(40)]
    assert call("POST", "/topics/sales/records:batch", {"entries": entries})["failures"] == []
    path = "/topics/sales/subscriptions/billing"
    with running(["venv/bin/python", "-c", SERVE_BY_KEY]) as lines:
        function = f"http://127.0.0.1:{int(next(lines))}/"
        call("PUT", path, {"function": function, "start": "earliest", "batch_size": 20, "tries": 2})
        calls = []
        while not any(39 in each for each in calls):
            calls.append([int(line) for line in iter(lambda: next(lines), "end of call\n")])
        wait_until(lambda: call("GET", path)["partitions"][0]["lag"] == 0)
    for offsets in calls:
        assert sorted(offsets, key=lambda n: n % 4) == sorted(offsets, key=lambda n: (n % 4, n)), calls
    assert sorted(calls[0]) == [n for n in range(20) if n not in (14, 18)], calls
    tries = [n for offsets in calls for n in offsets]
    assert [tries.count(n) for n in range(11)] == 10 * [1] + [2], calls
    last_try = max(number for number, offsets in enumerate(calls) if 10 in offsets)
    assert sorted(n for offsets in calls[last_try + 1 :] for n in offsets) == list(range(11, 40)), calls
    assert not any(14 in offsets for offsets in calls[: last_try + 1]), calls
    [letter] = stored_in("sales.billing.dead")
    headers = {header["name"]: header["text"] for header in letter["headers"]}
    assert headers["tidemark-offset"] == "10" and "no such account" in headers["tidemark-error"], headers
    call("DELETE", "/topics/sales")
    print("libraries: the threads keep the order of each key, and a failure repeats the rest of its batch")


if __name__ == "__main__":
    if "--compile" in sys.argv:
        Path("examples").mkdir()
        extract(Path(sys.argv[1]))
        check_types()
        sys.exit()
    for each in LANGUAGES:
        run_all(each)
    run_account()
    run_chat()
    if "python" in LANGUAGES:
        run_first_order()
        run_writing()
        run_search_in_threads()
        run_claim_name()
        run_copy(Path(sys.argv[1]))
        run_pipeline(Path(sys.argv[1]))
        run_cloudwatch_logs(Path(sys.argv[1]))
        run_outbox(Path(sys.argv[1]))
        run_enqueue_job()
        run_inbox()
        run_by_key()
        environment = "from-git" if FULL else "venv"
        assert "tea" in output([f"{environment}/bin/python", "examples/readme.py"])
        print(f"libraries: the README's example works with the client from {'git' if FULL else 'its wheel'}")
