"""confluent-kafka and kafka-python log in with each mechanism, produce, and consume in a group.
logins.sh sets CA, PASSWORD and TOKEN.

usage: logins.py HOST:PORT
"""

import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, Producer, libversion
from kafka import KafkaConsumer, KafkaProducer
from kafka.admin import ACL, ACLOperation, ACLPermissionType, KafkaAdminClient, ResourcePattern, ResourceType

WAIT_SECONDS = 300
MECHANISMS = ["SCRAM-SHA-512", "PLAIN", "OAUTHBEARER"]
# Older versions of librdkafka send a nonce that Kafka's SCRAM server rejects.
LIBRDKAFKA_MECHANISMS = MECHANISMS if libversion()[1] >= 0x02060100 else MECHANISMS[1:]
ca, password, token = (os.environ[name] for name in ("CA", "PASSWORD", "TOKEN"))


def librdkafka_settings(mechanism):
    settings = {
        "bootstrap.servers": sys.argv[1],
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": ca,
        "sasl.mechanism": mechanism,
    }
    if mechanism == "OAUTHBEARER":
        return settings | {"oauth_cb": lambda _: (token, time.time() + 3000)}
    return settings | {"sasl.username": "admin", "sasl.password": password}


def use_confluent(mechanism):
    topic = f"confluent-{mechanism}"
    producer = Producer(librdkafka_settings(mechanism))
    producer.produce(topic, topic)
    assert producer.flush(WAIT_SECONDS) == 0
    consumer = Consumer(librdkafka_settings(mechanism) | {"group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    assert consumer.poll(WAIT_SECONDS).value() == topic.encode()
    consumer.commit(asynchronous=False)
    consumer.close()


class TokenProvider:
    def token(self):
        return token


def kafka_python_settings(mechanism):
    settings = {
        "bootstrap_servers": sys.argv[1],
        "api_version_auto_timeout_ms": 1000 * WAIT_SECONDS,
        "security_protocol": "SASL_SSL",
        "ssl_cafile": ca,
        "sasl_mechanism": mechanism,
    }
    if mechanism == "OAUTHBEARER":
        return settings | {"sasl_oauth_token_provider": TokenProvider()}
    return settings | {"sasl_plain_username": "admin", "sasl_plain_password": password}


def use_kafka_python(mechanism):
    topic = f"kafka-python-{mechanism}"
    settings = kafka_python_settings(mechanism)
    producer = KafkaProducer(**settings)
    producer.send(topic, topic.encode()).get(WAIT_SECONDS)
    producer.close()
    consumer = KafkaConsumer(
        topic, **settings, group_id=topic, auto_offset_reset="earliest", consumer_timeout_ms=1000 * WAIT_SECONDS
    )
    assert next(consumer).value == topic.encode()
    consumer.commit()
    consumer.close()


rights = [
    ACL("User:jwt:app", "*", ACLOperation.ALL, ACLPermissionType.ALLOW, ResourcePattern(kind, "*"))
    for kind in (ResourceType.TOPIC, ResourceType.GROUP)
]
assert not KafkaAdminClient(**kafka_python_settings("PLAIN")).create_acls(rights)["failed"]

with ThreadPoolExecutor(2 * len(MECHANISMS)) as threads:
    runs = [threads.submit(use_confluent, mechanism) for mechanism in LIBRDKAFKA_MECHANISMS]
    runs += [threads.submit(use_kafka_python, mechanism) for mechanism in MECHANISMS]
    for run in runs:
        run.result()
print("confluent-kafka over TLS:", ", ".join(LIBRDKAFKA_MECHANISMS))
print("kafka-python over TLS:", ", ".join(MECHANISMS))
