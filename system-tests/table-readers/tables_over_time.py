"""Compares what DuckDB and pyiceberg read with a consumer: after changed schemas, kills, compaction and an upgrade.

usage: tables_over_time.py DIRECTORY RELEASE LAST     RELEASE is the start script of 0.3.0, and LAST that of the last release
"""

import io
import json
import random
import re
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any, Self

import duckdb
import fastavro
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition
from pyiceberg.table import StaticTable

DIRECTORY, RELEASE = Path(sys.argv[1]), sys.argv[2]
PARTITIONS = 2
PATIENCE = 300
DAY_MS = 86_400_000
TOPICS = "/v3/clusters/local/topics"
Row = dict[str, Any]
chance = random.Random(1)


def wait_for(condition: Callable[[], object], pause: float = 0.1) -> None:
    end = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < end, "the condition is not met"
        time.sleep(pause)


class Server:
    """A local server that runs maintenance only on request."""

    def __init__(self, name: str, script: str = "./tidemark") -> None:
        self.data, self.script = DIRECTORY / name, script

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *error: object) -> None:
        self.kill()

    def start(self) -> None:
        log = self.data.with_suffix(".log")
        options = ["--port", "0", "--kafka-port", "0", "--maintenance-interval", "off", "--data", str(self.data)]
        with log.open("w") as out:
            self.process = subprocess.Popen([self.script, "local", *options], stdout=out, stderr=out)
        wait_for(lambda: "Tidemark is ready" in log.read_text() or self.process.poll() is not None)
        ready = re.search(r"^Tidemark is ready at (\S+) .*(127\.0\.0\.1:\d+)", log.read_text(), re.MULTILINE)
        assert ready, log.read_text()
        self.url, self.kafka = ready.groups()

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def call(self, path: str, body: object = None) -> Any:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.url + path, data, {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=PATIENCE) as answer:
            return json.loads(answer.read() or "null")

    def create(self, topic: str, configs: Row) -> None:
        self.call(TOPICS, {"topic_name": topic, "partitions_count": PARTITIONS})
        self.configure(topic, {"retention.ms": -1, "tidemark.table.enable": "true"} | configs)

    def configure(self, topic: str, configs: Row) -> None:
        changes = [{"name": name, "value": str(value)} for name, value in configs.items()]
        self.call(f"{TOPICS}/{topic}/configs:alter", {"data": changes})

    def maintain(self, **event: object) -> None:
        self.call("/2015-03-31/functions/maintenance/invocations", event)

    def update(self, topic: str) -> None:
        def has_caught_up() -> bool:
            self.maintain()
            table = self.call(f"{TOPICS}/{topic}/table")
            assert not table["last_error"] and not table["missed_offsets"], table
            return bool(table["lag"] == 0)

        wait_for(has_caught_up)

    def kill_at(self, topic: str, pattern: str, number: int) -> bool:
        """Kills a run when it has begun that many such files. Returns whether the kill came before its end."""
        folder = self.data / "tables" / topic
        before = set(folder.glob(pattern))
        with ThreadPoolExecutor() as pool:
            run = pool.submit(self.maintain)
            wait_for(lambda: len(set(folder.glob(pattern)) - before) >= number or run.done(), pause=0.001)
            self.kill()
        self.start()
        return run.exception() is not None

    def write(self, topic: str, records: list[Row], *, one_by_one: bool = False) -> None:
        producer = Producer({"bootstrap.servers": self.kafka})
        for record in records:
            producer.produce(topic, **record)
            if one_by_one:
                producer.flush(PATIENCE)
        assert producer.flush(PATIENCE) == 0

    def consume(self, topic: str) -> list[Any]:
        settings = {"group.id": "tables", "enable.partition.eof": True, "enable.auto.commit": False}
        consumer = Consumer({"bootstrap.servers": self.kafka} | settings)
        consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in range(PARTITIONS)])
        records, ended = [], 0
        while ended < PARTITIONS:
            record = consumer.poll(PATIENCE)
            if record.error():
                assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
                ended += 1
            else:
                records.append(record)
        consumer.close()
        return sorted(records, key=lambda record: (record.partition(), record.offset()))

    def sql(self, topic: str, query: str) -> list[Row]:
        database = duckdb.connect(config={"autoinstall_known_extensions": False})
        result = database.execute((self.data / "tables" / topic / "view.sql").read_text()).execute(query)
        return [dict(zip([column[0] for column in result.description], row, strict=True)) for row in result.fetchall()]

    def iceberg(self, topic: str) -> Any:
        return StaticTable.from_metadata(str(self.data / "tables" / topic))

    def assert_rows(self, topic: str, records: list[Any], typed: Callable[[Any], Row] = lambda record: {}) -> None:
        """Checks that both readers have exactly these records, each with its typed columns."""
        assert records
        scanned = self.iceberg(topic).scan().to_arrow().to_pylist(maps_as_pydicts="strict")
        for rows, plain in ((self.sql(topic, f"FROM {topic}"), without_nulls), (scanned, without_empties)):
            rows.sort(key=lambda row: (row["kafka_partition"], row["kafka_offset"]))
            for row, record in zip(rows, records, strict=True):
                value = row["kafka_value_bytes"] if row["kafka_value"] is None else row["kafka_value"].encode()
                fixed = (row["kafka_partition"], row["kafka_offset"], row["kafka_key"], value, row["kafka_error"])
                assert fixed == (record.partition(), record.offset(), record.key(), record.value(), None), row
                columns = {name: field for name, field in row.items() if not name.startswith("kafka_")}
                assert plain(columns) == plain(typed(record)), (plain.__name__, columns, typed(record))


