"""Reads a partition whose middle and end are erased, with kafka-python, librdkafka and kafkajs.

usage: gaps.py URL HOST:PORT
"""

import json
import subprocess
import sys
import time
from pathlib import Path
from urllib.request import Request, urlopen

import confluent_kafka
from kafka import KafkaConsumer, KafkaProducer
from kafka.admin import KafkaAdminClient, NewTopic

TOPIC = "gaps"
WAIT_SECONDS = 300
url, address = sys.argv[1:]
topic_url = f"{url}/v3/clusters/local/topics/{TOPIC}"
server = {"bootstrap_servers": address, "api_version_auto_timeout_ms": 1000 * WAIT_SECONDS}


def write(partition: int, *keys: bytes) -> None:
    producer = KafkaProducer(**server)
    for key in keys:
        producer.send(TOPIC, b"v", key=key, partition=partition).get(WAIT_SECONDS)
    producer.close()


def erase_key_b() -> None:
    """Leaves the offsets 0 and 2 of partition 0, which ends at 4."""
    order = json.dumps({"partition_id": 0, "key": {"type": "STRING", "data": "b"}}).encode()
    urlopen(Request(f"{topic_url}/keys:erase", order, {"Content-Type": "application/json"})).close()
    end = time.monotonic() + WAIT_SECONDS
    while "erasures" in json.load(urlopen(f"{topic_url}/partitions/0")):
        assert time.monotonic() < end
        time.sleep(0.5)


def librdkafka_reaches_the_end() -> None:
    consumer = confluent_kafka.Consumer({"bootstrap.servers": address, "group.id": TOPIC, "enable.partition.eof": True})
    consumer.assign([confluent_kafka.TopicPartition(TOPIC, 0, 0)])
    events = [consumer.poll(WAIT_SECONDS) for _ in range(3)]
    assert [(each.offset(), bool(each.error())) for each in events] == [(0, False), (2, False), (4, True)]
    consumer.close()


def kafka_python_waits_in_the_gap() -> None:
    consumer = KafkaConsumer(TOPIC, **server, auto_offset_reset="earliest", consumer_timeout_ms=1000 * WAIT_SECONDS)
    assert [next(consumer).key for _ in range(2)] == [b"a", b"c"]
    assert not consumer.poll(timeout_ms=2000)
    for partition, key in ((1, b"beside"), (0, b"behind")):
        write(partition, key)
        assert next(consumer).key == key
    consumer.close()


KafkaAdminClient(**server).create_topics([NewTopic(TOPIC, 2, 1, topic_configs={"delete.retention.ms": "0"})])
write(0, b"a", b"b", b"c")
erase_key_b()
librdkafka_reaches_the_end()
subprocess.run(["node", Path(__file__).with_suffix(".js"), address, TOPIC], check=True)
kafka_python_waits_in_the_gap()
print("each client passes erased offsets")
