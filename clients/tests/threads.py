"""Reads a split with many threads, twice. The second time needs no new connection, and the certificates are loaded once."""

import ssl
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from tidemark import Tidemark, _connections
from urllib3.connection import HTTPSConnection

THREADS = 50
calls = {"connect": [], "load_verify_locations": []}
together = threading.Barrier(THREADS, timeout=300)
# On a slow machine, these times could pass.
_connections._MAX_IDLE_S = _connections._RELOAD_CERTIFICATES_S = 3600


def before(owner: type, name: str, action: Any) -> None:
    method = getattr(owner, name)
    setattr(owner, name, lambda *arguments, **options: (action(), method(*arguments, **options))[1])


before(HTTPSConnection, "connect", lambda: calls["connect"].append(1))
before(ssl.SSLContext, "load_verify_locations", lambda: calls["load_verify_locations"].append(1))
topic = Tidemark().topic(sys.argv[1])
topic.write("tea")
(split,) = topic.splits()
# All threads have their connections at the same time.
before(HTTPSConnection, "getresponse", together.wait)
with ThreadPoolExecutor(THREADS) as threads:
    for _ in range(2):
        found = threads.map(lambda text: [record.text for record in topic.read(split=text)], THREADS * [split])
        assert list(found) == THREADS * [["tea"]]
assert {name: len(each) for name, each in calls.items()} == {"connect": THREADS, "load_verify_locations": 1}, calls
