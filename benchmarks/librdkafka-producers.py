"""Producers for aws-bill.sh that use librdkafka. They send records at random times, until standard input closes.

Each output line is an event, with a time in simulated nanoseconds: `sent LATENESS` or `acknowledged DELAY`.
"""

import argparse
import random
import sys
import threading
import time
from typing import Any

from confluent_kafka import Producer

# The defaults that slow motion multiplies.
TIMERS_MS = {"linger.ms": 5, "retry.backoff.ms": 100, "request.timeout.ms": 30_000, "message.timeout.ms": 300_000}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("address")
    parser.add_argument("topic")
    for name in ("--producers", "--rate", "--record-bytes", "--slow-motion"):
        parser.add_argument(name, type=int, required=True)
    parser.add_argument("--idempotent", action=argparse.BooleanOptionalAction, required=True)
    options = parser.parse_args()
    output = threading.Lock()
    stopped = threading.Event()

    def report(event: str, real_seconds: float) -> None:
        with output:
            print(event, round(real_seconds * 1e9 / options.slow_motion))

    def delivered(error: Any, message: Any) -> None:
        report(f"failed: {error}" if error else "acknowledged", message.latency() or 0)

    def collect_answers(producer: Producer) -> None:
        while not stopped.is_set():
            producer.poll(0.5)

    def await_end_of_input() -> None:
        sys.stdin.read()
        stopped.set()

    config: dict[str, Any] = {name: ms * options.slow_motion for name, ms in TIMERS_MS.items()}
    config |= {"bootstrap.servers": options.address, "enable.idempotence": options.idempotent}
    producers = [Producer(config) for _ in range(options.producers)]
    threads = [threading.Thread(target=await_end_of_input, daemon=True)]
    for producer in producers:
        producer.list_topics(options.topic, timeout=60)
        threads.append(threading.Thread(target=collect_answers, args=(producer,), daemon=True))
    for thread in threads:
        thread.start()

    value = bytes(options.record_bytes)
    chance = random.Random(1)
    arrival = time.monotonic()
    while not stopped.is_set():
        arrival += chance.expovariate(options.rate / options.slow_motion)
        if (early := arrival - time.monotonic()) > 0:
            sys.stdout.flush()
            time.sleep(early)
        report("sent", time.monotonic() - arrival)
        chance.choice(producers).produce(options.topic, value, chance.randbytes(8), on_delivery=delivered)
    for thread in threads:
        thread.join()
    for producer in producers:
        producer.flush()


if __name__ == "__main__":
    main()
