"""Replaces three servers with TLS one by one at new addresses, and kills one, while Kafka clients write and copy.

Each writer prints "VALUE SENT_MS ANSWERED_MS" for each record that the topic "input" has acknowledged. Each copier copies
that topic in transactions to a topic with its own name. A client ends at its first error, and stops when it gets a line
on standard input. At the end, every topic must have each acknowledged record once. The times are only printed.

The emulator has one thread and must keep up with the heartbeats. So the load is light, and writers slow down with it.

usage: replace_servers.py DIRECTORY TIDEMARK_COMMAND JAVA_3_CLASS_PATH JAVA_4_CLASS_PATH
"""

import collections
import contextlib
import functools
import json
import os
import random
import select
import signal
import socket
import socketserver
import subprocess
import sys
import threading
import time
import uuid
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

DIRECTORY, TIDEMARK, JAVA_3, JAVA_4 = Path(sys.argv[1]).resolve(), *sys.argv[2:]
HERE = Path(__file__).parent
ENDPOINT = os.environ["TIDEMARK_TEST_ENDPOINT"]
STORE = f"replacement-{uuid.uuid4()}"
STORE_OPTIONS = ["--endpoint", ENDPOINT, "--table", STORE, "--bucket", STORE]
CERTIFICATE, KEY = DIRECTORY / "server.pem", DIRECTORY / "server.key"
PASSWORD = str(uuid.uuid4())
PARTITIONS = 3
TOPICS = {"input": PARTITIONS, "copy-java-3.9": 1, "copy-streams-4.4": 1, "copy-librdkafka": 1}
WAIT_SECONDS = 300

processes = []


class Process:
    """A process whose output is in the files NAME.out and NAME.err."""

    def __init__(self, name, *command):
        self.name, self.must_run = name, True
        self.out, self.err = DIRECTORY / f"{name}.out", DIRECTORY / f"{name}.err"
        with self.out.open("w") as out, self.err.open("w") as err:
            self.process = subprocess.Popen([str(word) for word in command], stdin=subprocess.PIPE, stdout=out, stderr=err)
        processes.append(self)

    def lines(self):
        return self.out.read_text().split("\n")[:-1]

    def await_end(self, status):
        self.must_run = False
        wait_until(f"{self.name} has ended", lambda: self.process.poll() is not None)
        assert self.process.returncode == status, f"{self.name} has ended with status {self.process.returncode}"


class Server(Process):
    def __init__(self, bootstrap):
        self.port = free_port()
        self.address = f"127.0.0.1:{self.port}"
        super().__init__(
            f"server-{self.port}", TIDEMARK, "server", *STORE_OPTIONS, "--port=0", f"--kafka-port={self.port}",
            f"--advertise={self.address}", f"--bootstrap-address={bootstrap}", f"--tls-cert={CERTIFICATE}",
            f"--tls-key={KEY}", "--maintenance-interval=off", "--log-format=json",
        )

    def await_ready(self):
        wait_until(f"{self.name} is ready", self.lines)
        return self

    def end(self, with_signal, status):
        self.process.send_signal(with_signal)
        self.await_end(status)


class Client(Process):
    def writes(self):
        """Returns the value of each acknowledged record, and the seconds at which it was sent and answered."""
        return [(value, int(sent) / 1000, int(answered) / 1000) for value, sent, answered in map(str.split, self.lines())]


class Bootstrap(socketserver.ThreadingTCPServer):
    """Stands in for a DNS name: passes each connection to one of the current servers."""

    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.address = f"localhost:{self.server_address[1]}"
        self.servers = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, client, _):
        port = random.choice(list(self.servers)).port
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as server:
            while True:
                for source in select.select([client, server], [], [])[0]:
                    data = source.recv(65536)
                    if not data:
                        return
                    (server if source is client else client).sendall(data)


def read(settings, topic, partitions):
    """Returns how often each value is among the committed records of a topic."""
    consumer = Consumer({**settings, "group.id": "reader", "enable.auto.commit": False, "enable.partition.eof": True})
    consumer.assign([TopicPartition(topic, n, OFFSET_BEGINNING) for n in range(partitions)])
    values, finished = collections.Counter(), set()
    while len(finished) < partitions:
        record = consumer.poll(WAIT_SECONDS)
        assert record is not None, f"timeout while reading {topic}"
        if not record.error():
            values[record.value().decode()] += 1
        elif record.error().code() == KafkaError._PARTITION_EOF:
            finished.add(record.partition())
        else:
            raise KafkaException(record.error())
    consumer.close()
    return values


