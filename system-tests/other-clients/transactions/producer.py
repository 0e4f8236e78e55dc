"""Runs the commands of cases.py with librdkafka."""

import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

server = {"bootstrap.servers": sys.argv[1]}
producers = {}


def run(name, *command):
    producer = producers.get(name)
    match command:
        case "init", transactional_id, timeout_ms:
            config = {"transactional.id": transactional_id, "transaction.timeout.ms": timeout_ms, "linger.ms": 0}
            producers[name] = Producer(server | config)
            producers[name].init_transactions()
        case ["begin"]:
            producer.begin_transaction()
        case "send", topic, partition, value:
            results = []
            producer.produce(topic, value, partition=int(partition), on_delivery=lambda error, _: results.append(error))
            while not results:
                producer.poll(1)
            if results[0]:
                raise KafkaException(results[0])
        case "offset", group, topic, offset:
            consumer = Consumer(server | {"group.id": group})
            producer.send_offsets_to_transaction([TopicPartition(topic, 0, int(offset))], consumer.consumer_group_metadata())
            consumer.close()
        case ["commit"]:
            producer.commit_transaction()
        case ["abort"]:
            producer.abort_transaction()
        case _:
            raise ValueError(command)


for line in sys.stdin:
    try:
        run(*line.split())
        print("ok", flush=True)
    except KafkaException as error:
        print("error", error, flush=True)
