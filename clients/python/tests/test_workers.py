import signal
import threading
from concurrent.futures import Future
from contextvars import ContextVar
from functools import partial

import pytest
from conftest import PATIENCE_S, deliveries, fields

from tidemark import Reject, TopicRecord, on_records


def event(**others):
    return TopicRecord.event(TopicRecord.of("", topic="t", offset=7, **others))


def yields(_):
    yield


async def awaits(_):
    pass


async def awaits_and_yields(_):
    yield


class Yielder:
    def __call__(self, _):
        yield


@pytest.mark.parametrize("handler", [yields, awaits, awaits_and_yields, partial(yields), Yielder(), None])
def test_handler_that_would_not_run_is_refused_before_the_first_record(api, topic, handler):
    api.answers.append((403, {}))
    for use in on_records, topic.queue("q").work:
        with pytest.raises(TypeError, match="The handler must"):
            use(handler)

    assert api.requests == []


def failed_future(_):
    future = Future()
    threading.Timer(0.01, future.set_exception, [ValueError("late")]).start()
    return future


@pytest.mark.parametrize(
    ("handler", "reason"),
    [(lambda r: yields(r), "generator"), (failed_future, "late"), (lambda r: [failed_future(r)], "late")],
)
def test_result_that_is_not_finished_does_not_count_as_handled(handler, reason):
    (failure,) = on_records(handler)(event())["batchItemFailures"]

    assert reason in failure["reason"]


def test_reject_needs_its_option():
    def reject(_):
        raise Reject("no such item")

    entry = {"itemIdentifier": {"partition": "t-0", "offset": 7}, "reason": "no such item"}
    assert on_records(reject)(event(delivery_count=1))["batchItemFailures"] == [entry]
    assert on_records(reject, dead_letters=True)(event(delivery_count=1))["batchItemFailures"] == [
        entry | {"reject": True}
    ]


def test_worker_releases_a_record_whose_result_has_the_status_of_an_error(api, topic):
    api.answers.append(deliveries(fields(0)))
    queue = topic.queue("q")

    queue.work(lambda _: queue.stop() or {"statusCode": 500})

    assert '"RELEASE"' in str(api.requests[-1]).replace("'", '"')


def test_worker_in_a_thread_goes_on_after_the_main_thread(api, program):
    api.answers += [deliveries(fields(0)), deliveries(fields(1)), deliveries(fields(2))]

    process = program("""
import threading, tidemark
queue = tidemark.Tidemark().topic("t").queue("q")
def handle(record):
    threading.main_thread().join()
    print(record.offset)
    if record.offset == 2:
        queue.stop()
threading.Thread(target=queue.work, args=[handle]).start()""")

    assert process.communicate(timeout=PATIENCE_S)[0].split() == ["0", "1", "2"]


@pytest.mark.parametrize(("server", "status"), [("pass", 0), ("threading.Event().wait()", -signal.SIGTERM)])
def test_signal_ends_the_process_after_the_worker_and_the_main_thread(api, program, server, status):
    process = program(f"""
import threading, tidemark
def serve():
    {server}
threading.Thread(target=serve).start()
tidemark.Tidemark().topic("t").queue("q").work(print, max_wait_ms=20_000)
print("cleaned up")""")
    assert api.hanging.wait(PATIENCE_S)

    process.terminate()

    assert (process.communicate(timeout=PATIENCE_S)[0], process.returncode) == ("cleaned up\n", status)


def test_stop_ends_a_long_poll_and_sends_its_acknowledgement_again(api, topic, monkeypatch):
    monkeypatch.setattr("tidemark._http._ATTEMPT_S", 10 * PATIENCE_S)
    monkeypatch.setattr(topic._http, "timeout_s", 10 * PATIENCE_S)
    api.answers.append(deliveries(fields(0)))
    queue = topic.queue("q")
    worker = threading.Thread(target=lambda: queue.work(repr, max_wait_ms=20_000), daemon=True)
    worker.start()
    assert api.hanging.wait(PATIENCE_S)

    queue.stop()

    worker.join(PATIENCE_S)
    assert not worker.is_alive()
    assert api.requests[-1].path.endswith(":acknowledge")
    assert api.requests[-1].documents[0]["acknowledgements"] == [{"lock": "l", "offsets": [0], "type": "ACCEPT"}]


def test_process_that_a_handler_forks_can_be_terminated(api, program):
    api.answers.append(deliveries(fields(0)))

    process = program("""
import multiprocessing, time, tidemark
queue = tidemark.Tidemark().topic("t").queue("q")
def handle(record):
    for pause in [0] * 10 + [0.5]:
        child = multiprocessing.get_context("fork").Process(target=time.sleep, args=[30])
        child.start()
        time.sleep(pause)
        child.terminate()
        child.join()
        print(child.exitcode)
    queue.stop()
queue.work(handle)""")

    assert set(process.communicate(timeout=PATIENCE_S)[0].split()) == {"-15"}


EXITING = """
import sys, time, tidemark
def handle(record):
    time.sleep(0.3) if record.offset else sys.exit(3)
tidemark.Tidemark().topic("t").queue("q").work(handle, concurrency=2)
"""
EXITING_ASYNC = """
import asyncio, sys, tidemark.aio
begun = asyncio.Event()
async def handle(record):
    begun.set() if record.offset else await begun.wait()
    await asyncio.sleep(0.3) if record.offset else sys.exit(3)
asyncio.run(tidemark.aio.Tidemark().topic("t").queue("q").work(handle, concurrency=2, handler_timeout_ms=%s))
"""


@pytest.mark.parametrize(
    "code", [EXITING, EXITING_ASYNC % None, EXITING_ASYNC % 600_000], ids=["plain", "aio", "limit"]
)
def test_exit_in_a_handler_lets_the_others_end_and_gives_its_status(api, program, code):
    api.answers += [deliveries(fields(0), fields(1)), *20 * [deliveries()], (403, {})]

    assert program(code).wait(PATIENCE_S) == 3
    assert set(api.acknowledged()) - {("RENEW",)} == {("RELEASE", 0), ("ACCEPT", 1)}


def test_each_call_gets_its_own_copy_of_the_callers_context(api, topic):
    tenant, seen, queue = ContextVar("tenant", default=None), [], topic.queue("q")

    def handle(record):
        seen.append(tenant.get())
        tenant.set("changed")
        if record.offset:
            queue.stop()

    api.answers += [deliveries(fields(0)), deliveries(fields(1))]
    tenant.set("ann")
    queue.work(handle)

    assert (seen, tenant.get()) == (["ann", "ann"], "ann")