def wait_until(what, condition, pause=0.2):
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        for each in processes:
            assert not each.must_run or each.process.poll() is None, f"{each.name} has ended"
        assert time.monotonic() < deadline, f"timeout, not yet true: {what}"
        time.sleep(pause)


def free_port():
    """Returns a new port below those that the system assigns, so that no other process gets it during the start."""
    used = {each.port for each in processes if isinstance(each, Server)}
    for port in random.sample(range(20000, 32000), 100):
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            if port not in used:
                return port
    raise AssertionError("no free port")


def run(*command, text=""):
    done = subprocess.run([str(word) for word in command], input=text, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{command}: {done.stderr}"


def prepare():
    os.environ.update(
        AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test", AWS_REGION="us-east-1", AWS_DEFAULT_REGION="us-east-1",
        AWS_EC2_METADATA_DISABLED="true", TIDEMARK_JAVA_OPTIONS="-XX:TieredStopAtLevel=1",
    )
    run("aws", "--endpoint-url", ENDPOINT, "s3", "mb", f"s3://{STORE}")
    run(
        "aws", "--endpoint-url", ENDPOINT, "dynamodb", "create-table", "--table-name", STORE,
        "--billing-mode", "PAY_PER_REQUEST",
        "--attribute-definitions", "AttributeName=pk,AttributeType=S", "AttributeName=sk,AttributeType=S",
        "--key-schema", "AttributeName=pk,KeyType=HASH", "AttributeName=sk,KeyType=RANGE",
    )
    run(
        "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", KEY, "-out", CERTIFICATE,
        "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1",
    )
    run(TIDEMARK, "users", "add", "admin", "--admin", *STORE_OPTIONS, text=PASSWORD + "\n")
    run("javac", "-proc:none", "-cp", JAVA_4, "-d", DIRECTORY, *HERE.glob("*.java"))


def librdkafka_settings(address):
    return {
        "bootstrap.servers": address,
        "broker.address.family": "v4",
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": str(CERTIFICATE),
        "sasl.mechanism": "PLAIN",
        "sasl.username": "admin",
        "sasl.password": PASSWORD,
    }


def write_java_settings(address):
    """The long timeouts are for a slow machine, and for the frozen client. They do not change how soon a client retries."""
    file = DIRECTORY / "client.properties"
    file.write_text(f"""
        bootstrap.servers={address}
        security.protocol=SASL_SSL
        ssl.truststore.type=PEM
        ssl.truststore.location={CERTIFICATE}
        sasl.mechanism=SCRAM-SHA-512
        sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
            username="admin" password="{PASSWORD}";
        max.block.ms={WAIT_SECONDS * 1000}
        default.api.timeout.ms={WAIT_SECONDS * 1000}
        transaction.timeout.ms={WAIT_SECONDS * 1000}
        delivery.timeout.ms=3600000
        fetch.max.wait.ms=3000
        """)
    return file


def java(name, class_path, *arguments):
    options = ["-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", f"{DIRECTORY}:{class_path}"]
    return Client(name, "java", *options, *arguments, name)


def librdkafka(name, settings, role):
    return Client(name, sys.executable, HERE / "client.py", json.dumps(settings), role, name)


def stop(clients):
    for client in clients:
        client.must_run = False
        client.process.stdin.write(b"\n")
        client.process.stdin.flush()
    for client in clients:
        client.await_end(0)


class Trial:
    def __init__(self):
        self.bootstrap = Bootstrap()
        self.servers = self.bootstrap.servers
        self.servers += [server.await_ready() for server in [Server(self.bootstrap.address) for _ in range(3)]]

        settings = self.settings = librdkafka_settings(self.bootstrap.address)
        admin = AdminClient(settings)
        for created in admin.create_topics([NewTopic(name, count, 1) for name, count in TOPICS.items()]).values():
            created.result()

        usual = write_java_settings(self.bootstrap.address)
        # It is frozen while all addresses change. Only the bootstrap address in its metadata can help it then.
        self.sleeper = java("sleeping-java-3.9", JAVA_3, "Client", usual, "write")
        wait_until("the first record is written", self.sleeper.lines)
        self.sleeper.process.send_signal(signal.SIGSTOP)
        self.writers = [
            java("java-3.9", JAVA_3, "Client", usual, "write"),
            java("java-4.4", JAVA_4, "Client", usual, "write"),
            librdkafka("librdkafka", settings, "write"),
        ]
        wait_until("the writers have begun", lambda: all(writer.lines() for writer in self.writers))
        self.copiers = [
            java("copy-java-3.9", JAVA_3, "Client", usual, "copy"),
            java("copy-streams-4.4", JAVA_4, "StreamsCopier", usual, DIRECTORY / "streams"),
            librdkafka("copy-librdkafka", settings, "copy"),
        ]
        self.copied = collections.Counter()
        # These only ask for committed offsets.
        observer = {**settings, "isolation.level": "read_uncommitted", "log_level": 0}
        self.groups = {each.name: Consumer({**observer, "group.id": each.name}) for each in self.copiers}

    def run(self):
        self.await_more_copies()
        self.measure("nothing happens", lambda: None)
        for old in list(self.servers):
            new = Server(self.bootstrap.address)
            self.await_more_copies()
            self.servers.append(new.await_ready())
            self.servers.remove(old)
            self.measure("planned stop", lambda old=old: old.end(signal.SIGTERM, 128 + signal.SIGTERM))
        self.sleeper.process.send_signal(signal.SIGCONT)
        self.await_writes([self.sleeper])
        self.await_more_copies()
        self.measure("kill", self.kill_a_leader)
        self.check_records()
        self.check_logs()

    def measure(self, phase, action):
        begin = time.time()
        action()
        self.await_writes(self.writers)
        slowest = {
            writer.name: max(answered - sent for _, sent, answered in writer.writes() if answered >= begin)
            for writer in self.writers
        }
        times = ", ".join(f"{name} {seconds:.1f} s" for name, seconds in slowest.items())
        print(f"replacement: {phase}: slowest write {max(slowest.values()):.1f} s ({times})", flush=True)

    def await_writes(self, writers):
        """Waits until each writer has written a new record to each partition."""
        begin = time.time()

        def has_written(writer):
            numbers = [int(value.split("/")[1]) for value, sent, _ in writer.writes() if sent >= begin]
            return len({number % PARTITIONS for number in numbers}) == PARTITIONS

        wait_until("the writers go on", lambda: all(map(has_written, writers)))

    def await_copies(self, counts):
        """Waits until each copier has committed offsets for at least its count of records."""
        partitions = [TopicPartition("input", n) for n in range(PARTITIONS)]

        def has_copied(name):
            # A request can fail while the group moves. The wait has its own limit.
            with contextlib.suppress(KafkaException):
                self.copied[name] = sum(max(0, each.offset) for each in self.groups[name].committed(partitions, 10))
                return self.copied[name] >= counts[name]
            return False

        for name in counts:
            wait_until(f"{name} goes on", functools.partial(has_copied, name), pause=1)

    def await_more_copies(self):
        self.await_copies({name: self.copied[name] + 1 for name in self.groups})

    def acknowledged(self):
        return collections.Counter(value for writer in [*self.writers, self.sleeper] for value, _, _ in writer.writes())

    def kill_a_leader(self):
        metadata = self.metadata(self.servers[-1])
        leader = metadata.brokers[metadata.topics["input"].partitions[0].leader]
        killed = next(server for server in self.servers if server.port == leader.port)
        killed.end(signal.SIGKILL, -signal.SIGKILL)
        new = Server(self.bootstrap.address).await_ready()
        self.servers.append(new)
        self.servers.remove(killed)
        listed = {f"{broker.host}:{broker.port}" for broker in self.metadata(new).brokers.values()}
        assert killed.address not in listed and new.address in listed, listed

    def metadata(self, server):
        return AdminClient(librdkafka_settings(server.address)).list_topics("input", WAIT_SECONDS)

    def check_records(self):
        stop([*self.writers, self.sleeper])
        acknowledged = self.acknowledged()
        self.await_copies(dict.fromkeys(self.groups, len(acknowledged)))
        stop(self.copiers)
        for topic, partitions in TOPICS.items():
            found = read(self.settings, topic, partitions)
            assert found == acknowledged, f"{topic}: lost {acknowledged - found}, doubled {found - acknowledged}"
        print(f"replacement: each of {len(acknowledged)} records is once in the input and in each of its three copies")

    def check_logs(self):
        for server in (each for each in processes if isinstance(each, Server)):
            log = [json.loads(line) for line in server.lines() + server.err.read_text().split("\n")[:-1]]
            # Kafka's coordinator logs an error when it loses an election, which a slow machine can cause.
            errors = [line for line in log if line["level"] == "ERROR" and line["logger"].startswith("io.tidemark")]
            assert not errors, errors
            refused = [line for line in log if "no such user" in line["message"]]
            assert not refused, f"{server.name} has refused another server: {refused}"
            assert any(line["message"] == "the server is healthy" for line in log), f"{server.name} was never healthy"


try:
    prepare()
    Trial().run()
except BaseException:
    for each in processes:
        print(f"==> {each.err} <==", *each.err.read_text().splitlines()[-20:], sep="\n", file=sys.stderr)
    raise
finally:
    for each in processes:
        each.process.kill()
        each.process.wait()
