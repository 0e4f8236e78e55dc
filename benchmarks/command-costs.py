"""Prints the pairs of command-costs.sh.

usage: command-costs.py DIRECTORY COMMAND_OF_THE_LAST_RELEASE SEED PAIRS [ROW...]
"""

import csv
import filecmp
import itertools
import json
import os
import random
import re
import resource
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import cache, partial
from pathlib import Path
from typing import Any

import duckdb

DIRECTORY, RELEASE, SEED, PAIRS = Path(sys.argv[1]), sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
TODAY = "./tidemark"
ROWS = 250_000
FIELDS = "id,customer,city,amount,status,note"
NUMBERS = itertools.count()


def orders(count: int, words: int) -> Iterator[dict[str, Any]]:
    """Yields a day of orders. Some texts need quotes in CSV, or are not ASCII."""
    chance = random.Random(SEED)
    terms = ["gift", "leave", "at", "the", "door", "ring", "twice", "fragile", "call", "before", "noon", "floor", "no,"]
    for n in range(count):
        yield {
            "time": datetime.fromtimestamp(1779235200 + 86400 * n / count, UTC).isoformat(timespec="milliseconds"),
            "id": f"{chance.getrandbits(64):016x}",
            "customer": f"c-{chance.randrange(50_000)}",
            "city": chance.choice(["Oslo", "Köln", "São Paulo", "Washington, D.C.", "東京", "Lagos", "Perth"]),
            "amount": round(chance.expovariate(0.02), 2),
            "items": chance.randrange(1, 9),
            "status": chance.choice(["paid", "paid", "paid", "open", "refunded"]),
            "note": " ".join(chance.choices(terms, k=chance.randrange(2 * words))),
        }


@cache
def file_of(kind: str, count: int = ROWS, words: int = 14) -> Path:
    path = DIRECTORY / f"orders-{count}.{kind}"
    with path.open("w", encoding="utf-8", newline="") as file:
        if kind == "csv":
            table = csv.DictWriter(file, next(orders(1, words)))
            table.writeheader()
            table.writerows(orders(count, words))
        else:
            for order in orders(count, words):
                file.write(json.dumps(order, ensure_ascii=False, separators=(",", ":")) + "\n")
    return path


