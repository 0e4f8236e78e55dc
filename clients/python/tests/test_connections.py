import threading
from concurrent.futures import ThreadPoolExecutor

from conftest import PATIENCE_S, page

from tidemark import _connections

THREADS = 50


def read_at_once(api, topic):
    together = threading.Barrier(THREADS, timeout=PATIENCE_S)
    api.answers = THREADS * [lambda: (together.wait(), page())[1]]
    with ThreadPoolExecutor(THREADS) as threads:
        assert list(threads.map(lambda _: list(topic.read()), range(THREADS))) == THREADS * [[]]


def test_each_of_many_threads_keeps_its_connection(api, topic, monkeypatch):
    monkeypatch.setattr(_connections, "_MAX_IDLE_S", 3600)

    read_at_once(api, topic)
    read_at_once(api, topic)

    assert len({request.port for request in api.requests}) == THREADS


def test_old_connections_of_a_wide_read_are_closed_while_a_new_one_is_in_use(api, topic, monkeypatch):
    monkeypatch.setattr(_connections, "_MAX_IDLE_S", 3600)
    read_at_once(api, topic)
    idle = topic._http._connections._idle
    for connection in list(idle)[:-1]:
        connection.used_at -= 3600

    topic.write("v")

    assert len(idle) == 1
