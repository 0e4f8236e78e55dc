"""Reads tables with Spark, through the catalog: one with each type, and one of 0.5.0 before and after its repair.

usage: tables_in_spark.py DIRECTORY RELEASE SPARK...     RELEASE is the start script of 0.5.0; SPARK runs SparkQueries
"""

import json
import subprocess
import sys
from typing import Any

from tables_over_time import DIRECTORY, PATIENCE, RELEASE, TOPICS, Row, Server, wait_for

RESERVED = ["_deleted", "_file", "_pos", "_partition", "_spec_id", "_row_id", "_last_updated_sequence_number"]
TIME = {"type": "long", "connect.name": "io.debezium.time.MicroTime"}
spark = subprocess.Popen(
    [*sys.argv[3:], str(DIRECTORY / "warehouse")], stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8"
)


def ask(query: str) -> str:
    assert spark.stdin and spark.stdout
    print(query, file=spark.stdin, flush=True)
    return spark.stdout.readline()


def answer(server: Server, topic: str, query: str) -> str:
    """Runs a query, in which {} stands for the table. Spark keeps a catalog, so each port has its own."""
    catalog = "log" + server.url.rpartition(":")[2]
    settings = {"": "org.apache.iceberg.spark.SparkCatalog", ".type": "rest", ".uri": server.url + "/iceberg"}
    for name, value in (settings | {".cache-enabled": "false"}).items():
        result = ask(f"SET `spark.sql.catalog.{catalog}{name}`={value}")
        assert result.startswith("[{"), result
    return ask(query.format(f"{catalog}.tidemark.{topic}"))


def rows(server: Server, topic: str, columns: str = "*") -> Any:
    """Spark leaves out what is NULL."""
    text = answer(server, topic, f"SELECT {columns} FROM {{}} ORDER BY kafka_offset")
    assert text.startswith("[{"), text
    return json.loads(text)


def record(name: str, fields: Row) -> Row:
    return {"type": "record", "name": name, "fields": [{"name": each, "type": kind} for each, kind in fields.items()]}


def avro(fields: Row, data: Row) -> Row:
    return {"type": "AVRO", "schema": json.dumps(record("R", fields)), "data": data}


def check_types(server: Server) -> None:
    def logical(kind: str, name: str, **more: int) -> Row:
        return {"type": kind, "logicalType": name} | more

    inner = record("Inner", {"at": TIME, "_file": "string"})
    given, read = {"at": 1, "_file": "x"}, {"at": 1, "_file": "x", "at__time": "00:00:00.000001"}
    # The type in Avro, a value, and what Spark reads.
    cases: dict[str, tuple[Any, Any, Any]] = {
        "boolean": ("boolean", True, True),
        "long": ("long", 2**62, 2**62),
        "double": ("double", 0.1, 0.1),
        "string": ("string", "ü", "ü"),
        "binary": ("bytes", "ÿ", "/w=="),
        "decimal": (logical("bytes", "decimal", precision=9, scale=2), 1.25, 1.25),
        "fraction": (logical("bytes", "decimal", precision=38, scale=38), 0.5, 0.5),
        "date": (logical("int", "date"), "0001-01-01", "0001-01-01"),
        "instant": (logical("long", "timestamp-micros"), "9999-05-20T16:00:00Z", "9999-05-20T16:00:00.000Z"),
        "local": (logical("long", "local-timestamp-millis"), "1500-05-20T16:00:00", "1500-05-20T16:00:00.000"),
        "time": (TIME, 3_600_500_000, 3_600_500_000),
        "struct": (inner, given, read),
        "list": ({"type": "array", "items": ["null", "Inner"]}, [given, None], [read, None]),
        "map": ({"type": "map", "values": {"type": "array", "items": "long"}}, {"K": [1]}, {"K": [1]}),
        "_change_type": ("long", 1, 1),
    }
    fields = {name: case[0] for name, case in cases.items()} | dict.fromkeys(RESERVED, "long")
    data = {name: case[1] for name, case in cases.items()} | dict.fromkeys(RESERVED, 7)
    expected = {name: case[2] for name, case in cases.items()} | {name + "_": 7 for name in RESERVED}
    odd = {"@file": "_file_", "größe": "größe", "1st": "_1st", "a.b c": "a_b_c", "": "_"}
    schema = json.dumps({"properties": {name: {"type": "integer"} for name in odd}})
    declared = "small decimal(9,2) /decimal, medium decimal(18,2) /decimal"
    server.create("types", {"tidemark.table.schema": "true", "tidemark.table.columns": declared})
    place = {"partition_id": 0, "timestamp": "2026-05-20T00:00:00Z", "headers": [{"name": "h", "value": "/w=="}]}
    server.call(f"{TOPICS}/types/records", place | {"value": avro(fields, data)})
    value = {"type": "JSONSCHEMA", "subject": "odd", "schema": schema, "data": dict.fromkeys(odd, 1)}
    server.call(f"{TOPICS}/types/records", place | {"value": value})
    server.update("types")
    first, second = rows(server, "types")
    assert typed(first) == expected | {"time__time": "01:00:00.5", "small": 1.25, "medium": 1.25}, first
    assert typed(second) == dict.fromkeys(odd.values(), 1), second
    fixed = (first["kafka_partition"], first["kafka_timestamp"], first["kafka_headers"], first.get("kafka_error"))
    assert fixed == (0, "2026-05-20T00:00:00.000Z", [{"key": "h", "value": "/w=="}], None), first
    print("tables: Spark reads each type, and each kind of name")


