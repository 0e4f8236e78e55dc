"""Works on queues with the share consumer of librdkafka, through its C interface.

usage: share.py LIBRARY URL ADDRESS
"""

import contextlib
import ctypes
import json
import sys
import time
from collections.abc import Callable, Iterator
from ctypes import POINTER, byref, c_char_p, c_int, c_int32, c_size_t, c_void_p
from typing import Any
from urllib import request

from confluent_kafka import Producer

path, url, address = sys.argv[1:]
library = ctypes.CDLL(path)
ACCEPT, RELEASE = 1, 2
PATIENCE_SECONDS = 120

# Says for the value of a record how to acknowledge it. None stands for a crash.
Handler = Callable[[str], int | None]


class Message(ctypes.Structure):
    """The first fields of rd_kafka_message_t."""

    _fields_ = (("err", c_int), ("topic", c_void_p), ("partition", c_int32), ("payload", c_void_p), ("length", c_size_t))


class Handle(c_void_p):
    """Unlike its base class, ctypes does not turn this into a number."""


def call(name: str, *arguments: Any, result: Any = Handle) -> Any:
    function = getattr(library, "rd_kafka_" + name)
    function.restype = result
    return function(*arguments)


def succeed(name: str, *arguments: Any) -> None:
    error = call(name, *arguments)
    assert not error, f"{name}: {call('error_string', error, result=c_char_p)}"


def http(method: str, target: str, body: Any = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    sent = request.Request(f"{url}/v3/clusters/local/{target}", data, {"content-type": "application/json"}, method=method)
    with request.urlopen(sent) as answer:
        return json.loads(answer.read() or "null")


def create(name: str, partitions: int, **queue: int) -> None:
    """Creates a topic and a queue with this name."""
    http("POST", "topics", {"topic_name": name, "partitions_count": partitions})
    http("POST", f"groups/{name}/configs:alter", {"data": [{"name": "share.heartbeat.interval.ms", "value": "500"}]})
    http("PUT", f"topics/{name}/queues/{name}", {"retry_backoff_ms": 0, **queue})


def append(name: str, partition: int, value: str) -> None:
    http("POST", f"topics/{name}/records", {"partition_id": partition, "value": {"type": "STRING", "data": value}})


def status(name: str) -> Any:
    return http("GET", f"topics/{name}/queues/{name}")


@contextlib.contextmanager
def consumer(name: str, max_records: int) -> Iterator[Handle]:
    problem = ctypes.create_string_buffer(512)
    configs = call("conf_new")
    for key, value in {
        "bootstrap.servers": address,
        "group.id": name,
        "share.acknowledgement.mode": "explicit",
        "max.poll.records": str(max_records),
    }.items():
        assert not call("conf_set", configs, key.encode(), value.encode(), problem, c_size_t(512), result=c_int), problem.value
    handle = call("share_consumer_new", configs, problem, c_size_t(512))
    assert handle, problem.value
    topics = call("topic_partition_list_new", 1)
    call("topic_partition_list_add", topics, name.encode(), -1)
    assert not call("share_subscribe", handle, topics, result=c_int)
    yield handle
    succeed("share_consumer_close", handle)
    succeed("share_destroy", handle)


def poll(handle: Handle, handler: Handler) -> list[str] | None:
    """Returns the accepted values of one answer, or None after a crash. A crash acknowledges nothing."""
    batch = Handle()
    succeed("share_poll", handle, 200, byref(batch))
    count = call("messages_count", batch, result=c_size_t) if batch else 0
    messages = [call("messages_get", batch, c_size_t(i), result=POINTER(Message)) for i in range(count)]
    assert not any(message.contents.err for message in messages)
    values = [ctypes.string_at(message.contents.payload, message.contents.length).decode() for message in messages]
    verdicts = [handler(value) for value in values]
    if None not in verdicts:
        for message, verdict in zip(messages, verdicts, strict=True):
            assert not call("share_acknowledge_type", handle, message, verdict, result=c_int)
    call("messages_destroy", batch, result=None)
    return None if None in verdicts else [value for value, verdict in zip(values, verdicts, strict=True) if verdict == ACCEPT]


def drain(name: str, handler: Handler, max_records: int = 500) -> list[str]:
    """Works until the queue has no lag, with a new consumer after each crash. Returns the accepted values."""
    accepted: list[str] = []
    end = time.monotonic() + PATIENCE_SECONDS
    while status(name)["lag"]:
        with consumer(name, max_records) as handle:
            while status(name)["lag"] and (values := poll(handle, handler)) is not None:
                accepted += values
                assert time.monotonic() < end, f"{name} stalls after {len(accepted)} records: {status(name)}"
    return sorted(accepted)


def markers_hold_no_lock() -> None:
    """A partition has 100 locks, and librdkafka acknowledges no answer without a record."""
    create("share-markers", 1)
    values = [f"{number:03}" for number in range(200)]
    producer = Producer({"bootstrap.servers": address, "transactional.id": "share-markers", "linger.ms": 0})
    producer.init_transactions()
    for value in values:
        producer.begin_transaction()
        producer.produce("share-markers", value)
        producer.commit_transaction()

    assert drain("share-markers", lambda value: ACCEPT, max_records=1) == values
    assert status("share-markers")["dead_letters"] == 0


def crash_spares_other_partitions() -> None:
    create("share-crash", 4)
    for partition, value in enumerate(["a", "poison", "b", "c"]):
        append("share-crash", partition, value)

    assert drain("share-crash", lambda value: None if value == "poison" else ACCEPT) == ["a", "b", "c"]
    assert status("share-crash")["dead_letters"] == 1


def outage_makes_no_dead_letter() -> None:
    """The four waits last 3.75 seconds together."""
    create("share-outage", 2, retry_backoff_ms=250)
    values = [f"{number:02}" for number in range(50)]
    for number, value in enumerate(values):
        append("share-outage", number % 2, value)
    first_call: list[float] = []

    def fail_for_three_seconds(value: str) -> int:
        first_call[:] = first_call or [time.monotonic()]
        return RELEASE if time.monotonic() < first_call[0] + 3 else ACCEPT

    assert drain("share-outage", fail_for_three_seconds) == values
    assert status("share-outage")["dead_letters"] == 0


markers_hold_no_lock()
crash_spares_other_partitions()
outage_makes_no_dead_letter()
print(f"share: the share consumer of librdkafka {call('version_str', result=c_char_p).decode()} works on queues")
