"""Checks the types of the programs in the manual and the READMEs, and runs them. Run it in a project that has the clients.

usage: examples.py REPOSITORY --compile    first, for the languages in CASES_LANGUAGES
       examples.py REPOSITORY [--full]     --full also reads a million records

A program is a block whose first line names its file, such as ```python worker.py
"""

import gzip
import json
import os
import re
import subprocess
import sys
import threading
import time
import urllib.request
from base64 import b64encode
from contextlib import contextmanager
from pathlib import Path

PAGES = ["README.md", "docs/clients.md", *(f"clients/{name}/README.md" for name in ("python", "typescript", "java"))]
PAGES += ["docs/sources.md"]
LANGUAGES = os.environ["CASES_LANGUAGES"].split()
MAX_LINES = 10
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


def extract(root):
    for page in PAGES:
        for name, code in re.findall(r"^```\w+ (\S+)\n(.*?)^```", (root / page).read_text(), re.MULTILINE | re.DOTALL):
            assert code.count("\n") <= MAX_LINES, f"{name} has more than {MAX_LINES} lines"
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
    mypy = ["venv/bin/python", "-m", "mypy", "--strict", "--allow-untyped-defs", "--no-error-summary"]
    checks = {
        "python": [*mypy, *files("py")],
        "typescript": ["npx", "tsc", "--strict", "--module", "nodenext", "--target", "es2022", *files("ts")],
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

    with running(command(language, "worker")) as lines:
        assert {re.search("tea|milk|rice|salt", next(lines))[0] for _ in range(4)} == {"tea", "milk", "rice", "salt"}
    assert call("GET", "/topics/orders/queues/packers")["lag"] == 0

    record = {
        "topic": "orders",
        "partition": 0,
        "offset": 0,
        "timestamp": 0,
        "value": b64encode(b'{"item":"tea"}').decode(),
    }
    billed, answer = output(command(language, "billing", {"records": {"orders-0": [record]}})).splitlines()
    assert ("tea" in billed, json.loads(answer)) == (True, {"batchItemFailures": []})

    assert re.search("billing.*tea", output(command(language, "try_billing")))
    if language == "python":
        assert "coffee" in output(command(language, "with_asyncio"))

    output(command(language, "write_many"))
    assert sum(each["high_watermark"] for each in call("GET", "/topics/readings/partitions")["data"]) == 1_000_000
    if "--full" in sys.argv:
        assert output(command(language, "print_many")).count("sensor-") == 1_000_000

    cursor.unlink()
    for topic in "orders", "readings":
        call("DELETE", f"/topics/{topic}")
    print(f"libraries: the examples for {language} work")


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


if __name__ == "__main__":
    if "--compile" in sys.argv:
        Path("examples").mkdir()
        extract(Path(sys.argv[1]))
        check_types()
        sys.exit()
    for each in LANGUAGES:
        run_all(each)
    if "python" in LANGUAGES:
        run_cloudwatch_logs(Path(sys.argv[1]))
        assert "tea" in output(["from-git/bin/python", "examples/readme.py"])
        print("libraries: the README's example works with the client that was installed from git")
