import errno
import subprocess
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import pytest
from conftest import HANG, PATIENCE_S, Api, fields, page

from tidemark import Tidemark, WriteError, _connections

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


@pytest.mark.parametrize(
    ("job", "answer"),
    [
        ("topic.write('v')", None),
        ("with topic.producer() as producer: producer.send('v')", None),
        ("list(topic.read())", page(fields(0))),
        ("next(topic.read())", page(fields(0), token="more")),
    ],
)
def test_dropped_client_closes_its_connection_without_the_garbage_collector(api, program, job, answer):
    api.answers = 200 * [answer] if answer else []
    process = program(f"""
import gc, resource
from tidemark import Tidemark

def handler():
    topic = Tidemark().topic("t")
    {job}

gc.disable()
resource.setrlimit(resource.RLIMIT_NOFILE, (32, 32))
for _ in range(50):
    handler()
print("done")
""")

    assert process.communicate(timeout=PATIENCE_S)[0] == "done\n"
    assert len({request.port for request in api.requests}) > 40


@pytest.mark.parametrize("host", ["127.0.0.1", "localhost"])
def test_error_names_the_limit_of_open_files(
    api: Api, program: Callable[[str], subprocess.Popen[str]], host: str
) -> None:
    process = program(f"""
import contextlib, encodings.idna, os, resource
from tidemark import Tidemark, TidemarkError

topic = Tidemark("{api.url.replace("127.0.0.1", host)}").topic("t")
resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64))
with contextlib.suppress(OSError):
    while True:
        os.dup(1)
try:
    list(topic.read())
except TidemarkError as error:
    print(error)
""")

    message = process.communicate(timeout=PATIENCE_S)[0]

    assert "limit of 64 open files" in message
    assert "ulimit -n" in message


def test_write_without_an_answer_is_unknown_while_the_caller_handles_a_lack_of_files(api: Api) -> None:
    api.answers = 100 * [HANG]
    topic = Tidemark(api.url, timeout_ms=200).topic("t")

    try:
        raise OSError(errno.EMFILE, "Too many open files")
    except OSError:
        with pytest.raises(WriteError) as failure:
            topic.write("v")

    assert (list(failure.value.unknown), failure.value.refused) == ([0], {})
