"""Checks that `tidemark stats` and the Python client give the numbers that DuckDB gives for the same records.

The records are late, repeat their times, and cross changes of the clocks. A proxy makes pages and splits tiny, and loses answers.

usage: stats_and_sql.py HTTP_URL [SEED [QUESTIONS [RECORDS]]]
"""

import json
import logging
import random
import subprocess
import sys
import tempfile
from datetime import datetime
from decimal import Context, Decimal
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

import duckdb

sys.path += ["clients/python/src", "clients/tests"]
import tidemark
from proxy import GATEWAY_TIMEOUT, PASS, Proxy

URL = sys.argv[1]
SEED = int(sys.argv[2]) if len(sys.argv) > 2 else random.randrange(10**6)
QUESTIONS = int(sys.argv[3]) if len(sys.argv) > 3 else 20
RECORDS = int(sys.argv[4]) if len(sys.argv) > 4 else 1500
TOPIC = f"stats-{SEED}"
chance, fates = random.Random(SEED), random.Random(SEED)

# The clocks change within hours of these times: in Oslo and in New York. The year ends at the last one.
STARTS_MS = [1792886400000, 1793505600000, 1767222000000]
ZONES = ["UTC", "Europe/Oslo", "America/New_York", "Asia/Kolkata"]
CLOCK_UNITS_MS = {"minute": 60_000, "hour": 3_600_000, "45s": 45_000, "5m": 300_000, "20m": 1_200_000}
PERCENTS = ["0", "7", "25", "33.3", "50", "90", "99", "99.9", "100"]
DATE_FORMS = {"day": "%Y-%m-%d", "week": "%Y-%m-%d", "month": "%Y-%m", "year": "%Y"}

NAMES = {
    "key": "key",
    "headers.source": "source",
    "site": "value->>'site'",
    "user.id": "(value->>'$.user.id')::DECIMAL::INTEGER::VARCHAR",
}
NUMBERS = {name: f"try_cast(value->>'{name}' AS DECIMAL(38, 6))" for name in ("temp", "big", "cell")}
CONDITIONS = {
    "site=oslo": "(value->>'site') = 'oslo'",
    "temp>0 and user.id!=2": f"{NUMBERS['temp']} > 0 AND {NAMES['user.id']} != '2'",
    "key=k1": "key = 'k1'",
    "site=rome or big<0": f"(value->>'site') = 'rome' OR {NUMBERS['big']} < 0",
}


class Question(NamedTuple):
    by: str | None
    zone: str
    group_by: list[str]
    number: str
    where: str | None
    start_ms: int
    percents: list[str]
    digits: int | None
    distinct: str


def random_value(serial: int) -> str:
    """Returns JSON text, so that each number keeps its spelling."""
    user = chance.randrange(4)
    fields = {
        "site": json.dumps(
            chance.choice(["oslo", "rome", "Zürich", "=1", "", None]), ensure_ascii=chance.random() < 0.5
        ),
        "user": chance.choice(['{"id":%d}', '{"id":%d.0}', '{"x":[{"id":9}], "id":"%d"}']) % user,
        "temp": chance.choice(
            [f"{chance.uniform(-30, 30):.{chance.randrange(4)}f}", f"{chance.randrange(9)}e-2", "null"]
        ),
        "big": str(chance.randrange(-(2**63), 2**63)),
        "cell": json.dumps(chance.choice([f"{chance.uniform(0, 999):.2f}", "", "n/a"])),
    }
    parts = [f'"{name}":{text}' for name, text in fields.items() if chance.random() < 0.9] + [f'"serial":{serial}']
    chance.shuffle(parts)
    return "{" + ", ".join(parts) + "}"


def write_records(topic: Any) -> None:
    rows: list[dict[str, Any]] = [
        {
            "serial": serial,
            "part": chance.randrange(3),
            "ms": chance.choice(STARTS_MS) + chance.randrange(24) * 900_000 + chance.choice([0, 0, 59_999, 420_000]),
            "key": f"k{chance.randrange(5)}",
            "source": chance.choice(["web", "app", None]),
            "value": random_value(serial),
        }
        for serial in range(RECORDS)
    ]
    topic.create(3, "forever")
    for first in range(0, RECORDS, 100):
        topic.write_all(
            tidemark.NewRecord(
                str(row["value"]).encode(),
                row["key"],
                {"source": row["source"]} if row["source"] else None,
                row["ms"],
                row["part"],
            )
            for row in rows[first : first + 100]
        )
    with tempfile.NamedTemporaryFile("w", suffix=".jsonl") as file:
        file.writelines(json.dumps(row) + "\n" for row in rows)
        file.flush()
        duckdb.execute("CREATE TABLE records AS FROM read_json(?)", [file.name])


def shrink(request: Any) -> Any:
    if request.path.endswith("records:read"):
        body = json.loads(request.body)
        small = (
            {"split_bytes": fates.choice([1, 20_000])}
            if "split_bytes" in body
            else {"max_bytes": fates.choice([300, 9000])}
        )
        request.body = json.dumps(body | small).encode()
    return GATEWAY_TIMEOUT if fates.random() < 0.01 else PASS


