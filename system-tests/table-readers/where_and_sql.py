"""Checks that `tidemark read --where` selects the rows that DuckDB selects in the table of the topic.
Also checks that `tidemark histogram --by` counts as DuckDB does.

usage: where_and_sql.py HTTP_URL [SEED [CONDITIONS]]     the server must update its tables; CONDITIONS are for each field
"""

import base64
import json
import os
import random
import subprocess
import sys
import tempfile
import urllib.request
from datetime import UTC, date, datetime, timedelta, timezone
from decimal import Decimal
from typing import Any, NamedTuple

import duckdb

URL = sys.argv[1]
SEED = int(sys.argv[2]) if len(sys.argv) > 2 else 1
CONDITIONS = int(sys.argv[3]) if len(sys.argv) > 3 else 15
RECORDS = 60
chance = random.Random(SEED)

INTS = [0, 1, -1, 9, 10, 250]
LONGS = [*INTS, 2**53, 2**53 + 1, -(2**63), 2**63 - 1]
DOUBLES = [0.0, -1.5, 0.1, 4.5, 10.0, 1e20]
DECIMALS = [Decimal(text) for text in ["0.00", "-0.01", "5.00", "19.90", "120.50"]]
TEXTS = ["", "7", "07", "7.0", "true", "Oslo", "oslo", "New York", "Zürich"]
DATES = [date(1970, 1, 1), date(1969, 12, 31), date(1990, 1, 1), date(2026, 5, 20)]
MOMENTS = [datetime(2026, 5, 20, 8, 15, tzinfo=UTC) + timedelta(milliseconds=ms) for ms in [0, 250, 1000, 10**9]]
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


class Field(NamedTuple):
    """`write` gives the JSON of a value. `column` is the SQL for the field, if that is not its name."""

    name: str
    type: Any
    values: list[Any]
    write: Any = lambda value: value
    column: str = ""


def unscaled(value: Decimal) -> bytes:
    return int(value * 100).to_bytes(3, signed=True)


def in_base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def days(value: date) -> int:
    return (value - EPOCH.date()).days


def millis(value: datetime) -> int:
    return (value - EPOCH) // timedelta(milliseconds=1)


def double(value: float) -> float | str:
    return {"inf": "Infinity", "-inf": "-Infinity", "nan": "NaN"}.get(str(value), value)


def connect(kind: str, name: str, **more: object) -> dict[str, object]:
    return {"type": kind, "connect.name": name} | more


NOT_FINITE = [*DOUBLES, float("inf"), float("-inf"), float("nan")]
DECIMAL = "org.apache.kafka.connect.data.Decimal"
AVRO = [
    Field("i", ["null", "int"], [*INTS, None]),
    Field("l", "long", LONGS),
    Field("f", "float", DOUBLES),
    Field("d", "double", NOT_FINITE, double),
    Field("b", ["null", "boolean"], [True, False, None]),
    Field("s", ["null", "string"], [*TEXTS, None]),
    Field("e", {"type": "enum", "name": "E", "symbols": ["OPEN", "DONE"]}, ["OPEN", "DONE"]),
    Field("raw", "bytes", ["", "tea", "ü"], lambda text: text.encode().decode("latin-1"), "decode(raw)"),
    Field("price", {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}, DECIMALS, str),
    Field("day", {"type": "int", "logicalType": "date"}, DATES, days),
    Field("seen", {"type": "long", "logicalType": "timestamp-millis"}, MOMENTS, millis),
    Field("here", {"type": "long", "logicalType": "local-timestamp-millis"}, MOMENTS, millis),
    Field("either", ["null", "long", "boolean"], [*INTS, None], lambda value: {"long": value}),
    Field("born", connect("int", "io.debezium.time.Date"), DATES, days, "born__date"),
    Field("age", connect("int", "io.debezium.time.Date"), INTS),
    Field("sent", connect("long", "org.apache.kafka.connect.data.Timestamp"), MOMENTS, millis, "sent__timestamp"),
    Field(
        "cost",
        ["null", connect("bytes", DECIMAL, **{"connect.parameters": {"scale": "2"}})],
        [*DECIMALS, None],
        lambda value: unscaled(value).decode("latin-1"),
        "cost__decimal_2",
    ),
    Field(
        "wide",
        connect("record", "io.debezium.data.VariableScaleDecimal")
        | {"name": "V", "fields": [{"name": "scale", "type": "int"}, {"name": "value", "type": "bytes"}]},
        DECIMALS,
        lambda value: {"scale": 2, "value": unscaled(value).decode("latin-1")},
        "wide__decimal_18",
    ),
]
PROTOBUF = [
    Field("i", "sint32", INTS),
    Field("l", "int64", LONGS, str),
    Field("u", "uint64", [0, 7, 2**63, 2**64 - 1], str),
    Field("maybe", "optional int64", [*INTS, None]),
    Field("boxed", "google.protobuf.Int64Value", [*INTS, None]),
    Field("d", "double", NOT_FINITE, double),
    Field("b", "bool", [True, False]),
    Field("s", "string", TEXTS),
    Field("e", "State", ["OPEN", "DONE"]),
    Field("raw", "bytes", ["", "tea", "ü"], lambda text: in_base64(text.encode()), "decode(raw)"),
    Field("seen", "google.protobuf.Timestamp", [*MOMENTS, None], datetime.isoformat),
    Field("part.count", "Part", [*INTS, None], lambda value: {"count": value}),
    Field(
        "due",
        "google.type.Date",
        [*DATES, None],
        lambda value: {"year": value.year, "month": value.month, "day": value.day},
        "due__date",
    ),
    Field(
        "cost",
        "confluent.type.Decimal",
        [*DECIMALS, None],
        lambda value: {"scale": 2, "value": in_base64(unscaled(value))},
        "cost__decimal_18",
    ),
]
JSON_SCHEMA = [
    Field("l", {"type": ["integer", "null"]}, [*LONGS, None]),
    Field("s", {"type": "string"}, TEXTS),
    Field("seen", {"type": "string", "format": "date-time"}, MOMENTS, datetime.isoformat),
    Field("born", {"type": "integer", "title": "org.apache.kafka.connect.data.Date"}, DATES, days, "born__date"),
]
# As in a loaded CSV file, each cell is a text.
CELLS = [
    Field("l", "long", LONGS, str),
    Field("d", "double", DOUBLES, str),
    Field("price", "decimal(9,2)", DECIMALS, str),
    Field("b", "boolean", [True, False], str),
    Field("s", "string", ["Oslo", "oslo", "New York", "07"]),
    Field("seen", "timestamp", MOMENTS, lambda value: value.astimezone(timezone(timedelta(hours=2))).isoformat()),
]