def without_nulls(value: Any) -> Any:
    """A field that a record's own schema lacks is NULL in the table."""
    if isinstance(value, dict):
        return {name: without_nulls(field) for name, field in value.items() if field is not None}
    return [without_nulls(element) for element in value] if isinstance(value, list) else value


def without_empties(value: Any) -> Any:
    """pyiceberg 0.11 reads a list or map of structs that is NULL as an empty one."""
    if isinstance(value, dict):
        return without_nulls({name: without_empties(field) for name, field in value.items()}) or None
    return ([without_empties(element) for element in value] or None) if isinstance(value, list) else value


def avro_schema(version: int) -> Row:
    def record(name: str, fields: list[tuple[str, Any]]) -> Row:
        optional = [{"name": field, "type": ["null", kind], "default": None} for field, kind in fields]
        return {"type": "record", "name": name, "fields": optional}

    price = {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}
    item = [("sku", "string"), ("price", price), ("tags", {"type": "array", "items": "bytes"})]
    order = [
        ("id", "long" if version else "int"),
        ("best", record("Item", item[version::-1])),
        ("items", {"type": "array", "items": ["null", "Item"]}),
        ("by_shop", {"type": "map", "values": "Item"}),
        ("at", {"type": "long", "logicalType": "timestamp-micros"}),
        ("day", {"type": "int", "logicalType": "date"}),
    ]
    return record("Order", order[: 4 + version])


class AvroOrders:
    """Encodes and decodes three versions of a schema with fastavro."""

    def __init__(self, server: Server) -> None:
        self.schemas = {}
        for schema in map(avro_schema, range(3)):
            answer = server.call("/subjects/orders-value/versions", {"schema": json.dumps(schema)})
            self.schemas[b"\0" + answer["id"].to_bytes(4)] = fastavro.parse_schema(schema)

    def records(self, version: int) -> list[Row]:
        """Their ages are out of order, and lie in the middle between multiples of ten days."""
        now = int(time.time() * 1000)
        times = [now - chance.choice([5, 15, 25, 35]) * DAY_MS for _ in range(300)]
        return [{"value": self.encode(version), "timestamp": ms, "key": chance.randbytes(2)} for ms in times]

    def encode(self, version: int) -> bytes:
        number = chance.randrange(1_000_000)
        item = {"sku": f"ü{number}", "price": Decimal(number) / 100, "tags": chance.choice([None, [], [b"\xff"]])}
        order = {
            "id": number,
            "best": chance.choice([None, {}, item]),
            "items": chance.choice([[], [item, None, {}]]),
            "by_shop": chance.choice([None, {}, {"A": item, "b": {}}]),
            "at": datetime(2026, 5, 20, microsecond=number, tzinfo=UTC),
            "day": date(2026, 5, 20),
        }
        tag, out = list(self.schemas)[version], io.BytesIO()
        fastavro.schemaless_writer(out, self.schemas[tag], order)
        return bytes(tag + out.getvalue())

    def decode(self, record: Any) -> Row:
        return dict(fastavro.schemaless_reader(io.BytesIO(record.value()[5:]), self.schemas[record.value()[:5]]))


