"""Writes or reads records with confluent-kafka's serializers, and over HTTP. ./run sets the environment.

usage: exchange.py write | read
"""

import base64
import json
import os
import ssl
import sys
from pathlib import Path

import httpx
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    header_schema_id_serializer,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import (
    ProtobufDeserializer,
    ProtobufSerializer,
)
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.json_format import MessageToDict
from order_pb2 import Order

CLUSTER, KAFKA, CA, PASSWORD = (os.environ.get(name) for name in ("CLUSTER", "KAFKA", "CA", "PASSWORD"))
WRITERS = {
    "avro": ["python", "python-header", "http", "node", "kafkajs"],
    "json": ["python", "http", "node", "kafkajs"],
    "proto": ["python", "python-lookup", "http", "node"],
}

registry_settings = {"url": CLUSTER.split("/v3/")[0], "timeout": 300}
kafka_settings = {"bootstrap.servers": KAFKA}
if CA:
    registry_settings |= {"ssl.ca.location": CA, "basic.auth.user.info": f"admin:{PASSWORD}"}
    kafka_settings |= {"security.protocol": "SASL_SSL", "ssl.ca.location": CA, "sasl.mechanism": "PLAIN"}
    kafka_settings |= {"sasl.username": "admin", "sasl.password": PASSWORD}
registry = SchemaRegistryClient(registry_settings)
http = httpx.Client(
    base_url=CLUSTER, verify=ssl.create_default_context(cafile=CA), auth=CA and ("admin", PASSWORD), timeout=300
)


def order(writer):
    return {"writer": writer, "total": {"cents": 250}}


def text(name):
    return (Path(__file__).parent / name).read_text()


def encoded(data):
    return base64.b64encode(data).decode()


def post(topic, record):
    answer = http.post(f"/topics/{topic}/records", json=record).json()
    assert answer["error_code"] == 200, answer


def get(topic, **parameters):
    parameters["offset"] = 0
    return http.get(f"/topics/{topic}/partitions/0/records", params=parameters).raise_for_status().json()["data"]


def send(topic, serializer, value):
    """Uses Kafka's protocol if there is a server, and HTTP behind the gateway."""
    headers = []
    data = serializer(value, SerializationContext(topic, MessageField.VALUE, headers))
    if KAFKA:
        producer = Producer(kafka_settings)
        producer.produce(topic, data, headers=headers)
        assert producer.flush(300) == 0
    else:
        pairs = [{"name": name, "value": encoded(content)} for name, content in headers]
        post(topic, {"headers": pairs, "value": {"type": "BINARY", "data": encoded(data)}})


def receive(topic, count):
    """Returns the value and the headers of each record."""
    if not KAFKA:
        return [
            (base64.b64decode(each["value"]["data"]), [(h["name"], base64.b64decode(h["value"])) for h in each["headers"]])
            for each in get(topic, value_format="binary")
        ]
    consumer = Consumer(kafka_settings | {"group.id": "python"})
    consumer.assign([TopicPartition(topic, 0, 0)])
    messages = consumer.consume(count, 300)
    consumer.close()
    return [(message.value(), message.headers()) for message in messages]


def write():
    for topic in [*WRITERS, "kafkajs-proto"]:
        configs = [{"name": "tidemark.schema.validate", "value": "true"}]
        http.post("/topics", json={"topic_name": topic, "partitions_count": 1, "configs": configs}).raise_for_status()
    send("avro", AvroSerializer(registry, text("order.avsc")), order("python"))
    in_header = {"schema.id.serializer": header_schema_id_serializer}
    send("avro", AvroSerializer(registry, text("order.avsc"), conf=in_header), order("python-header"))
    send("json", JSONSerializer(text("order.json"), registry), order("python"))

    registry.register_schema("shop/money.proto", Schema(text("shop/money.proto"), "PROTOBUF"))
    money = SchemaReference("shop/money.proto", "shop/money.proto", 1)
    registry.register_schema("proto-value", Schema(text("order.proto"), "PROTOBUF", [money]))
    send("proto", ProtobufSerializer(Order, registry), Order(**order("python")))
    only_look_up = {"auto.register.schemas": False}
    send("proto", ProtobufSerializer(Order, registry, only_look_up), Order(**order("python-lookup")))
    assert registry.get_versions("proto-value") == [1], "the generated code and the text are one schema"

    for topic, kind in {"avro": "AVRO", "json": "JSONSCHEMA", "proto": "PROTOBUF"}.items():
        post(topic, {"value": {"type": kind, "data": order("http")}})


def read():
    deserializers = {
        "avro": AvroDeserializer(registry),
        "json": JSONDeserializer(None, schema_registry_client=registry),
        "proto": ProtobufDeserializer(Order, schema_registry_client=registry),
    }
    for topic, writers in WRITERS.items():
        values = [
            deserializers[topic](data, SerializationContext(topic, MessageField.VALUE, headers))
            for data, headers in receive(topic, len(writers))
        ]
        found = [MessageToDict(value) for value in values] if topic == "proto" else values
        assert found == [order(writer) for writer in writers], found
    for topic, writers in (WRITERS | {"kafkajs-proto": ["kafkajs"]}).items():
        decoded = [each["decoded_value"].get("data") for each in get(topic)]
        assert decoded == [order(writer) for writer in writers], decoded
    manage()
    print("confluent-kafka and HTTP: Avro, JSON Schema and Protobuf of all writers")


def manage():
    assert "shop/money.proto" in registry.get_subjects()
    assert registry.get_referenced_by("shop/money.proto", 1)
    changed = Schema(json.dumps({"type": "string"}), "AVRO")
    assert not registry.test_compatibility("avro-value", changed)
    try:
        registry.register_schema("avro-value", changed)
        raise AssertionError("an incompatible schema was accepted")
    except SchemaRegistryError as refusal:
        assert (refusal.http_status_code, refusal.error_code) == (409, 409), refusal
    registry.set_compatibility("a/b", "NONE")
    assert registry.get_compatibility("a/b") == "NONE"
    registry.register_schema("a/b", changed)
    assert registry.delete_subject("a/b") == [1]
    assert registry.delete_subject("a/b", permanent=True) == [1]


{"write": write, "read": read}[sys.argv[1]]()
