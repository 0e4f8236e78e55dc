"""Checks that pyiceberg and DuckDB read the same rows from a table as a read_committed consumer reads from its topic.

usage: tables.py local HTTP_URL KAFKA_ADDRESS
       tables.py glue HTTP_URL KAFKA_ADDRESS COMMAND...     COMMAND updates the tables; its variables name the emulator
"""

import json
import os
import random
import shlex
import subprocess
import sys
import time
import urllib.request
from datetime import UTC, datetime, timedelta
from decimal import Decimal

import duckdb
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic
from pyiceberg.catalog import Catalog, load_catalog
from pyiceberg.table import StaticTable

MODE, URL, KAFKA, *COMMAND = sys.argv[1:]
PARTITIONS = 3
PATIENCE = 180
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
START_MS = 1_779_264_000_000
COLUMNS = "id long, price decimal(9,2)"
admin = AdminClient({"bootstrap.servers": KAFKA})
chance = random.Random(1)


def create(topic):
    configs = {"retention.ms": "-1", "tidemark.table.enable": "true", "tidemark.table.columns": COLUMNS}
    admin.create_topics([NewTopic(topic, PARTITIONS, config=configs)])[topic].result(PATIENCE)


def declare(topic, columns):
    entry = ConfigEntry("tidemark.table.columns", columns, incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource("topic", topic, incremental_configs=[entry])
    admin.incremental_alter_configs([resource])[resource].result(PATIENCE)


def write(producer, topic, first, count):
    """Writes JSON, tombstones, binary and empty values, and values that do not fit, with times out of order."""
    for i in range(first, first + count):
        order = {"id": i, "price": f"{i}.25", "to": {"city": f"Zürich {i}"}}
        odd = [None, b"\xff\x00" + chance.randbytes(9), b"", b"no JSON", json.dumps(order | {"id": 1.5})]
        producer.produce(
            topic,
            odd[i % 11] if i % 11 < len(odd) else json.dumps(order),
            key=chance.choice([None, b"", b"\x80key", b"k"]),
            headers=chance.choice([[], [("a", b"1"), ("a", b"\xfe"), ("b", None)]]),
            partition=i % PARTITIONS,
            timestamp=START_MS + i * 1000 + chance.randrange(20_000),
        )
    assert producer.flush(PATIENCE) == 0


def transact(producer, topic, first, commits):
    producer.begin_transaction()
    write(producer, topic, first, 60)
    (producer.commit_transaction if commits else producer.abort_transaction)(PATIENCE)


def updated(topic):
    """Returns the description of the table, once it has all committed records."""
    if COMMAND:
        subprocess.run(COMMAND, check=True)
    end = time.monotonic() + PATIENCE
    while True:
        with urllib.request.urlopen(f"{URL}/v3/clusters/local/topics/{topic}/table") as answer:
            table = json.load(answer)
        if table["lag"] == 0 and table["metadata_location"]:
            return table
        assert time.monotonic() < end and not COMMAND, table
        time.sleep(0.2)


def new_consumer():
    settings = {"group.id": "tables", "isolation.level": "read_committed", "enable.partition.eof": True}
    return Consumer({"bootstrap.servers": KAFKA, "enable.auto.commit": False} | settings)


def consumed(topic):
    consumer = new_consumer()
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in range(PARTITIONS)])
    records, ended = [], set()
    while len(ended) < PARTITIONS:
        record = consumer.poll(PATIENCE)
        if record.error():
            assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
            ended.add(record.partition())
        else:
            records.append(record)
    consumer.close()
    return records


def expected_row(record, has_city):
    try:
        order = json.loads(record.value())
    except (TypeError, ValueError):
        order = {}
    place = (record.partition(), record.offset(), EPOCH + timedelta(milliseconds=record.timestamp()[1]))
    content = (record.key(), record.value(), record.headers() or [])
    number = order["id"] if isinstance(order.get("id"), int) else None
    price = Decimal(order["price"]) if order else None
    return (*place, *content, number, price, order["to"]["city"] if order and has_city(price) else None)


def actual_row(row):
    assert row["kafka_value"] is None or row["kafka_value_bytes"] is None, row
    value = row["kafka_value_bytes"] if row["kafka_value"] is None else row["kafka_value"].encode()
    headers = [(header["key"], header["value"]) for header in row["kafka_headers"]]
    place = (row["kafka_partition"], row["kafka_offset"], row["kafka_timestamp"])
    return (*place, row["kafka_key"], value, headers, row["id"], row["price"], row["city"])


def open_duckdb(table):
    program, option, view = shlex.split(table["duckdb_command"])
    assert (program, option) == ("duckdb", "-init")
    with open(view, encoding="utf-8") as sql:
        return duckdb.connect(config={"autoinstall_known_extensions": False}).execute(sql.read())