def check_kills(server: Server) -> None:
    topic, moments = "orders", ["data/*.parquet", "metadata/snap-*", "metadata/*.json"]
    server.create(topic, {"tidemark.table.schema": "true"})
    orders = AvroOrders(server)
    kills = 0

    def last_change_of_a_run() -> str:
        server.update(topic)
        summaries = [snapshot.summary for snapshot in server.iceberg(topic).snapshots()]
        changes = [each for each in summaries if each["added-data-files"] or each["deleted-data-files"]]
        return str(changes[-1].operation.value)

    def kill_and_compare(moment: str, number: int, operation: str, oldest_ms: float = 0) -> None:
        nonlocal kills
        kills += server.kill_at(topic, moment, number)
        # On a busy machine, the time of a run can end before its merge, or between the files of an expiry.
        expired = f"FROM {topic} WHERE epoch_ms(kafka_timestamp) <= {oldest_ms} LIMIT 1"
        wait_for(lambda: last_change_of_a_run() == operation and not server.sql(topic, expired))
        server.assert_rows(topic, [each for each in server.consume(topic) if each.timestamp()[1] > oldest_ms], orders.decode)

    for version, moment in enumerate(moments):
        server.write(topic, orders.records(version))
        kill_and_compare(moment, 1, "append")
    for moment in moments[:2]:
        while sum(task.file.record_count == 300 for task in server.iceberg(topic).scan().plan_files()) < 9:
            server.write(topic, orders.records(chance.randrange(3)))
            server.update(topic)
        server.write(topic, orders.records(0))
        kill_and_compare(moment, 2, "replace")
    for days, moment in zip([30, 20, 10], moments, strict=True):
        server.configure(topic, {"tidemark.table.retention.ms": days * DAY_MS})
        kill_and_compare(moment, 1, "overwrite", time.time() * 1000 - days * DAY_MS)
    assert kills
    print(f"tables: three Avro schemas are exact after {kills} kills during copying, merging and expiry")


def check_other_formats(server: Server) -> None:
    def protobuf(names: list[str]) -> str:
        fields = " ".join(f"int64 {name} = {number};" for number, name in enumerate(names, 1))
        outer = f"{fields} N one = 7; repeated N many = 8; map<string, N> named = 9;"
        return f'syntax = "proto3"; message M {{ {outer} }} message N {{ {fields} }}'

    def json_schema(names: list[str]) -> str:
        fields: Row = {name: {"type": "integer"} for name in names}
        inner = {"type": "object", "properties": fields, "additionalProperties": False}
        many, named = {"type": "array", "items": inner}, {"type": "object", "additionalProperties": inner}
        return json.dumps(inner | {"properties": fields | {"one": inner, "many": many, "named": named}})

    versions = [{"a": 0}, {"a": 1, "b": 2**62}, {"a": -1, "b": 0, "c": 3}]
    values = [fields | {"one": fields, "many": [fields], "named": {"K": fields}} for fields in versions]
    for topic, schema in (("protobuf", protobuf), ("jsonschema", json_schema)):
        server.create(topic, {"tidemark.table.schema": "true"})
        for fields, data in zip(versions, values, strict=True):
            value = {"type": topic.upper(), "schema": schema(list(fields)), "data": data}
            server.call(f"{TOPICS}/{topic}/records", {"partition_id": 0, "value": value})
        server.update(topic)
        server.assert_rows(topic, server.consume(topic), lambda record: values[record.offset()])
        print(f"tables: three schemas of the type {topic.upper()} are exact")


def check_changed_types(server: Server) -> None:
    """Each version is in a file of its own, so the readers must join structs that have different fields."""
    topic, micros = "changes", {"type": "long", "connect.name": "io.debezium.time.MicroTime"}
    server.create(topic, {"tidemark.table.schema": "true"})
    versions: list[tuple[Row, Any, Row]] = [
        ({"name": "a", "type": "int"}, 1, {"a": 1}),
        ({"name": "a", "type": micros}, 2, {"a": 2, "a__time": "00:00:00.000002"}),
        ({"name": "b", "aliases": ["a"], "type": "double"}, 2.5, {"a__double": 2.5}),
        ({"name": "b", "type": ["string", "double"]}, {"string": "x"}, {"a__string": "x"}),
    ]
    for field, data, _ in versions:
        inner = {"type": "record", "name": "Inner", "fields": [field]}
        schema = {"type": "record", "name": "Outer", "fields": [field, {"name": "inner", "type": inner}]}
        fields = {field["name"]: data}
        value = {"type": "AVRO", "schema": json.dumps(schema), "data": fields | {"inner": fields}}
        server.call(f"{TOPICS}/{topic}/records", {"partition_id": 0, "value": value})
    server.update(topic)
    rows = [cells | {"inner": cells} for _, _, cells in versions]
    server.assert_rows(topic, server.consume(topic), lambda record: rows[record.offset()])
    print("tables: a field keeps its values over three changes of its type and one of its name")


