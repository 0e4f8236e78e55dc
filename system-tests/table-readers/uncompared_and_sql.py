"""Loads a file with amounts as people save them. Compares the answers with SQLite's for the cleaned file.

usage: uncompared_and_sql.py HTTP_URL [SEED]
"""

import csv
import itertools
import json
import random
import sqlite3
import subprocess
import sys
import tempfile
import urllib.parse
import urllib.request
from collections.abc import Iterator
from typing import Any

URL = sys.argv[1]
SEED = int(sys.argv[2]) if len(sys.argv) > 2 else 1
TOPIC = f"amounts_{SEED}"
ROWS = 1500
chance = random.Random(SEED)

ABOVE = {"amount": [{"compare": [">", 750]}]}
LATE = {"sent": [{"compare": [">=", "2022-06-01"]}]}
# An unreadable cell is NULL in the cleaned file. So SQL's answer is NULL for just the records that must be counted.
ABOVE_SQL, LATE_SQL = "(has_amount AND amount > 750)", "(has_sent AND sent >= '2022-06-01')"
SEARCHES: list[tuple[dict[str, Any], str]] = [
    (ABOVE, ABOVE_SQL),
    ({**ABOVE, "city": ["Oslo"]}, f"{ABOVE_SQL} AND city = 'Oslo'"),
    ({"$or": [ABOVE, {"city": ["Oslo"]}]}, f"{ABOVE_SQL} OR city = 'Oslo'"),
    ({**ABOVE, **LATE}, f"{ABOVE_SQL} AND {LATE_SQL}"),
    ({"$or": [{**ABOVE, "city": ["Paris"]}, LATE]}, f"{ABOVE_SQL} AND city = 'Paris' OR {LATE_SQL}"),
]


def amount() -> tuple[str, dict[str, float]]:
    """Returns a cell, and its number for each decimal mark with which it has one."""
    small, large = chance.randrange(1000), chance.randrange(1000, 10**6)
    cells: list[tuple[str, dict[str, float]]] = [
        (f"{small}", {"": small, "point": small, "comma": small}),
        (f"{small}.50", {"": small + 0.5, "point": small + 0.5}),
        (f"{small},50", {"comma": small + 0.5}),
        (f"{large:,}.00", {"": large, "point": large}),
        (f"-{large:,}.00", {"": -large, "point": -large}),
        (f"{large:,}", {"point": large, "comma": large / 1000}),
        (f"{large:_},00".replace("_", "."), {"comma": large}),
        (f"£{small}", {}),
        ("n/a", {}),
        ("", {}),
    ]
    return chance.choice(cells)


def tidemark(*words: str, status: int = 0) -> subprocess.CompletedProcess[str]:
    result = subprocess.run(["./tidemark", *words, "--url", URL], capture_output=True, text=True, check=False)
    assert result.returncode == status, result.stderr
    return result


def pages(route: str, **query: object) -> Iterator[Any]:
    token = ""
    while token is not None:
        text = urllib.parse.urlencode({**query, "page_token": token})
        with urllib.request.urlopen(f"{URL}/v3/clusters/local/topics/{TOPIC}/{route}?{text}") as answer:
            page = json.load(answer)
        yield page
        token = page.get("next_page_token")


def uncompared(page: Any) -> int:
    return int(page.get("uncompared", {}).get("count", 0))


def select(mark: str, condition: str) -> list[int]:
    return [n for (n,) in database.execute(f"SELECT n FROM clean WHERE mark = ? AND ({condition}) ORDER BY n", [mark])]


database = sqlite3.connect(":memory:")
database.execute("CREATE TABLE clean (mark, n, city, has_amount, amount, has_sent, sent)")
with tempfile.NamedTemporaryFile("w", suffix=".csv", encoding="utf-8", newline="") as file:
    rows = csv.writer(file)
    rows.writerow(["time", "n", "city", "amount", "sent"])
    for n in range(ROWS):
        (cell, numbers), city = amount(), chance.choice(["Oslo", "Paris", "Rome"])
        day = f"2022-0{chance.randint(1, 9)}-15"
        sent = chance.choice([day, day, day, "soon", ""])
        rows.writerow([1_779_292_800_000 + 1000 * (n + chance.randrange(20)), n, city, cell, sent])
        for mark in "point", "comma":
            cleaned = [mark, n, city, bool(cell), numbers.get(mark), bool(sent), day if sent == day else None]
            database.execute("INSERT INTO clean VALUES (?, ?, ?, ?, ?, ?, ?)", cleaned)
    file.flush()
    tidemark("topics", "create", TOPIC, "--partitions=5", "retention.ms=-1")
    tidemark("load", TOPIC, file.name, "--key=n", "--time=time")

for (pattern, sql), mark in itertools.product(SEARCHES, ["point", "comma"]):
    wanted, unknown = select(mark, sql), len(select(mark, f"({sql}) IS NULL"))
    assert len(wanted) > 30 and unknown > 30
    search = {"filters": json.dumps([{"value": pattern}]), "decimal_mark": mark}
    for order, limit in itertools.product(["time", "newest", "partition"], [7, 100, ROWS]):
        read = list(pages("records", order=order, limit=limit, **search))
        found = sorted(int(record["value"]["data"]["n"]) for page in read for record in page["data"])
        assert (found, sum(map(uncompared, read))) == (wanted, unknown), (sql, mark, order, limit)
    *_, last = pages("histogram", buckets=1, **search)
    assert (last["data"][0]["at_least"], uncompared(last)) == (len(wanted), unknown), (sql, mark)
for form in "jsonl", "value":
    assert "--decimal-mark point" in tidemark("read", TOPIC, "--where=amount>750", f"--format={form}", status=1).stderr
    printed = tidemark("read", TOPIC, "--where=amount>750", f"--format={form}", "--decimal-mark=point")
    assert len(printed.stdout.splitlines()) == len(select("point", ABOVE_SQL))
    assert f" {len(select('point', ABOVE_SQL + ' IS NULL')):,} records were left out" in printed.stderr, printed.stderr
print(f"reads and histograms count uncompared records as SQL does, with the seed {SEED}")