def top(field: Field) -> str:
    return field.name.split(".")[0]


AVRO_SCHEMA = {"type": "record", "name": "R", "fields": [{"name": each.name, "type": each.type} for each in AVRO]}
IMPORTS = ["google/protobuf/wrappers", "google/protobuf/timestamp", "google/type/date", "confluent/type/decimal"]
PROTOBUF_SCHEMA = (
    'syntax = "proto3";'
    + "".join(f'import "{name}.proto";' for name in IMPORTS)
    + "message R { enum State { OPEN = 0; DONE = 1; } message Part { int64 count = 1; }"
    + "".join(f"{each.type} {top(each)} = {number};" for number, each in enumerate(PROTOBUF, 1))
    + "}"
)
PROPERTIES = {"type": "object", "properties": {each.name: each.type for each in JSON_SCHEMA}}
TOPICS = {
    "avro": (AVRO, {"type": "AVRO", "schema": json.dumps(AVRO_SCHEMA)}),
    "protobuf": (PROTOBUF, {"type": "PROTOBUF", "schema": PROTOBUF_SCHEMA}),
    "json": (JSON_SCHEMA, {"type": "JSONSCHEMA", "schema": json.dumps(PROPERTIES)}),
    "cells": (CELLS, {"type": "JSON"}),
}


def tidemark(*words: str) -> str:
    return subprocess.run(["./tidemark", *words, "--url", URL], stdout=subprocess.PIPE, text=True, check=True).stdout


def fill(topic: str, fields: list[Field], form: dict[str, str]) -> None:
    tidemark("topics", "create", topic, "--partitions", "1")
    for _ in range(RECORDS):
        values = [(field, chance.choice(field.values)) for field in fields]
        data = {top(field): None if value is None else field.write(value) for field, value in values}
        body = json.dumps({"value": form | {"data": data}}).encode()
        path = f"{URL}/v3/clusters/local/topics/{topic}/records"
        with urllib.request.urlopen(urllib.request.Request(path, body, {"Content-Type": "application/json"})) as answer:
            assert (result := json.load(answer))["error_code"] == 200, result
    columns = ["--columns", ", ".join(f"{field.name} {field.type}" for field in fields)]
    tidemark("tables", "enable", topic, *(["--from-schema"] if "schema" in form else columns))
    with open(tidemark("tables", "wait", topic).split()[-1]) as view:
        database.execute(view.read())
    assert not database.execute(f"SELECT kafka_error FROM {topic} WHERE kafka_error IS NOT NULL").fetchall()


def condition(field: Field) -> tuple[str, str]:
    """Returns the same condition for --where and for SQL."""
    value = chance.choice([each for each in field.values if each is not None and double(each) == each])
    operator = chance.choice(["=", "!="] if isinstance(value, str | bool) else ["=", "!=", "<", "<=", ">", ">="])
    if isinstance(value, Decimal):
        typed = f"{value.normalize():f}"
    elif isinstance(value, date):
        typed = value.isoformat()
    else:
        typed = value if isinstance(value, str) else json.dumps(value)
    return f"{field.name}{operator}{typed}", f"{field.column or field.name} {operator} '{typed}'"


