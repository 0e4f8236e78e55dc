"""Runs the same transactions with librdkafka, kafkajs and the Java client 3.9. These clients keep their epoch when a
transaction ends. This script has its own server, because it kills and restarts it. librdkafka reads the results.

Each client is a process that reads one command per line, and answers "ok" or "error TEXT":

    PRODUCER init ID TIMEOUT_MS | begin | send TOPIC PARTITION VALUE | offset GROUP TOPIC OFFSET | commit | abort

usage: cases.py DATA_DIRECTORY JAVA_CLASS_PATH [--long [CLIENT...]]
"""

import os
import random
import re
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

WAIT_SECONDS = 300
HERE = os.path.dirname(__file__)
COMMANDS = {
    "librdkafka": [sys.executable, f"{HERE}/producer.py"],
    "kafkajs": ["node", f"{HERE}/producer.js"],
    "java": ["java", "-XX:TieredStopAtLevel=1", "-cp", sys.argv[2], f"{HERE}/OlderProducer.java"],
}
# The words of the three clients for a fenced producer.
FENCED = re.compile("fenced|epoch", re.IGNORECASE)


class Refused(Exception):
    pass


class Server:
    """A server process that keeps its port and its data after a restart."""

    def __init__(self, storage):
        self.storage = storage
        self.port = free_port()
        self.errors = tempfile.TemporaryFile("a+")
        self.start()

    def start(self):
        options = ["--port", "0", "--kafka-port", str(self.port), "--maintenance-interval", "2", *self.storage]
        self.process = subprocess.Popen(["./tidemark", "local", *options], stdout=subprocess.PIPE, stderr=self.errors)
        assert b"is ready" in self.process.stdout.readline(), self.log()

    def kill(self):
        self.process.kill()
        self.process.wait()

    def log(self):
        self.errors.seek(0)
        return "".join(line for line in self.errors if " INFO io.tidemark.changes " not in line)


def free_port():
    """Returns a port below those that the system assigns, so that no other process gets it during the restart."""
    for port in random.sample(range(20000, 32000), 100):
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) != 0:
                return port
    raise AssertionError("no free port")


