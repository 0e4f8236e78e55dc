"""Reads a split with many threads, each on a connection of its own. The certificates are loaded only once."""

import ssl
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from tidemark import Tidemark, _connections
from urllib3.connection import HTTPSConnection

THREADS = 50
loads, waited = [], set()
together = threading.Barrier(THREADS, timeout=300)
# On a slow machine, this time could pass.
_connections._RELOAD_CERTIFICATES_S = 3600


def before(owner: type, name: str, action: Any) -> None:
    method = getattr(owner, name)
    setattr(owner, name, lambda *arguments, **options: (action(), method(*arguments, **options))[1])


def wait_for_the_others() -> None:
    """A busy server can make a thread connect again, so only its first request waits."""
    if threading.get_ident() not in waited:
        waited.add(threading.get_ident())
        together.wait()


before(ssl.SSLContext, "load_verify_locations", lambda: loads.append(1))
topic = Tidemark(timeout_ms=300_000).topic(sys.argv[1])
topic.write("tea")
(split,) = topic.splits()
before(HTTPSConnection, "getresponse", wait_for_the_others)
with ThreadPoolExecutor(THREADS) as threads:
    found = threads.map(lambda text: [record.text for record in topic.read(split=text)], THREADS * [split])
    assert list(found) == THREADS * [["tea"]]
assert len(loads) == 1, len(loads)