def glue() -> Catalog:
    endpoint = os.environ["TIDEMARK_ENDPOINT"]
    # Without a region, pyiceberg would ask the real S3 for the region of the bucket.
    place = {"glue.endpoint": endpoint, "s3.endpoint": endpoint, "s3.region": os.environ["AWS_REGION"]}
    # Arrow, the default, takes the emulator's answer to an upload for an error.
    place["py-io-impl"] = "pyiceberg.io.fsspec.FsspecFileIO"
    return load_catalog("glue", type="glue", **place)


def readers(table):
    """Returns the rows of the table by reader."""
    files = glue().properties if MODE == "glue" else {}
    rest = load_catalog("rest", **{**files, "type": "rest", "uri": URL + "/iceberg"})
    assert ("tidemark", table["table_name"]) in rest.list_tables("tidemark")
    attached = {"pyiceberg with the server's catalog": rest.load_table(("tidemark", table["table_name"])).scan().to_arrow().to_pylist()}
    if MODE == "glue":
        loaded = glue().load_table((os.environ["TIDEMARK_GLUE_DATABASE"], table["table_name"]))
        return {"pyiceberg with Glue": loaded.scan().to_arrow().to_pylist(), **attached}
    location = table["metadata_location"]
    result = open_duckdb(table).execute(f"FROM {table['table_name']}")
    names = [column[0] for column in result.description]
    return {
        "pyiceberg": StaticTable.from_metadata(location).scan().to_arrow().to_pylist(),
        "pyiceberg with the folder": StaticTable.from_metadata(location.split("/metadata/")[0]).scan().to_arrow().to_pylist(),
        "DuckDB": [dict(zip(names, row, strict=True)) for row in result.fetchall()],
        **attached,
    }


def roll_back_and_change_database(name: str) -> None:
    """The next run must find the table without an entry, and copy the removed rows again."""
    table = glue().load_table((os.environ["TIDEMARK_GLUE_DATABASE"], name))
    table.manage_snapshots().rollback_to_snapshot(table.history()[0].snapshot_id).commit()
    assert len(table.scan().to_arrow()) == 360
    os.environ["TIDEMARK_GLUE_DATABASE"] += "_new"
    glue().create_namespace(os.environ["TIDEMARK_GLUE_DATABASE"])


def check_rows():
    topic = "Mixed-records"
    create(topic)
    plain = Producer({"bootstrap.servers": KAFKA, "compression.type": "zstd"})
    transactional = Producer({"bootstrap.servers": KAFKA, "transactional.id": "tables"})
    transactional.init_transactions(PATIENCE)
    write(plain, topic, 0, 300)
    transact(transactional, topic, 300, commits=False)
    transact(transactional, topic, 400, commits=True)
    updated(topic)
    declare(topic, COLUMNS + ", city string /to/city")
    # A run that has read the old declaration must end before the next records come. Only a later run adds the column.
    end = time.monotonic() + PATIENCE
    while "city" not in next(iter(readers(updated(topic)).values()))[0]:
        assert time.monotonic() < end, "the column is not added"
        time.sleep(0.2)
    transact(transactional, topic, 1000, commits=True)
    write(plain, topic, 1100, 300)
    transact(transactional, topic, 1400, commits=False)
    if MODE == "glue":
        roll_back_and_change_database(updated(topic)["table_name"])

    table = updated(topic)
    expected = sorted(expected_row(record, lambda price: price > 1000) for record in consumed(topic))
    assert len(expected) == 720, len(expected)
    for reader, rows in readers(table).items():
        for wanted, row in zip(expected, sorted(map(actual_row, rows)), strict=True):
            assert wanted == row, (reader, wanted, row)
        print(f"tables: {reader} reads the same {len(rows)} rows as a consumer")


def check_time_lookup():
    topic = "times"
    create(topic)
    producer = Producer({"bootstrap.servers": KAFKA})
    for first in range(0, 1200, 100):
        write(producer, topic, first, 100)
    sql = open_duckdb(updated(topic))
    consumer = new_consumer()
    times = [START_MS + chance.randrange(-10_000, 1_250_000) for _ in range(50)]
    times += [record.timestamp()[1] + step for record in chance.sample(consumed(topic), 25) for step in (0, 1)]
    for ms in times:
        asked = [TopicPartition(topic, partition, ms) for partition in range(PARTITIONS)]
        found = {each.partition: each.offset for each in consumer.offsets_for_times(asked, PATIENCE) if each.offset >= 0}
        query = "SELECT kafka_partition, min(kafka_offset) FROM times WHERE kafka_timestamp >= ? GROUP BY 1"
        assert dict(sql.execute(query, [EPOCH + timedelta(milliseconds=ms)]).fetchall()) == found, ms
    consumer.close()
    print(f"tables: SQL finds the same offsets as ListOffsets for {len(times)} times")


check_rows()
if MODE == "local":
    check_time_lookup()