class Client:
    """The process of one client. Each case has one name for its topic, transactional id and group. Used by one thread."""

    def __init__(self, name, port):
        self.name = name
        self.topic = None
        address = f"127.0.0.1:{port}"
        self.config = {"bootstrap.servers": address}
        self.process = subprocess.Popen([*COMMANDS[name], address], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def call(self, *words, producer="first"):
        print(f"{self.topic}.{producer}", *words, file=self.process.stdin, flush=True)
        answer = self.process.stdout.readline().strip()
        if answer != "ok":
            raise Refused(f"{self.topic}: {words}: {answer or 'the client has ended'}")

    def start_case(self, case, timeout_seconds=WAIT_SECONDS):
        self.topic = f"{self.name}-{case}"
        admin = AdminClient(self.config)
        admin.create_topics([NewTopic(self.topic, 2, 1)])[self.topic].result()
        self.init("first", timeout_seconds)

    def init(self, producer, timeout_seconds=WAIT_SECONDS):
        self.call("init", self.topic, 1000 * timeout_seconds, producer=producer)

    def begin_with(self, value, partitions=(0,), producer="first"):
        self.call("begin", producer=producer)
        for partition in partitions:
            self.call("send", self.topic, partition, value, producer=producer)

    def transaction(self, value, end, partitions=(0,), producer="first"):
        self.begin_with(value, partitions, producer)
        self.call(end, producer=producer)

    def expect_fenced(self, *words):
        try:
            self.call(*words)
        except Refused as error:
            assert FENCED.search(str(error)), error
        else:
            raise AssertionError(f"{self.topic}: {words} was accepted")

    def consumer(self):
        return Consumer(self.config | {"group.id": self.topic, "enable.auto.commit": False, "isolation.level": "read_committed"})

    def expect(self, expected, partition=0):
        """Compares the committed values. Appends a record and reads up to it, so it waits until open transactions end."""
        last = os.urandom(16)
        producer = Producer(self.config)
        producer.produce(self.topic, key=last, partition=partition)
        producer.flush(WAIT_SECONDS)
        consumer = self.consumer()
        consumer.assign([TopicPartition(self.topic, partition, OFFSET_BEGINNING)])
        values = []
        while True:
            message = consumer.poll(WAIT_SECONDS)
            assert message is not None, f"{self.topic}: a transaction is still open"
            assert not message.error(), message.error()
            if message.key() == last:
                break
            if message.key() is None:
                values.append(message.value().decode())
        consumer.close()
        assert values == expected, (self.topic, partition, len(values), values[-10:])


def begin_before_restart(client):
    client.start_case("restart")
    client.transaction("aborted", "abort")
    client.begin_with("before")


def commit_after_restart(client):
    client.call("send", client.topic, 0, "after")
    client.call("commit")
    client.transaction("next", "commit")
    client.expect(["before", "after", "next"])


def partition_skips_a_transaction(client):
    client.start_case("skip")
    client.transaction("1", "commit", partitions=(0, 1))
    client.transaction("2", "commit")
    client.transaction("3", "commit", partitions=(0, 1))
    client.expect(["1", "2", "3"])
    client.expect(["1", "3"], partition=1)


def producer_continues_after_abort(client):
    client.start_case("abort")
    for number, end in enumerate(["commit", "abort", "commit", "abort"]):
        client.transaction(number, end)
    client.expect(["0", "2"])


def commit_after_timeout_is_refused(client):
    client.start_case("timeout", timeout_seconds=15)
    client.begin_with("late")
    client.expect([])
    client.expect_fenced("commit")
    client.init("second")
    client.transaction("next", "commit", producer="second")
    client.expect(["next"])


def second_instance_fences_the_first(client):
    for case in ("commit", "send"):
        client.start_case(f"second-{case}")
        client.begin_with("old")
        client.init("second")
        client.begin_with("new", producer="second")
        arguments = (client.topic, 0, "stale") if case == "send" else ()
        client.expect_fenced(case, *arguments)
        client.call("commit", producer="second")
        client.expect(["new"])


def offsets_count_only_after_commit(client):
    client.start_case("offsets")
    consumer = client.consumer()
    for offset, end, expected in ((10, "commit", 10), (11, "abort", 10), (12, "commit", 12)):
        client.begin_with(offset)
        client.call("offset", client.topic, client.topic, offset)
        client.call(end)
        [found] = consumer.committed([TopicPartition(client.topic, 0)], WAIT_SECONDS)
        assert found.offset == expected, found
    consumer.close()
    client.expect(["10", "12"])


def abort_after_40000_transactions_is_hidden(client):
    """Runs more transactions than a producer has epochs."""
    client.start_case("long")
    values = [str(number) for number in range(40_000)]
    began = time.monotonic()
    for count, value in enumerate(values, start=1):
        client.transaction(value, "commit")
        if count % 5000 == 0:
            print(f"{client.name}: {count} transactions after {time.monotonic() - began:.0f} s", flush=True)
    client.transaction("aborted", "abort")
    client.transaction("next", "commit")
    client.expect([*values, "next"])


def run(clients, *cases):
    with ThreadPoolExecutor(len(clients)) as threads:
        for case in cases:
            began = time.monotonic()
            list(threads.map(case, clients))
            print(f"{', '.join(each.name for each in clients)}: {case.__name__} ({time.monotonic() - began:.0f} s)", flush=True)


def main():
    is_long = "--long" in sys.argv
    server = Server(["--in-memory"] if is_long else ["--data", sys.argv[1]])
    clients = [Client(name, server.port) for name in sys.argv[4:] or COMMANDS]
    try:
        if is_long:
            run(clients, abort_after_40000_transactions_is_hidden)
        else:
            run(clients, begin_before_restart)
            server.kill()
            server.start()
            run(clients, commit_after_restart, partition_skips_a_transaction, producer_continues_after_abort)
            run(clients, offsets_count_only_after_commit, second_instance_fences_the_first, commit_after_timeout_is_refused)
    finally:
        for client in clients:
            client.process.kill()
        server.kill()
        sys.stderr.write(server.log())
    assert not server.log(), "the server has logged errors"


main()
