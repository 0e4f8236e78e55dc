"""Prints the pairs of stats.sh, and writes its modelled figures into the file DIRECTORY/model.

usage: stats.py DIRECTORY PAIRS
"""

import json
import os
import random
import re
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import duckdb
from tidemark import Tidemark

DIRECTORY, PAIRS = Path(sys.argv[1]), int(sys.argv[2])
MEGABYTES = 100
WARM_UP_ROUNDS = 4
FILES = {"plain": DIRECTORY / "log.jsonl", "zstd": DIRECTORY / "log.jsonl.zst"}
COLUMNS = "{time: 'TIMESTAMP', level: 'VARCHAR', service: 'VARCHAR', user: 'VARCHAR', ms: 'DOUBLE'}"

# From docs/reference/benchmarks.md and prices.md: what a function needs to search a MB, and what a searched GB costs.
SEARCH_MS, BILLED_MS, FUNCTION_DOLLARS, OTHER_DOLLARS = 16, 20, 0.00046, 0.00025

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
    ("count for each of 60,000 users", "plain", {"group_by": "user"}, "SELECT user, count(*) FROM {} GROUP BY ALL"),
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
                "user": f"user-{chance.randrange(60_000)}",
                "service": chance.choice(["checkout", "search", "login", "cart", "payments", "mail"]),
            }
            file.write(json.dumps(line, separators=(",", ":")) + "\n")
    subprocess.run([Path(sys.executable).with_name("zstd"), "-q", FILES["plain"]], check=True)


@contextmanager
def server(options: str = "") -> Iterator[tuple[str, int]]:
    """Yields the URL and the id of the process."""
    words = ["local", f"--data={DIRECTORY}/data", "--port=0", "--kafka-port=0", "--maintenance-interval=off"]
    environment = os.environ | {"TIDEMARK_JAVA_OPTIONS": f"{os.environ.get('TIDEMARK_JAVA_OPTIONS', '')} {options}"}
    log = DIRECTORY / "log"
    with (
        log.open("w") as output,
        subprocess.Popen(["./tidemark", *words], stdout=output, stderr=output, env=environment) as process,
    ):
        try:
            while not (ready := re.search(r"is ready at (\S+) ", log.read_text())):
                assert process.poll() is None, log.read_text()
                time.sleep(0.2)
            yield ready[1], process.pid
        finally:
            process.terminate()


def load(url: str) -> None:
    for topic in FILES:
        Tidemark(url).topic(topic).create(6, "forever", {"compression.type": topic.replace("plain", "uncompressed")})
        subprocess.run(
            ["./tidemark", "load", topic, FILES["plain"], "--key=trace", "--url", url], check=True, stdout=sys.stderr
        )
    Tidemark(url).request("POST", "/2015-03-31/functions/maintenance/invocations", {"topics": list(FILES)}, root=True)


def measured(pid: int, work: Callable[[], object]) -> float:
    """Returns the microseconds of CPU time that all threads of a process need for a MB. A tick is 10 ms, so it works twice."""

    def seconds() -> float:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    before = seconds()
    work()
    work()
    return (seconds() - before) * 1e12 / (2 * FILES["plain"].stat().st_size)


def beside_duckdb(url: str, pid: int, row: str, topic: str, question: dict[str, Any], sql: str) -> None:
    def ours() -> list[int]:
        return [group.count for group in Tidemark(url).topic(topic).stats(**question)]

    def peer() -> list[int]:
        source = f"read_json('{FILES[topic]}', format = 'newline_delimited', columns = {COLUMNS})"
        return [each[-1] for each in duckdb.execute(sql.format(source)).fetchall()]

    for _ in range(WARM_UP_ROUNDS):
        assert sorted(ours()) == sorted(peer()), row
    for _ in range(PAIRS):
        print(f"{row}, beside DuckDB", "µs", measured(pid, ours), measured(os.getpid(), peer), sep="\t", flush=True)


def beside_search(url: str, pid: int) -> float:
    """Returns how many more milliseconds the average needs for a MB."""
    topic = Tidemark(url).topic("plain")
    more = []
    for turn in range(-1, PAIRS):
        ours, peer = (
            measured(pid, lambda: topic.stats(**AVERAGE)),
            measured(pid, lambda: list(topic.read(search="refund"))),
        )
        if turn >= 0:
            print("the first row with the quick compiler, beside a search", "µs", ours, peer, sep="\t", flush=True)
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
        load(url)
    with server() as (url, pid):
        for question in QUESTIONS:
            beside_duckdb(url, pid, *question)
    with server("-XX:TieredStopAtLevel=1") as (url, pid):
        more_ms = beside_search(url, pid)
    (DIRECTORY / "model").write_text(model(more_ms))


main()
