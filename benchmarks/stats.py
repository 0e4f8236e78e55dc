"""Prints the pairs of stats.sh, and writes its other figures into the file DIRECTORY/model.

usage: stats.py DIRECTORY PAIRS COMMAND_OF_THE_LAST_RELEASE
"""

import json
import os
import random
import re
import resource
import statistics
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any

import duckdb
from tidemark import Tidemark

DIRECTORY, PAIRS, LAST_RELEASE = Path(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
MEGABYTES = 100
WARM_UP_ROUNDS = 4
FILES = {"plain": DIRECTORY / "log.jsonl", "zstd": DIRECTORY / "log.jsonl.zst"}
COLUMNS = "{time: 'TIMESTAMP', level: 'VARCHAR', service: 'VARCHAR', user: 'VARCHAR', ms: 'DOUBLE'}"

# From docs/reference/benchmarks.md and prices.md: what a function needs to search a MB, and what a searched GB costs.
SEARCH_MS, BILLED_MS, FUNCTION_DOLLARS, OTHER_DOLLARS = 16, 20, 0.00046, 0.00014

AVERAGE: dict[str, Any] = {"by": "minute", "group_by": "service", "numbers": "ms"}
AVERAGE_SQL = "SELECT date_trunc('minute', time), service, avg(ms), count(*) FROM {} GROUP BY ALL"
QUESTIONS: list[tuple[str, str, dict[str, Any], str]] = [
    ("average by minute and service", "plain", AVERAGE, AVERAGE_SQL),
    ("the same from zstd", "zstd", AVERAGE, AVERAGE_SQL),
    (
        "average of the rare `level=ERROR`",
        "plain",
        {"where": "level=ERROR", "numbers": "ms"},
        "SELECT avg(ms), count(*) FROM {} WHERE level = 'ERROR'",
    ),
    (
        "p99 by minute and service",
        "plain",
        {"by": "minute", "group_by": "service", "percentiles": {"ms": 99}},
        "SELECT date_trunc('minute', time), service, quantile_disc(ms, 0.99), count(*) FROM {} GROUP BY ALL",
    ),
    (
        "distinct users by minute",
        "plain",
        {"by": "minute", "distinct": "user"},
        "SELECT date_trunc('minute', time), count(DISTINCT user), count(*) FROM {} GROUP BY ALL",
    ),
    (
        "average for each of 50,000 users",
        "plain",
        {"group_by": "user", "numbers": "ms"},
        "SELECT user, avg(ms), count(*) FROM {} GROUP BY ALL",
    ),
    ("count for each of 50,000 users", "plain", {"group_by": "user"}, "SELECT user, count(*) FROM {} GROUP BY ALL"),
]


def write_files() -> None:
    """Writes ten minutes of a log with lines of about 300 bytes."""
    chance = random.Random(2)
    words = ["request", "served", "from", "cache", "after", "retry", "upstream", "timeout", "for", "tenant"]
    lines = MEGABYTES * 10**6 // 300
    with FILES["plain"].open("w") as file:
        for n in range(lines):
            line = {
                "time": datetime.fromtimestamp(1779235200 + 600 * n / lines, UTC).isoformat(timespec="milliseconds"),
                "trace": f"{chance.getrandbits(128):032x}",
                "message": " ".join(chance.choices(words, k=chance.randrange(4, 18))),
                "ms": round(chance.lognormvariate(3, 1), 3),
                "level": "ERROR" if chance.random() < 0.001 else "INFO",
                "client": {"ip": f"10.0.{chance.randrange(256)}.{chance.randrange(256)}", "port": chance.randrange(2**16)},
                **({"tags": ["canary", "eu"]} if chance.random() < 0.3 else {}),
                "cache": "hit" if chance.random() < 0.6 else "miss",
                "user": f"user-{chance.randrange(50_000)}",
                "service": chance.choice(["checkout", "search", "login", "cart", "payments", "mail"]),
            }
            file.write(json.dumps(line, separators=(",", ":")) + "\n")
    subprocess.run([Path(sys.executable).with_name("zstd"), "-q", FILES["plain"]], check=True)


@contextmanager
def server(options: str = "", command: str = "./tidemark", data: str = "data") -> Iterator[tuple[str, int]]:
    """Yields the URL and the id of the process."""
    words = ["local", f"--data={DIRECTORY / data}", "--port=0", "--kafka-port=0", "--maintenance-interval=off"]
    environment = os.environ | {"TIDEMARK_JAVA_OPTIONS": f"{os.environ.get('TIDEMARK_JAVA_OPTIONS', '')} {options}"}
    log = DIRECTORY / f"{data}.log"
    with (
        log.open("w") as output,
        subprocess.Popen([command, *words], stdout=output, stderr=output, env=environment) as process,
    ):
        try:
            while not (ready := re.search(r"is ready at (\S+) ", log.read_text())):
                assert process.poll() is None, log.read_text()
                time.sleep(0.2)
            yield ready[1], process.pid
        finally:
            process.terminate()


def load(url: str, command: str, topics: list[str]) -> None:
    for topic in topics:
        Tidemark(url).topic(topic).create(6, "forever", {"compression.type": topic.replace("plain", "uncompressed")})
        subprocess.run(
            [command, "load", topic, FILES["plain"], "--key=trace", "--url", url], check=True, stdout=sys.stderr
        )
    Tidemark(url).request("POST", "/2015-03-31/functions/maintenance/invocations", {"topics": topics}, root=True)


def cpu_seconds(pid: int) -> float:
    """Counts all threads of the server and of this process, and the commands that this process has run."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK") + caller_seconds()


def caller_seconds() -> float:
    commands = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.process_time() + commands.ru_utime + commands.ru_stime


def measured(seconds: Callable[[], float], work: Callable[[], object]) -> float:
    """Returns the microseconds of CPU time for a MB. A tick of the server's clock is 10 ms, so it works twice."""
    before = seconds()
    work()
    work()
    return (seconds() - before) * 1e12 / (2 * FILES["plain"].stat().st_size)


def print_pairs(
    row: str, seconds: Callable[[], float], ours: Callable[[], object], peer: Callable[[], object], warm_up: int = 0
) -> None:
    for _ in range(warm_up):
        ours()
        peer()
    for _ in range(PAIRS):
        print(row, "µs", measured(seconds, ours), measured(seconds, peer), sep="\t", flush=True)


def sql_rows(topic: str, sql: str) -> list[tuple[Any, ...]]:
    source = f"read_json('{FILES[topic]}', format = 'newline_delimited', columns = {COLUMNS})"
    return list(duckdb.execute(sql.format(source)).fetchall())


def beside_duckdb(url: str, pid: int, row: str, topic: str, question: dict[str, Any], sql: str) -> None:
    def ours() -> list[int]:
        return [group.count for group in Tidemark(url).topic(topic).stats(**question)]

    def peer() -> list[int]:
        return [each[-1] for each in sql_rows(topic, sql)]

    for _ in range(WARM_UP_ROUNDS):
        assert sorted(ours()) == sorted(peer()), row
    print_pairs(f"{row}, compared with DuckDB", lambda: cpu_seconds(pid), ours, peer)


def with_a_condition(url: str, pid: int) -> None:
    topic = Tidemark(url).topic("plain")
    print_pairs(
        "the first row with a condition that keeps 60 %, compared with none",
        lambda: cpu_seconds(pid),
        lambda: topic.stats(**AVERAGE, where="cache=hit"),
        lambda: topic.stats(**AVERAGE),
        WARM_UP_ROUNDS,
    )


def beside_last_release(url: str, pid: int, old_url: str, old_pid: int) -> None:
    """Compares what the CLI needs for many groups, and what the servers need for searches."""
    words = ["stats", "plain", "--group-by=user", "--avg=ms", "--url"]
    print_pairs(
        "only the CLI, for an average for each of 50,000 users, compared with the last release",
        caller_seconds,
        lambda: subprocess.run(["./tidemark", *words, url], check=True, stdout=subprocess.DEVNULL),
        lambda: subprocess.run([LAST_RELEASE, *words, old_url], check=True, stdout=subprocess.DEVNULL),
        warm_up=2,
    )
    for row, search in ("a search for a word", {"search": "refund"}), ("`level=ERROR`", {"where": "level=ERROR"}):
        print_pairs(
            f"{row}, compared with the last release",
            lambda: cpu_seconds(pid) + cpu_seconds(old_pid) - caller_seconds(),
            partial(read_all, url, search),
            partial(read_all, old_url, search),
            WARM_UP_ROUNDS,
        )


def read_all(url: str, search: dict[str, Any]) -> int:
    return sum(1 for _ in Tidemark(url).topic("plain").read(**search))


def response_bytes(url: str) -> str:
    """Reads the average for each user in one chain of pages, as the web UI does."""
    body: dict[str, Any] = {"stats": {"group_by": ["user"], "results": [{"numbers": "ms"}, {"sum": "ms"}]}}
    sizes = []
    while True:
        request = urllib.request.Request(
            f"{url}/v3/clusters/local/topics/plain/records:read",
            json.dumps(body).encode(),
            {"Content-Type": "application/json"},
        )
        with urllib.request.urlopen(request) as response:
            page = response.read()
        sizes.append(len(page))
        body["page_token"] = json.loads(page).get("next_page_token")
        if not body["page_token"]:
            return f"\nThe averages of 50,000 users take {sum(sizes) / 1e6:.1f} MB in {len(sizes)} responses.\n"


def beside_search(url: str, pid: int) -> float:
    """Returns how many more milliseconds the average needs for a MB."""
    topic = Tidemark(url).topic("plain")
    more = []
    for turn in range(-1, PAIRS):
        ours, peer = (
            measured(lambda: cpu_seconds(pid), lambda: topic.stats(**AVERAGE)),
            measured(lambda: cpu_seconds(pid), lambda: list(topic.read(search="refund"))),
        )
        if turn >= 0:
            print("the first row with only C1, compared with a search", "µs", ours, peer, sep="\t", flush=True)
            more.append((ours - peer) / 1000)
    return statistics.median(more)


def model(more_ms: float) -> str:
    """Adds all of the further CPU time to a search, although a function downloads while it works."""
    target = Path("clients/java/target")
    command = ["java", "-cp", f"{target}/classes:{target}/test-classes:{(target / 'test-classpath').read_text()}"]
    command += ["io.tidemark.client.split.SplitTimesReport", str(SEARCH_MS + more_ms), "1", "1"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as report:
        seconds = next(
            found[1] for line in report.stdout or () if (found := re.search(r" 250 at once: +(\S+) s", line))
        )
        report.terminate()
    dollars = 86 * (FUNCTION_DOLLARS * (BILLED_MS + more_ms) / BILLED_MS + OTHER_DOLLARS)
    return f"\nModelled with {SEARCH_MS + more_ms:.1f} ms for a MB, 86 GB on 250 functions take {seconds} s, and cost ${dollars:.3f}.\n"


def main() -> None:
    write_files()
    # Further threads would only add to the CPU time of DuckDB.
    duckdb.execute("SET threads = 1")
    with server() as (url, _):
        load(url, "./tidemark", list(FILES))
    with server(command=LAST_RELEASE, data="old") as (url, _):
        load(url, LAST_RELEASE, ["plain"])
    with server() as (url, pid):
        for question in QUESTIONS:
            beside_duckdb(url, pid, *question)
        with_a_condition(url, pid)
        sizes = response_bytes(url)
        with server(command=LAST_RELEASE, data="old") as old:
            beside_last_release(url, pid, *old)
    with server("-XX:TieredStopAtLevel=1") as (url, pid):
        more_ms = beside_search(url, pid)
    (DIRECTORY / "model").write_text(sizes + model(more_ms))


main()
