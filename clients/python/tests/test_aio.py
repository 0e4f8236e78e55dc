import asyncio
import threading
from contextlib import suppress

import pytest
from conftest import PATIENCE_S, deliveries, fields, page

from tidemark import TidemarkError, TopicRecord, WriteError
from tidemark.aio import Tidemark, on_records


def run(coroutine):
    return asyncio.run(asyncio.wait_for(coroutine, PATIENCE_S))


async def until(condition):
    while not condition():
        await asyncio.sleep(0.01)


@pytest.fixture
def topic(api):
    return Tidemark(api.url).topic("t")


def test_records_are_written_in_each_way(api, topic):
    async def later():
        for value in "cd":
            await asyncio.sleep(0)
            yield value

    async def main():
        await topic.write("a", key="k")
        counts = await topic.write_all(["b"]), await topic.write_all(later())
        async with topic.producer() as producer:
            await asyncio.gather(*map(producer.send, "efg"))
        return counts

    assert run(main()) == (1, 2)
    assert b"".join(api.values()) == b"abcdefg"


def test_loop_goes_on_while_the_credentials_are_fetched(api):
    async def main():
        loop, fetched = asyncio.get_running_loop(), threading.Event()

        def token():
            loop.call_soon_threadsafe(fetched.set)
            return "t" if fetched.wait(PATIENCE_S) else ""

        return await Tidemark(api.url, token=token).topic("t").write("a")

    assert run(main()).offset == 0


def test_idle_followers_do_not_starve_a_write_and_end_when_they_are_closed(api, topic):
    async def main():
        followers = [topic.follow(max_wait_ms=20_000) for _ in range(50)]
        waits = [asyncio.ensure_future(anext(follower, None)) for follower in followers]
        await until(lambda: len(api.requests) >= 50)
        await topic.write("a")
        for follower in followers:
            await follower.aclose()
        return await asyncio.gather(*waits)

    assert run(main()) == [None] * 50


def test_cancelled_wait_loses_no_record(api, topic):
    answered = threading.Event()
    api.answers.append(lambda: answered.wait(PATIENCE_S) and page(fields(0), fields(1), token="b", caught_up=True))

    async def main():
        async with topic.read() as records:
            with pytest.raises(asyncio.TimeoutError):
                await asyncio.wait_for(anext(records), 0.05)
            answered.set()
            return [record.offset async for record in records]

    assert (run(main()), len(api.requests)) == ([0, 1], 1)


def test_cancelled_write_all_sends_no_request_that_is_cut_short(api, topic):
    async def main():
        stalled = asyncio.Event()

        async def records():
            yield "a"
            stalled.set()
            await asyncio.Event().wait()

        writing = asyncio.ensure_future(topic.write_all(records(), idempotency_key="job"))
        await stalled.wait()
        writing.cancel()
        await until(lambda: all(thread.name != "tidemark-aio" for thread in threading.enumerate()))

    run(main())

    assert api.requests == []


def test_stopped_producer_raises_from_send(api, topic):
    api.answers.append((403, {"error_code": 40301}))

    async def main():
        producer = topic.producer(linger_ms=0)
        while True:
            await producer.send("a")
            await asyncio.sleep(0.01)

    with pytest.raises(WriteError):
        run(main())


def test_cancelled_worker_waits_for_its_handler(api, topic):
    api.answers.append(deliveries(fields(0)))

    async def main():
        async def handle(_):
            working.cancel()
            await asyncio.sleep(0.1)

        working = asyncio.ensure_future(topic.queue("q").work(handle))
        with pytest.raises(asyncio.CancelledError):
            await working

    run(main())

    assert api.acknowledged() == [("ACCEPT", 0)]


def test_late_handler_is_cancelled(api, topic):
    api.answers += [deliveries(fields(0))] + [deliveries() | {"retry_after_ms": 1000}] * PATIENCE_S
    queue = topic.queue("q")

    async def handle(_):
        try:
            await asyncio.Event().wait()
        finally:
            queue.stop()

    run(queue.work(handle, handler_timeout_ms=50))


def test_handler_that_swallows_its_cancellation_has_failed(api, topic):
    api.answers += [deliveries(fields(0))]

    async def handle(_):
        with suppress(asyncio.CancelledError):
            await asyncio.Event().wait()

    async def main():
        queue = topic.queue("q")
        working = asyncio.create_task(queue.work(handle, handler_timeout_ms=50, concurrency=1))
        await until(api.acknowledged)
        queue.stop()
        await working

    api.answers += [deliveries() | {"retry_after_ms": 10}] * (100 * PATIENCE_S)
    run(main())

    assert api.acknowledged() == [("RELEASE", 0)]


def test_function_inside_a_loop_says_what_to_do():
    async def main():
        on_records(asyncio.sleep)(TopicRecord.event("a"))

    with pytest.raises(RuntimeError, match="to_thread"):
        run(main())


def test_function_awaits_its_handler():
    async def handle(record):
        await asyncio.sleep(0)
        assert record.value == "fine", "bad"

    (failure,) = on_records(handle)(TopicRecord.event("fine", "other"))["batchItemFailures"]

    assert failure["itemIdentifier"]["offset"] == 1


def test_read_says_what_is_held_back(api):
    async def main():
        records = Tidemark(api.url).topic("t").read()
        return [record async for record in records], records.held_back

    held = [{"partition_id": 0, "offsets": 3, "may_be_in_range": True}]
    api.answers = [page(end_offsets=[], topic_id="id", held_back=held)]

    assert run(main()) == ([], {0: 3})


def test_splits_are_found_and_read_with_the_lowest_priority(api):
    async def main():
        topic = Tidemark(api.url).topic("t")
        splits = await topic.splits(search="v")
        return splits.max_parallel, [record.offset async for record in topic.read(split=splits[0])]

    api.answers = [page(max_parallel=4, splits=[{"partition_id": 0, "bytes": 1, "page_token": "s"}]), page(fields(7))]

    assert run(main()) == (4, [7])
    assert [request.headers.get("Priority") for request in api.requests] == [None, "u=7"]


def test_one_loop_continues_after_anext(api, topic):
    api.answers.append(page(*map(fields, range(3))))

    async def main():
        records = topic.read(end="now")
        await anext(records)
        assert [record.offset async for record in records] == [1, 2]

    run(main())


def test_second_loop_over_a_read_fails(api, topic):
    api.answers.append(page(fields(0)))

    async def main():
        records = topic.read(end="now")
        assert [record.offset async for record in records] == [0]
        with pytest.raises(TidemarkError, match="iterated only once"):
            aiter(records)

    run(main())
