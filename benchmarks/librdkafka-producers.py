"""Producers for aws-bill.sh that use librdkafka. They need Debian's python3-confluent-kafka, and send until standard
input closes. Workload.java describes the habits.

Each output line is an event, with a time in simulated nanoseconds: `sent`, `acknowledged DELAY`, or `late LATENESS` for
a timer.
"""

import argparse
import itertools
import math
import random
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from confluent_kafka import Producer

# The defaults that slow motion multiplies.
TIMERS_MS = {"linger.ms": 5, "retry.backoff.ms": 100, "request.timeout.ms": 30_000, "message.timeout.ms": 300_000}
WORK_SECONDS = 0.03
LIST_RECORDS = 1_000
BACKLOG_BYTES = 512 << 10


class Run:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.output = threading.Lock()
        self.stopped = threading.Event()
        self.finished = threading.Event()
        self.collectors: list[threading.Thread] = []
        self.value = bytes(options.record_bytes)
        self.chance = random.Random(1)

    def report(self, event: str, real_seconds: float = 0) -> None:
        with self.output:
            print(event, round(real_seconds * 1e9 / self.options.slow_motion))

    def connect(self) -> Producer:
        options = self.options
        config: dict[str, Any] = {name: ms * options.slow_motion for name, ms in TIMERS_MS.items()}
        config |= {"bootstrap.servers": options.address, "client.id": options.client_id}
        config |= {"enable.idempotence": options.idempotent, "compression.type": options.codec}
        config["broker.address.family"] = "v4"
        if options.in_flight == 1:
            config["max.in.flight"] = 1
        if options.habit == "commits":
            # The limit for records must not be above that for the transaction.
            del config["message.timeout.ms"]
            config |= {"transactional.id": "producer", "enable.idempotence": True}
        producer = Producer(config)
        producer.list_topics(options.topic, timeout=60)
        if options.habit == "commits":
            producer.init_transactions(60)
        else:
            self.collectors.append(threading.Thread(target=self.collect_answers, args=(producer,), daemon=True))
            self.collectors[-1].start()
        return producer

    def collect_answers(self, producer: Producer) -> None:
        while not self.finished.is_set():
            producer.poll(0.1)
            with self.output:
                sys.stdout.flush()

    def send(self, producer: Producer, then: Callable[[], None] = lambda: None, has_key: bool = True) -> None:
        def delivered(error: Any, message: Any) -> None:
            self.report(f"failed: {error}" if error else "acknowledged", message.latency() or 0)
            then()

        self.report("sent")
        key = self.chance.randbytes(8) if has_key else None
        producer.produce(self.options.topic, self.value, key, on_delivery=delivered)

    def sleep_until(self, real_time: float) -> None:
        time.sleep(max(0, real_time - time.monotonic()))
        self.report("late", time.monotonic() - real_time)

    def stream(self, producers: list[Producer], rate: float, seconds: float) -> None:
        arrival = time.monotonic()
        end = arrival + seconds * self.options.slow_motion
        while not self.stopped.is_set() and arrival < end:
            self.sleep_until(arrival)
            self.send(self.chance.choice(producers))
            arrival += self.chance.expovariate(rate / self.options.slow_motion)

    def send_and_wait(self, producer: Producer, records: int, work_every: int) -> None:
        answers = threading.Semaphore(0)
        for number in itertools.count(1):
            if self.stopped.is_set():
                return
            for _ in range(records):
                self.send(producer, answers.release)
            for _ in range(records):
                answers.acquire()
            if work_every and number % work_every == 0:
                self.sleep_until(time.monotonic() + WORK_SECONDS * self.options.slow_motion)

    def backlog(self, producer: Producer) -> None:
        room = threading.Semaphore(BACKLOG_BYTES // len(self.value))
        while not self.stopped.is_set():
            room.acquire()
            self.send(producer, room.release, has_key=False)

    def commits(self, producer: Producer) -> None:
        while not self.stopped.is_set():
            producer.begin_transaction()
            self.send(producer)
            producer.commit_transaction()
            sys.stdout.flush()

    def produce(self) -> None:
        options = self.options
        producers = [self.connect() for _ in range(options.producers)]
        self.stream(producers, options.earlier_rate, options.earlier_ms / 1000)
        if options.habit == "steady":
            self.stream(producers, options.rate, math.inf)
        elif options.habit == "backlog":
            self.backlog(producers[0])
        elif options.habit == "commits":
            self.commits(producers[0])
        else:
            records = LIST_RECORDS if options.habit == "lists" else 1
            callers = producers * options.threads
            with ThreadPoolExecutor(len(callers)) as threads:
                list(threads.map(lambda caller: self.send_and_wait(caller, records, options.work_every), callers))
        self.finished.set()
        for collector in self.collectors:
            collector.join()
        for producer in producers:
            producer.flush()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--address", "--topic"):
        parser.add_argument(name, required=True)
    parser.add_argument("--habit", choices=("steady", "callers", "lists", "backlog", "commits"), required=True)
    for name in ("--producers", "--record-bytes", "--slow-motion"):
        parser.add_argument(name, type=int, required=True)
    for name in ("--rate", "--earlier-rate", "--earlier-ms"):
        parser.add_argument(name, type=float, default=0)
    for name, default in (("--threads", 1), ("--work-every", 0), ("--in-flight", 5)):
        parser.add_argument(name, type=int, default=default)
    parser.add_argument("--codec", default="none")
    parser.add_argument("--client-id", default="rdkafka")
    parser.add_argument("--idempotent", action="store_true")
    run = Run(parser.parse_args())

    def await_end_of_input() -> None:
        sys.stdin.read()
        run.stopped.set()

    threading.Thread(target=await_end_of_input, daemon=True).start()
    run.produce()


if __name__ == "__main__":
    main()
