"""Checks the batches that the clients have written. A client can turn off a codec silently, if the server seems too old.

usage: stored-batches.py URL
"""

import struct
import sys
from urllib.request import Request, urlopen

# The length, attributes and producer id of a batch. The length does not count the first 12 bytes.
HEADER = struct.Struct(">8xi9xh20xq")


def batches(topic, partition):
    """Yields the codec and the producer id of each batch."""
    url = f"{sys.argv[1]}/v3/clusters/local/topics/{topic}/partitions/{partition}/records?offset=0"
    data = urlopen(Request(url, headers={"Accept": "application/octet-stream"})).read()
    while data:
        length, attributes, producer_id = HEADER.unpack_from(data)
        yield attributes & 7, producer_id
        data = data[12 + length :]


for topic in ("kcat", "confluent", "kafka-python", "kafkajs"):
    codecs = {codec for codec, _ in batches(topic, 0)}
    assert codecs == {0, 1, 2, 3, 4}, f"{topic} has only the codecs {codecs}"
for topic, partition in (("kcat-idempotent", 0), ("confluent", 1), ("kafkajs", 1)):
    _, producer_id = next(batches(topic, partition))
    assert producer_id >= 0, f"the producer of {topic} was not idempotent"
print("each client has used all five codecs")
