"""Uses kafka-python, a client without native code: topics, every codec and kind of acks, lookup by time, reading, and
consumer groups. Version 2.0 has no idempotent producer and no transactions.

usage: kafka-python.py HOST:PORT
"""

import sys
import threading
import time
from itertools import islice

from kafka import KafkaConsumer, KafkaProducer, TopicPartition, __version__
from kafka.admin import KafkaAdminClient, NewPartitions, NewTopic

TOPIC = "kafka-python"
WAIT_SECONDS = 300
CODECS = (None, "gzip", "snappy", "lz4", "zstd")
server = {"bootstrap_servers": sys.argv[1], "api_version_auto_timeout_ms": 1000 * WAIT_SECONDS}

admin = KafkaAdminClient(**server)
admin.create_topics([NewTopic(TOPIC, 2, 1, topic_configs={"retention.ms": "-1"})])
admin.create_partitions({TOPIC: NewPartitions(3)})

partition = TopicPartition(TOPIC, 0)
consumer = KafkaConsumer(**server, consumer_timeout_ms=1000 * WAIT_SECONDS)
consumer.assign([partition])
consumer.seek_to_beginning(partition)
for codec in CODECS:
    for acks in (0, 1, "all"):
        expected = [f"{codec} {acks} {i} ".encode() * 50 for i in range(50)]
        producer = KafkaProducer(**server, acks=acks, compression_type=codec)
        for time_ms, value in enumerate(expected, start=1000):
            producer.send(TOPIC, value, partition=0, timestamp_ms=time_ms)
        producer.close()
        assert [record.value for record in islice(consumer, len(expected))] == expected, (codec, acks)
assert consumer.offsets_for_times({partition: 1020})[partition].offset == 20
assert consumer.partitions_for_topic(TOPIC) == {0, 1, 2}


class Member(threading.Thread):
    """A member of a group. It needs a thread, because it blocks while the group distributes its partitions."""

    def __init__(self):
        super().__init__(daemon=True)
        self.consumer = KafkaConsumer(TOPIC, **server, group_id=TOPIC, auto_offset_reset="earliest")
        self.assigned = 0
        self.is_stopped = False
        self.start()

    def run(self):
        while not self.is_stopped:
            self.consumer.poll(timeout_ms=100)
            self.assigned = len(self.consumer.assignment())
        self.consumer.close()

    def stop(self):
        self.is_stopped = True
        self.join()


def wait_until(condition):
    end = time.monotonic() + WAIT_SECONDS
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.1)


# A group of three: one member comes later, and one goes.
members = [Member(), Member()]
wait_until(lambda: sorted(each.assigned for each in members) == [1, 2])
members.append(Member())
wait_until(lambda: [each.assigned for each in members] == [1, 1, 1])
members.pop(0).stop()
wait_until(lambda: sorted(each.assigned for each in members) == [1, 2])
producer = KafkaProducer(**server)
for _ in range(20):
    producer.send(TOPIC, b"new", partition=2)
producer.close()
reader = KafkaConsumer(**server, group_id=TOPIC)
wait_until(lambda: reader.committed(TopicPartition(TOPIC, 2)) == 20)
wait_until(lambda: reader.committed(partition) == len(expected) * 3 * len(CODECS))
for each in members:
    each.stop()
reader.close()
print(f"kafka-python {__version__}")
