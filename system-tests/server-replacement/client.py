"""The writer and the copier of replace_servers.py with librdkafka. Any error ends the process.

usage: client.py SETTINGS_JSON write|copy NAME
"""

import functools
import itertools
import json
import select
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

MAX_UNANSWERED = 2


def should_go_on():
    return not select.select([sys.stdin], [], [], 0)[0]


def write(settings, name):
    pause = 0.3

    def answered(sent, error, message):
        nonlocal pause
        if error:
            raise KafkaException(error)
        now = time.time()
        print(message.value().decode(), int(sent * 1000), int(now * 1000), flush=True)
        pause = min(max(0.3, now - sent), 3)

    producer = Producer({**settings, "enable.idempotence": True})
    partitions = len(producer.list_topics("input").topics["input"].partitions)
    for number in itertools.takewhile(lambda _: should_go_on(), itertools.count()):
        sent = time.time()
        producer.produce(
            "input", f"{name}/{number}", partition=number % partitions, on_delivery=functools.partial(answered, sent)
        )
        while time.time() < sent + pause or len(producer) >= MAX_UNANSWERED:
            producer.poll(0.02)
    producer.flush()


def copy(settings, name):
    reading = {"enable.auto.commit": False, "auto.offset.reset": "earliest", "fetch.wait.max.ms": 3000}
    consumer = Consumer({**settings, **reading, "group.id": name})
    producer = Producer({**settings, "transactional.id": name, "transaction.timeout.ms": 300_000})
    producer.init_transactions()
    consumer.subscribe(["input"])
    while should_go_on():
        records = consumer.consume(1000, 2)
        if not records:
            continue
        producer.begin_transaction()
        following = {}
        for record in records:
            if record.error():
                raise KafkaException(record.error())
            producer.produce(name, record.value())
            following[record.partition()] = record.offset() + 1
        offsets = [TopicPartition("input", partition, offset) for partition, offset in following.items()]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
        producer.commit_transaction()
    consumer.close()


{"write": write, "copy": copy}[sys.argv[2]](json.loads(sys.argv[1]), sys.argv[3])