def typed(row: Row) -> Row:
    return {name: value for name, value in row.items() if not name.startswith("kafka_")}


def check_repair() -> None:
    """Release 0.5.0 writes two tables, and this one repairs them and adds a row."""
    inner = record("Inner", {"at": TIME})
    fields = {"a": TIME, "times": {"type": "array", "items": TIME}, "inner": inner, "_pos": "long"}

    def write(server: Server, number: int) -> None:
        data = {"a": number, "times": [number], "inner": {"at": number}, "_pos": number}
        key = avro({"at": TIME}, {"at": 5})
        server.call(f"{TOPICS}/old/records", {"partition_id": 0, "key": key, "value": avro(fields, data)})
        server.update("old")

    def row(number: int) -> Row:
        text = f"00:00:00.00000{number}"
        plain = {"a": number, "times": [number], "_pos_": number, "inner": {"at": number, "at__time": text}}
        return plain | {"a__time": text, "times__list_time": [text]}

    def repair(server: Server, topic: str) -> None:
        command = subprocess.Popen(["./tidemark", "tables", "repair", topic, "--url", server.url])
        wait_for(lambda: server.maintain() or command.poll() is not None, pause=0.5)
        assert command.wait(PATIENCE) == 0

    def assert_rows(server: Server, expected: list[Row]) -> None:
        scanned = sorted(server.iceberg("old").scan().to_arrow().to_pylist(), key=lambda each: each["kafka_offset"])
        for found in (rows(server, "old"), server.sql("old", "FROM old ORDER BY kafka_offset"), scanned):
            assert [typed(each) for each in found] == expected, found
        assert len(server.sql("old", "FROM latest.old")) == 1

    with Server("repaired", RELEASE) as server:
        for topic in ("old", "named"):
            server.create(topic, {"tidemark.table.schema": "true"})
        server.call(f"{TOPICS}/named/records", {"value": avro({"_deleted": "boolean"}, {"_deleted": True})})
        write(server, 1)
        write(server, 2)
        server.call(f"{TOPICS}/old/records:delete", {"partitions": [{"partition_id": 0, "before_offset": 2}]})
    with Server("repaired") as server:
        server.update("old")
        assert "does not support time" in answer(server, "old", "SELECT count(*) FROM {}")
        assert "reserved" in answer(server, "named", "SELECT * FROM {}")
        describe = ["./tidemark", "tables", "describe", "old", "--format", "table", "--url", server.url]
        assert "_pos (reserved name), a__time (type time), inner.at__time" in subprocess.check_output(describe, text=True)
        repair(server, "old")
        repair(server, "named")
        assert typed(rows(server, "named")[0]) == {"_deleted_": True}
        write(server, 3)
        assert_rows(server, [row(1), row(2), row(3)])
    print("tables: Spark refuses tables of 0.5.0, and reads all their values after a repair")


with spark:
    with Server("types") as current:
        check_types(current)
    check_repair()