def read_where(searches: list[tuple[str, str, str]]) -> list[list[int]]:
    java = os.path.join(os.environ["JAVA_HOME"], "bin", "java") if os.environ.get("JAVA_HOME") else "java"
    jars = "server/target/local/lib/*"
    command = [java, "-XX:TieredStopAtLevel=1", "-cp", jars, "system-tests/table-readers/ReadWhere.java", URL]
    lines = "\n".join(f"{topic}\t{typed}" for topic, typed, _ in searches)
    answers: list[list[int]] = [[]]
    for line in subprocess.run(command, input=lines.encode(), stdout=subprocess.PIPE, check=True).stdout.splitlines():
        if line:
            answers[-1].append(json.loads(line)["offset"])
        else:
            answers.append([])
    return answers[:-1]


def check_histograms(topic: str, zone: str, change: datetime) -> None:
    """Counts records around a change of the clocks, by each unit."""
    hours = {"minute": 2, "hour": 48, "day": 500, "week": 3_000, "month": 20_000, "year": 30_000}
    times = [millis(change) + chance.randint(-4 * n, 4 * n) * 900_000 for n in hours.values() for _ in range(100)]
    times += [time - 1 for time in times]
    with tempfile.NamedTemporaryFile("w", suffix=".jsonl") as file:
        print(*(json.dumps({"time": time}) for time in times), sep="\n", file=file, flush=True)
        tidemark("load", topic, file.name)
    for unit, reach in hours.items():
        first, end = (millis(change + timedelta(hours=side * reach)) for side in (-1, 1))
        lines = tidemark("histogram", topic, f"--by={unit}", f"--zone={zone}", f"--from={first}", f"--to={end}")
        bars = [bar for bar in map(json.loads, lines.splitlines()) if bar["at_most"]]
        offset = ", epoch_ms(here) - ms" if unit in ("minute", "hour") else ""
        groups = database.execute(
            "SELECT min(ms), max(ms), count(*) FROM"
            " (SELECT ms, timezone(?, epoch_ms(ms)::TIMESTAMPTZ) AS here FROM unnest(?) AS times(ms))"
            f" WHERE ms >= ? AND ms < ? GROUP BY date_trunc('{unit}', here){offset} ORDER BY 1",
            [zone, times, first, end],
        ).fetchall()
        assert len(groups) > 3, groups
        for bar, (oldest, newest, count) in zip(bars, groups, strict=True):
            assert bar["from"] <= oldest <= newest < bar["to"], (zone, unit, bar, oldest, newest)
            assert bar["at_least"] == bar["at_most"] == count, (zone, unit, bar, count)


database = duckdb.connect(config={"autoinstall_known_extensions": False})
database.execute("SET GLOBAL TimeZone = 'UTC'")
searches = []
for name, (fields, form) in TOPICS.items():
    topic = f"where_{name}_{SEED}"
    fill(topic, fields, form)
    for chosen in [[field] for field in fields] * CONDITIONS + [chance.sample(fields, 2) for _ in range(CONDITIONS)]:
        typed, sql = zip(*map(condition, chosen), strict=True)
        searches.append((topic, " and ".join(typed), " AND ".join(sql)))
    for _ in range(4 * CONDITIONS):
        typed, sql = condition(chance.choice(fields))
        for joint in chance.sample(["or", "or", "and", "and"], 3):
            more_typed, more_sql = condition(chance.choice(fields))
            typed, sql = f"{typed} {joint} {more_typed}", f"{sql} {joint} {more_sql}"
        searches.append((topic, typed, sql))
differences, selective = [], 0
for (topic, typed, sql), found in zip(searches, read_where(searches), strict=True):
    rows = [row for (row,) in database.execute(f"SELECT kafka_offset FROM {topic} WHERE {sql} ORDER BY 1").fetchall()]
    selective += 0 < len(rows) < RECORDS
    if found != rows:
        differences.append(f"{topic}: --where {typed} selects {len(found)} rows, and {sql} selects {len(rows)}")
assert not differences, "\n".join([f"{len(differences)} of {len(searches)} searches differ:", *differences])
assert selective > len(searches) / 2, selective
print(f"--where selects the same rows as SQL in {len(searches)} searches, with the seed {SEED}")
check_histograms(f"berlin_{SEED}", "Europe/Berlin", datetime(2022, 10, 30, 1, tzinfo=UTC))
check_histograms(f"sao_paulo_{SEED}", "America/Sao_Paulo", datetime(2018, 11, 4, 3, tzinfo=UTC))
check_histograms(f"lord_howe_{SEED}", "Australia/Lord_Howe", datetime(2022, 4, 2, 15, tzinfo=UTC))
print("histogram --by counts as SQL does")