def cpu_ms_of(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return 1000 * sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def cpu_ms_of_ended_commands() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (usage.ru_utime + usage.ru_stime)


@dataclass
class Server:
    url: str
    pid: int

    def run(self, *words: object, command: str = TODAY, output: str = "output") -> float:
        """Returns the milliseconds of CPU time that the command and the server need."""
        before = cpu_ms_of_ended_commands() + cpu_ms_of(self.pid)
        with (DIRECTORY / output).open("w") as file:
            subprocess.run([command, *map(str, words), "--url", self.url], stdout=file, check=True)
        return cpu_ms_of_ended_commands() + cpu_ms_of(self.pid) - before

    def load(self, file: Path, topics: list[str], command: str = TODAY) -> float:
        """Adds the name of the new topic to the list."""
        topics.append(f"t{next(NUMBERS)}")
        return self.run("load", topics[-1], file, "--key=id", "--partitions=6", command=command)

    def filled(self, file: Path, partitions: int, *, merged: bool) -> str:
        """Returns the name of a new topic."""
        topic = f"t{next(NUMBERS)}"
        self.run("load", topic, file, "--key=id", f"--partitions={partitions}")
        if merged:
            url = f"{self.url}/2015-03-31/functions/maintenance/invocations"
            urllib.request.urlopen(url, json.dumps({"topics": [topic]}).encode()).close()
        return topic


@contextmanager
def started(command: str = TODAY) -> Iterator[Server]:
    """Yields a server with a new data directory."""
    data = DIRECTORY / f"data{next(NUMBERS)}"
    words = [command, "local", f"--data={data}", "--port=0", "--kafka-port=0", "--maintenance-interval=off"]
    log = DIRECTORY / "log"
    with log.open("w") as output, subprocess.Popen(words, stdout=output, stderr=output) as process:
        try:
            while not (ready := re.search(r"is ready at (\S+) ", log.read_text())):
                assert process.poll() is None, log.read_text()
                time.sleep(0.01)
            yield Server(ready[1], process.pid)
        finally:
            process.terminate()


def in_duckdb(sql: str) -> float:
    """Returns the milliseconds of CPU time. Further threads would only add to it."""
    before = time.process_time()
    with duckdb.connect(config={"threads": 1}) as database:
        database.execute(sql)
    return 1000 * (time.process_time() - before)


def compare(row: str, ours: Callable[[], float], peer: Callable[[], float], unit: str = "ms") -> None:
    """Measures both in turns. The first round only warms up."""
    for turn in range(PAIRS + 1):
        figures = {each: each() for each in ([peer, ours] if turn % 2 else [ours, peer])}
        if turn > 0:
            print(row, unit, figures[ours], figures[peer], sep="\t", flush=True)


def require_same_output() -> None:
    assert filecmp.cmp(DIRECTORY / "output", DIRECTORY / "other", shallow=False), "the outputs differ"


def require_same_cells() -> None:
    """Release 0.12.0 writes an empty string without quotes, so its CSV has other bytes."""
    with (
        (DIRECTORY / "output").open(encoding="utf-8", newline="") as output,
        (DIRECTORY / "other").open(encoding="utf-8", newline="") as other,
    ):
        rows = zip(csv.reader(output), csv.reader(other), strict=True)
        assert all(one == two for one, two in rows), "the outputs differ"


def beside_release(row: str, server: Server, *words: str, check: Callable[[], None] = require_same_output) -> None:
    compare(row, partial(server.run, *words), partial(server.run, *words, command=RELEASE, output="other"))
    check()


def row_csv() -> None:
    with started() as server:
        topic = server.filled(file_of("jsonl"), 6, merged=True)
        words = ["read", topic, "--format=csv", "--fields", FIELDS, "--zone=UTC"]
        sql = f"COPY (SELECT time, {FIELDS} FROM '{file_of('jsonl')}') TO '{DIRECTORY}/duck.csv'"
        row = "`read --format csv` of six fields, beside the last release"
        beside_release(row, server, *words, check=require_same_cells)
        compare("the same beside DuckDB", partial(server.run, *words), partial(in_duckdb, sql))


def row_load() -> None:
    with started() as server:
        for kind, name in ("jsonl", "JSON"), ("csv", "CSV"):
            peer = partial(in_duckdb, f"CREATE TABLE orders AS FROM '{file_of(kind)}'")
            topics: list[str] = []
            load = partial(server.load, file_of(kind), topics)
            compare(f"`load` of {name}, beside the last release", load, partial(load, RELEASE))
            for topic, output in zip(topics[-2:], ["output", "other"], strict=True):
                server.run("read", topic, "--order=partition", "--format=jsonl", output=output)
            require_same_output()
            compare(f"`load` of {name}, beside DuckDB", load, peer)
        for rows in 5_000, 1_000_000:
            load = partial(server.load, file_of("jsonl", rows), topics)
            compare(f"`load` of {rows:,} JSON lines, beside the last release", load, partial(load, RELEASE))


def row_tail() -> None:
    with started() as server:
        topic = server.filled(file_of("jsonl"), 1000, merged=False)
        beside_release("`tail` of 1,000 partitions, beside the last release", server, "tail", topic)
        peer = partial(server.run, "read", topic, "--newest", "-n10")
        compare("the same beside `read --newest -n 10`", partial(server.run, "tail", topic), peer)


def row_start() -> None:
    def start(command: str) -> float:
        with started(command) as server:
            return cpu_ms_of(server.pid)

    compare("the start of a server, beside the last release", partial(start, TODAY), partial(start, RELEASE))


def row_export() -> None:
    file = file_of("jsonl", 700_000, 160)

    def rate(server: Server, output: str, *words: str) -> float:
        (DIRECTORY / output).unlink(missing_ok=True)
        os.sync()
        before = time.monotonic()
        server.run(*words, output=output)
        return file.stat().st_size / 1e6 / (time.monotonic() - before)

    with started() as server:
        topic = server.filled(file, 6, merged=True)
        for row, options in ("values by partition", ["--order=partition", "--format=value"]), ("JSON by time", []):
            ours = partial(rate, server, "output", "read", topic, *options)
            peer = partial(rate, server, "other", "read", topic, *options, "--parallel=1")
            compare(f"export of {row}, beside `--parallel 1` (higher is better)", ours, peer, "MB/s")
            require_same_output()


def main() -> None:
    rows = {"csv": row_csv, "load": row_load, "tail": row_tail, "start": row_start, "export": row_export}
    if unknown := set(sys.argv[5:]) - rows.keys():
        sys.exit(f"There is no row {min(unknown)}. The rows are: {' '.join(rows)}")
    print(f"SEED={SEED}", file=sys.stderr)
    for name in sys.argv[5:] or rows:
        rows[name]()


main()