def check_change_data(server: Server) -> None:
    topic = "people"
    server.create(topic, {"tidemark.table.schema": "true", "cleanup.policy": "compact"})
    for number, line in enumerate(Path("docs/sample/changes.jsonl").read_text().splitlines()):
        # The bytes of a key change with its schema, and so can its partition.
        place = {"partition_id": number // 3, "timestamp": f"2026-05-20T00:00:0{number}Z"}
        server.call(f"{TOPICS}/{topic}/records", json.loads(line) | place)
    server.update(topic)
    for_athena = re.findall(r"```sql\n(.*?)```", Path("docs/reference/tables.md").read_text(), re.DOTALL)[1]
    for query in (f"SELECT after.* FROM latest.{topic}", for_athena):
        assert sorted((row["id"], row["city"]) for row in server.sql(topic, query)) == [(1, "Turin"), (3, "Riga")]
    print("tables: both queries give the current rows of change data after the key has changed its type")


def check_compacted(server: Server) -> None:
    topic = "customers"
    server.create(topic, {"cleanup.policy": "compact", "segment.ms": 1, "min.cleanable.dirty.ratio": 0})
    seen = {}
    for _ in range(3):
        values = [chance.choice([None, b"", b"\xff", b"%d" % i]) for i in range(200)]
        records = [{"key": b"%d" % chance.randrange(60), "value": v, "timestamp": chance.randint(1, 999)} for v in values]
        server.write(topic, records, one_by_one=True)  # many batches make segments, which compaction needs
        server.maintain(topics=[topic])  # leaves out the table, so compaction must wait
        assert server.call(f"{TOPICS}/{topic}/table")["held_partitions"] == PARTITIONS
        seen |= {(record.partition(), record.offset()): record for record in server.consume(topic)}
        server.update(topic)
        server.maintain(topics=[topic])
    left = server.consume(topic)
    assert len(seen) == 600 and len(left) < 300, (len(seen), len(left))
    server.assert_rows(topic, [seen[place] for place in sorted(seen)])
    state = without_nulls({record.key(): record.value() for record in left})
    for_athena = re.findall(r"```sql\n(.*?)```", Path("docs/reference/tables.md").read_text(), re.DOTALL)[0]
    for source in (f"latest.{topic}", f"({for_athena})"):
        rows = server.sql(topic, f"SELECT kafka_key, coalesce(kafka_value_bytes, encode(kafka_value)) FROM {source}")
        assert sorted(tuple(row.values()) for row in rows) == sorted(state.items())
    print(f"tables: a compacted topic has all 600 rows, and its second view the {len(state)} keys of a consumer")


def check_release(last: str) -> None:
    """The releases take turns. Before the last turn, the table goes back to a snapshot of the first one."""
    topic = "visits"
    for turn, (script, commits) in enumerate([(RELEASE, 11), ("./tidemark", 1), (last, 1), ("./tidemark", 1)]):
        with Server("upgraded", script) as server:
            if turn == 0:
                server.create(topic, {"tidemark.table.columns": "id long"})
            if turn == 3:
                file = Path(server.iceberg(topic).metadata_location)
                metadata = json.loads(file.read_text())
                del metadata["snapshot-log"][3:]
                target = metadata["snapshot-log"][-1]["snapshot-id"]
                metadata["current-snapshot-id"] = metadata["refs"]["main"]["snapshot-id"] = target
                file.write_text(json.dumps(metadata))
                assert len(server.iceberg(topic).scan().to_arrow()) == 15
                (server.data / "tables" / topic / "current").unlink()
            for _ in range(commits):
                server.write(topic, [{"value": json.dumps({"id": i}), "partition": i % PARTITIONS} for i in range(5)])
                server.update(topic)
            server.assert_rows(topic, server.consume(topic), lambda record: json.loads(record.value()))
    print("tables: a table of 0.3.0 is exact after an upgrade, the way back to the last release, a rollback and a lost entry")


if __name__ == "__main__":
    with Server("current") as current:
        check_other_formats(current)
        check_changed_types(current)
        check_change_data(current)
        check_compacted(current)
        check_kills(current)
    check_release(sys.argv[3])