def of_sql(question: Question) -> list[tuple[Any, ...]]:
    local = f"timezone('{question.zone}', make_timestamptz(ms * 1000))"
    if question.by in CLOCK_UNITS_MS:
        time = f"ms - epoch_ms({local}) % {CLOCK_UNITS_MS[question.by]}"
    else:
        time = f"strftime(date_trunc('{question.by}', {local}), '{DATE_FORMS[question.by]}')" if question.by else "NULL"
    number = NUMBERS[question.number]
    columns = ", ".join([time, *(NAMES[name] for name in question.group_by)])
    quantiles = ", ".join(f"quantile_disc({number}, {Decimal(percent) / 100})" for percent in question.percents)
    rows = duckdb.execute(f"""
        SELECT [{quantiles}], count(DISTINCT {NAMES[question.distinct]}), {columns}, count(*),
            sum({number}), min({number}), max({number}), arg_max(serial, (ms, part, serial)), count({number}), avg({number})
        FROM records WHERE ms >= {question.start_ms} AND ({CONDITIONS.get(question.where or "", "true")}) GROUP BY ALL
        """).fetchall()
    exact = []
    for percentiles, distinct, *row, count, rough in rows:
        # The average of DuckDB is a double.
        average = Context(17).divide(row[-4], count) if count else None
        assert average is None or abs(float(average) - rough) <= 1e-12 * abs(rough), (average, rough)
        if question.digits and count:
            percentiles = [Context(question.digits).plus(each) for each in percentiles]
        exact.append((*row, average, *percentiles, distinct))
    return exact


def of_command(question: Question, url: str) -> list[tuple[Any, ...]]:
    options = {"url": url, "zone": question.zone, "by": question.by, "where": question.where, "from": question.start_ms}
    words = [f"--{name}={value}" for name, value in options.items() if value]
    words += [f"--group-by={name}" for name in question.group_by] + ["--count"]
    words += [f"--{name}={question.number}" for name in ("sum", "min", "max")] + [
        "--last=serial",
        f"--avg={question.number}",
        f"--percentile={','.join(question.percents)}:{question.number}",
        f"--distinct={question.distinct}",
    ]
    words += [f"--digits={question.digits}"] if question.digits else []
    done = subprocess.run(["./tidemark", "stats", TOPIC, *words], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    rows = []
    for line in done.stdout.splitlines():
        row = json.loads(line, parse_float=Decimal)
        time = row.pop("time", None)
        rows.append(
            (time_of(question, datetime.fromisoformat(time)) if question.by in CLOCK_UNITS_MS else time, *row.values())
        )
    return rows


def of_client(question: Question, url: str) -> list[tuple[Any, ...]]:
    options: dict[str, Any] = {
        "by": question.by,
        "zone": question.zone,
        "group_by": question.group_by,
        "numbers": question.number,
        "percentiles": {question.number: [float(percent) for percent in question.percents]},
        "digits": question.digits,
        "distinct": question.distinct,
    }
    where: dict[str, Any] = {"where": question.where} if question.where else {}
    rows = []
    for group in (
        tidemark.Tidemark(url).topic(TOPIC).stats(question.start_ms or "2000-01-01", **options, **where, last="serial")
    ):
        _, total, least, most, average = group.numbers[question.number] or 5 * [None]
        time = group.time and time_of(question, group.time)
        percentiles = (group.percentiles[question.number] or dict.fromkeys(question.percents)).values()
        results = total, least, most, group.last["serial"], average, *percentiles, group.distinct[question.distinct]
        rows.append((time, *group.names.values(), group.count, *results))
    return rows


def time_of(question: Question, start: datetime) -> int | str:
    if question.by in CLOCK_UNITS_MS:
        return round(start.timestamp() * 1000)
    return start.astimezone(ZoneInfo(question.zone)).strftime(DATE_FORMS[str(question.by)])


def main() -> None:
    logging.getLogger("tidemark").setLevel(logging.ERROR)
    write_records(tidemark.Tidemark(URL).topic(TOPIC))
    proxy = Proxy(URL)
    proxy.fate = shrink
    groups = 0
    for _ in range(QUESTIONS):
        question = Question(
            chance.choice([None, *CLOCK_UNITS_MS, *DATE_FORMS]),
            chance.choice(ZONES),
            chance.sample(list(NAMES), chance.randrange(3)),
            chance.choice(list(NUMBERS)),
            chance.choice([None, None, *CONDITIONS]),
            chance.choice([0, 0, STARTS_MS[0] + 900_000]),
            chance.sample(PERCENTS, 3),
            chance.choice([None, None, 1, 3]),
            chance.choice(list(NAMES)),
        )
        expected = of_sql(question)
        groups += len(expected)
        for ask in of_command, of_client:
            found = ask(question, chance.choice([URL, proxy.url, proxy.url]))
            difference = list(set(found) ^ set(expected))[:4]
            assert len(found) == len(expected) and not difference, (
                f"seed {SEED}: {ask.__name__} of {question}: {difference}"
            )
    plans = sum(b"split_bytes" in request.body for request in proxy.requests)
    assert plans > 0, f"seed {SEED}: no question has run in splits"
    print(
        f"stats: {QUESTIONS} questions with {groups} groups agree with DuckDB, in {len(proxy.requests)} tiny requests; seed {SEED}"
    )


main()
