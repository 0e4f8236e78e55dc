"""Uses confluent-kafka, the Python client on librdkafka: topics, every codec and kind of acks, lookup by time, reading,
transactions, and consumer groups.

usage: confluent.py HOST:PORT
"""

import sys
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition, libversion, version
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic

TOPIC = "confluent"
TRANSACTIONS = 20
WAIT_SECONDS = 300
CODECS = ("none", "gzip", "snappy", "lz4", "zstd")
server = {"bootstrap.servers": sys.argv[1]}


def send(partition, values, **config):
    failures = []
    producer = Producer(server | config)
    for time_ms, value in enumerate(values, start=1000):
        producer.produce(
            TOPIC, value, partition=partition, timestamp=time_ms, on_delivery=lambda error, _: error and failures.append(error)
        )
    assert producer.flush(WAIT_SECONDS) == 0 and not failures, failures


admin = AdminClient(server)
admin.create_topics([NewTopic(TOPIC, 2, 3, config={"retention.ms": "-1"})])[TOPIC].result()
admin.create_partitions([NewPartitions(TOPIC, 4)])[TOPIC].result()
assert len(admin.list_topics(TOPIC).topics[TOPIC].partitions) == 4

for codec in CODECS:
    for acks in (0, 1, -1):
        send(0, [b"value" * 50], **{"compression.type": codec, "acks": acks})
expected = [b"%d" % i for i in range(100)]
send(1, expected, **{"enable.idempotence": True})

consumer = Consumer(server | {"group.id": "unused", "enable.auto.commit": False})
assert consumer.offsets_for_times([TopicPartition(TOPIC, 1, 1050)], timeout=WAIT_SECONDS)[0].offset == 50
consumer.close()


def read(partition, count):
    """Reads committed records from the beginning."""
    consumer = Consumer(server | {"group.id": "unused", "enable.auto.commit": False, "isolation.level": "read_committed"})
    consumer.assign([TopicPartition(TOPIC, partition, OFFSET_BEGINNING)])
    values = []
    end = time.monotonic() + WAIT_SECONDS
    while len(values) < count and time.monotonic() < end:
        message = consumer.poll(1)
        if message and not message.error():
            values.append(message.value())
    consumer.close()
    return values


assert read(0, 3 * len(CODECS)) == [b"value" * 50] * 3 * len(CODECS)
assert read(1, len(expected)) == expected

# Partition 3 gets records in every second transaction only. Every third transaction is aborted.
committed = {2: [], 3: []}
producer = Producer(server | {"transactional.id": "confluent", "transaction.timeout.ms": 1000 * WAIT_SECONDS})
producer.init_transactions(WAIT_SECONDS)
for i in range(TRANSACTIONS):
    producer.begin_transaction()
    partitions = (2, 3) if i % 2 else (2,)
    for partition in partitions:
        for part in range(3):
            producer.produce(TOPIC, b"%d.%d" % (i, part), partition=partition)
            producer.flush(WAIT_SECONDS)
    if i % 3 == 2:
        producer.abort_transaction(WAIT_SECONDS)
        continue
    producer.commit_transaction(WAIT_SECONDS)
    for partition in partitions:
        committed[partition] += [b"%d.%d" % (i, part) for part in range(3)]
for partition, values in committed.items():
    found = read(partition, len(values))
    assert found == values, (partition, found)


def member():
    consumer = Consumer(server | {"group.id": TOPIC, "auto.offset.reset": "earliest", "isolation.level": "read_committed"})
    consumer.subscribe([TOPIC])
    return consumer


def poll_until(members, condition):
    end = time.monotonic() + WAIT_SECONDS
    while not condition():
        assert time.monotonic() < end
        for each in members:
            each.consume(100, 0.05)


# A group of three: one member comes later, and one goes.
members = [member(), member()]
poll_until(members, lambda: all(each.assignment() for each in members))
members.append(member())
poll_until(members, lambda: all(each.assignment() for each in members))
members.pop(0).close()
poll_until(members, lambda: sum(len(each.assignment()) for each in members) == 4)
partitions = [TopicPartition(TOPIC, i) for i in range(4)]
for each in partitions:
    send(each.partition, [b"new"] * 20)
reader = Consumer(server | {"group.id": TOPIC})
ends = [reader.get_watermark_offsets(each, timeout=WAIT_SECONDS)[1] for each in partitions]
poll_until(members, lambda: [each.offset for each in reader.committed(partitions, WAIT_SECONDS)] == ends)
for each in members:
    each.close()

# The offsets of a transaction count only after its commit.
for i, end in enumerate(["commit", "abort", "commit"]):
    producer.begin_transaction()
    producer.send_offsets_to_transaction([TopicPartition(TOPIC, 1, 10 + i)], reader.consumer_group_metadata(), WAIT_SECONDS)
    producer.commit_transaction(WAIT_SECONDS) if end == "commit" else producer.abort_transaction(WAIT_SECONDS)
    assert reader.committed(partitions, WAIT_SECONDS)[1].offset == (10 if i < 2 else 12)
reader.close()
print(f"confluent-kafka {version()[0]} with librdkafka {libversion()[0]}")
