import sys

from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": sys.argv[1], "enable.idempotence": True})
for item in ["tea", "milk"]:
    producer.produce("purchases", key="cart-1", value=item, on_delivery=lambda error, _: print(error or "stored"))
if producer.flush(60):
    sys.exit("The server has not answered.")
