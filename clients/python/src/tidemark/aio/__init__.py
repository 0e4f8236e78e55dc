"""The client for asyncio. Each call has the meaning and the options that it has in `tidemark`, and runs in a thread."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
import threading
from collections.abc import AsyncIterable, AsyncIterator, Awaitable, Callable, Coroutine, Iterable, Iterator
from concurrent.futures import CancelledError, Future, ThreadPoolExecutor
from contextlib import suppress
from functools import cache
from typing import Any, Generic, TypeVar

import tidemark
from tidemark import Position, TopicRecord

from .._encoder import require_many
from .._handlers import EXITS, call
from .._signals import stopping_on_signals
from .._times import Time

__all__ = ["Producer", "Queue", "Records", "Tidemark", "Topic", "on_records"]

T = TypeVar("T")
Handler = Callable[[TopicRecord], Awaitable[object]]

_RECORDS_IN_ONE_TURN = 100

# For calls that end soon. Each call that can wait for ever has a thread of its own, so it never holds these up.
_calls = ThreadPoolExecutor(32, "tidemark-aio")


async def _run(work: Callable[[], T]) -> T:
    """A cancellation drops a call that has not begun. One that has begun goes on to its end."""
    return await asyncio.get_running_loop().run_in_executor(_calls, contextvars.copy_context().run, work)


def _start(work: Callable[[], T]) -> Future[T]:
    future: Future[T] = Future()
    # A future that is running cannot be cancelled, so its result is still there for the next wait.
    future.set_running_or_notify_cancel()

    def run() -> None:
        try:
            future.set_result(work())
        except BaseException as failure:  # noqa: BLE001
            future.set_exception(failure)

    threading.Thread(target=contextvars.copy_context().run, args=[run], name="tidemark-aio", daemon=True).start()
    return future


class _Lazy(Generic[T]):
    """Makes an object of the plain client in the thread that first needs it. The search for credentials can take long."""

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._lock = threading.Lock()
        self.made: T | None = None

    def __call__(self) -> T:
        with self._lock:
            self.made = self.made or self._make()
            return self.made

    async def get(self) -> T:
        return await _run(self) if self.made is None else self.made


class Tidemark:
    """Takes the arguments of `tidemark.Tidemark`. An invalid argument is reported by the first call."""

    def __init__(self, url: str | None = None, **options: Any) -> None:
        self._plain = _Lazy(lambda: tidemark.Tidemark(url, **options))

    def topic(self, name: str, **options: Any) -> Topic:
        return Topic(name, _Lazy(lambda: self._plain().topic(name, **options)))

    async def request(self, method: str, path: str, body: Any = None, *, root: bool = False) -> Any:
        return await _run(lambda: self._plain().request(method, path, body, root=root))


class Topic:
    def __init__(self, name: str, plain: _Lazy[tidemark.Topic]) -> None:
        self.name = name
        self._plain = plain

    async def create(self, *arguments: Any, **options: Any) -> None:
        await _run(lambda: self._plain().create(*arguments, **options))

    async def write(self, value: Any, key: Any = None, **options: Any) -> Position:
        """After a cancellation, the record may still be stored. To write it again, give your own `idempotency_key`."""
        return await _run(lambda: self._plain().write(value, key, **_with_plain_read(options)))

    async def write_all(self, records: Iterable[Any] | AsyncIterable[Any], **options: Any) -> int:
        """After a cancellation, it takes no further records. Those that it has taken may still be stored."""
        require_many(records)
        source = _Source(records, asyncio.get_running_loop())
        try:
            return await asyncio.wrap_future(
                _start(lambda: self._plain().write_all(source, **_with_plain_read(options)))
            )
        finally:
            source.cancel()

    def producer(self, **options: Any) -> Producer:
        return Producer(_Lazy(lambda: self._plain().producer(**options)))

    def read(self, *arguments: Any, **options: Any) -> Records:
        return Records(lambda: self._plain().read(*arguments, **options))

    async def splits(self, *arguments: Any, **options: Any) -> tidemark.Splits:
        return await _run(lambda: self._plain().splits(*arguments, **options))

    async def stats(self, *arguments: Any, **options: Any) -> tidemark.Stats:
        return await _run(lambda: self._plain().stats(*arguments, **options))

    def follow(self, *arguments: Any, **options: Any) -> Records:
        """With `start="latest"`, await `ready()` before you write what the follower must see."""
        return Records(lambda: self._plain().follow(*arguments, **options))

    async def offsets_at(self, time: Time) -> dict[int, int | None]:
        return await _run(lambda: self._plain().offsets_at(time))

    def queue(self, group: str) -> Queue:
        return Queue(_Lazy(lambda: self._plain().queue(group)))


def _with_plain_read(options: dict[str, Any]) -> dict[str, Any]:
    read = options.get("unless_changed")
    return options | {"unless_changed": read._beginning.result()} if isinstance(read, Records) else options


class _Source(Iterable[Any]):
    """Gives the records of a program to the thread that writes them."""

    def __init__(self, records: Iterable[Any] | AsyncIterable[Any], loop: asyncio.AbstractEventLoop) -> None:
        # The writer looks at this, to tell a collection from a stream.
        self._given_records = records
        self._loop = loop
        self._is_cancelled = False
        self._step: Future[Any] | None = None

    def cancel(self) -> None:
        self._is_cancelled = True
        if self._step:
            self._step.cancel()

    def __iter__(self) -> Iterator[Any]:
        records = self._given_records
        for record in self._pull(aiter(records)) if isinstance(records, AsyncIterable) else records:
            yield record
            if self._is_cancelled:
                break
        if self._is_cancelled:
            # This is no Exception, so the writer sends no request that ends here, and leaves the caller's key unused.
            raise asyncio.CancelledError

    def _pull(self, records: AsyncIterator[Any]) -> Iterator[Any]:
        async def step() -> Any:
            return await anext(records, self)

        while not self._is_cancelled:
            self._step = asyncio.run_coroutine_threadsafe(step(), self._loop)
            try:
                if self._is_cancelled or (record := self._step.result()) is self:
                    return
            except CancelledError:
                raise asyncio.CancelledError from None
            yield record


class Records(AsyncIterator[TopicRecord]):
    """Cancelling a wait for the next record loses nothing, and the iteration can continue."""

    def __init__(self, begin: Callable[[], tidemark.Records]) -> None:
        self._beginning = _start(begin)
        self._turning: Future[bool] | None = None
        self._count = 0
        self._has_looped = False

    async def ready(self) -> None:
        """Returns once the start position has been determined."""
        if not self._beginning.done():
            await asyncio.wrap_future(self._beginning)
        self._beginning.result()

    @property
    def cursor(self) -> str:
        if not self._beginning.done():
            raise tidemark.TidemarkError("The start is not fixed yet. Await ready(), or begin the loop.")
        return self._beginning.result().cursor

    @property
    def held_back(self) -> dict[int, int]:
        return self._beginning.result().held_back if self._beginning.done() else {}

    @property
    def uncompared(self) -> int:
        return self._beginning.result().uncompared if self._beginning.done() else 0

    async def aclose(self) -> None:
        self.__del__()

    close = aclose

    def __aiter__(self) -> AsyncIterator[TopicRecord]:  # noqa: PYI034
        if self._count:
            self._beginning.result()._check_new_loop(self._has_looped)
        self._has_looped = True
        return _Loop(self)

    async def __anext__(self) -> TopicRecord:
        await self.ready()
        plain = self._beginning.result()
        self._count += 1
        if self._count % _RECORDS_IN_ONE_TURN == 0:
            await asyncio.sleep(0)
        try:
            while self._turning or (record := plain._take()) is None:
                self._turning = self._turning or _start(plain._turn_page)
                has_page = await asyncio.wrap_future(self._turning)
                self._turning = None
                if not has_page:
                    raise StopAsyncIteration
        except Exception as end:
            self._turning = None
            plain._end_loop(isinstance(end, StopAsyncIteration))
            raise
        return record

    async def __aenter__(self) -> Records:  # noqa: PYI034 Python 3.10 lacks Self
        await self.ready()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    def __del__(self) -> None:
        self._beginning.add_done_callback(lambda begun: None if begun.exception() else begun.result().close())


class _Loop(AsyncIterator[TopicRecord]):
    """Unlike the read itself, this can be passed on after its end."""

    def __init__(self, records: Records) -> None:
        self._records = records

    async def __anext__(self) -> TopicRecord:
        return await anext(self._records)

    async def aclose(self) -> None:
        await self._records.aclose()


class Producer:
    def __init__(self, plain: _Lazy[tidemark.Producer]) -> None:
        self._plain = plain
        # Calls keep their order while one of them waits.
        self._turn = asyncio.Lock()

    async def send(self, value: Any, key: Any = None, **options: Any) -> None:
        """If it is cancelled, the record is not in the buffer."""
        async with self._turn:
            plain = await self._plain.get()
            while plain._must_wait():
                await asyncio.wrap_future(_start(plain._wait_for_room))
            plain.send(value, key, **options)

    async def flush(self) -> None:
        async with self._turn:
            flushed = _start(lambda: self._plain().flush())
        await asyncio.wrap_future(flushed)

    async def close(self) -> None:
        async with self._turn:
            await asyncio.wrap_future(_start(lambda: self._plain().close()))

    async def __aenter__(self) -> Producer:  # noqa: PYI034 Python 3.10 lacks Self
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class Queue:
    def __init__(self, plain: _Lazy[tidemark.Queue]) -> None:
        self._plain = plain
        self._is_stopped = False

    async def work(self, handler: Handler, **options: Any) -> None:
        """A cancellation works like `stop`, and waits for the running handlers. `handler_timeout_ms` cancels one."""
        loop, limit_ms = asyncio.get_running_loop(), options.get("handler_timeout_ms")
        unguarded = _awaiting(handler, None)
        exits: list[BaseException] = []

        async def guarded(record: TopicRecord) -> None:
            try:
                await unguarded(record)
            except EXITS as leaving:
                # If it left its task, it would end the loop under the other handlers.
                exits.append(leaving)
                self.stop()
                raise RuntimeError(repr(leaving)) from leaving

        handle = _awaiting(guarded, limit_ms and limit_ms / 1000)
        plain = await self._plain.get()
        if self._is_stopped:
            plain.stop()
        working = _start(
            lambda: plain.work(lambda record: asyncio.run_coroutine_threadsafe(handle(record), loop), **options)
        )
        with stopping_on_signals(plain.stop):
            try:
                await asyncio.wrap_future(working)
            except asyncio.CancelledError:
                plain.stop()
                with suppress(tidemark.TidemarkError):
                    await asyncio.wrap_future(working)
                raise
            finally:
                self._is_stopped = False
                if exits:
                    raise exits[0]

    def stop(self) -> None:
        self._is_stopped = True
        if self._plain.made:
            self._plain.made.stop()

    async def dead_letters(self) -> Queue:
        letters = await _run(lambda: self._plain().dead_letters())
        return Queue(_Lazy(lambda: letters))


def on_records(handler: Handler, **options: Any) -> Callable[..., dict[str, Any]]:
    """Returns a synchronous Lambda handler. Its invocations share one event loop, so connections can be reused."""
    handle = _awaiting(handler, None)
    plain = tidemark.on_records(lambda record: _loop_of_functions().run_until_complete(handle(record)), **options)

    def function(event: Any, context: Any = None) -> dict[str, Any]:
        try:
            asyncio.get_running_loop()
        except RuntimeError:
            pass
        else:
            raise RuntimeError("This function runs its own event loop. Call it as asyncio.to_thread(function, event).")
        return plain(event, context)

    return function


@cache
def _loop_of_functions() -> asyncio.AbstractEventLoop:
    return asyncio.new_event_loop()


async def _within(work: Awaitable[object], limit_s: float) -> object:
    """Unlike `wait_for`, this also fails if the work catches its cancellation, and returns."""
    task = asyncio.ensure_future(work)
    _, late = await asyncio.wait([task], timeout=limit_s)
    task.cancel()
    await asyncio.wait([task])
    if late:
        raise TimeoutError("The handler was cancelled, because it timed out.")
    return task.result()


def _awaiting(handler: Handler, limit_s: float | None) -> Callable[[TopicRecord], Coroutine[Any, Any, object]]:
    if not callable(handler) or inspect.isgeneratorfunction(handler) or inspect.isasyncgenfunction(handler):
        raise TypeError("The handler must be an async function that takes a record, and not a generator.")

    async def handle(record: TopicRecord) -> object:
        result = handler(record)
        if inspect.isawaitable(result):
            answer = await (result if limit_s is None else _within(result, limit_s))
        else:
            answer = call(lambda _: result, record)
        # Only a dictionary can have a statusCode. The plain client would refuse some other results, such as a task.
        return answer if isinstance(answer, dict) else None

    return handle
