import sys
from contextlib import closing

from confluent_kafka import Consumer

settings = {"bootstrap.servers": sys.argv[1], "group.id": "python", "auto.offset.reset": "earliest"}
with closing(Consumer(settings)) as consumer:
    consumer.subscribe(["purchases"])
    while True:
        if (record := consumer.poll(1)) is not None:
            print(record.error() or record.value().decode(), flush=True)
