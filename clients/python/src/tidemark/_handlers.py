"""Calls the handlers of programs. A record counts as handled only when the handler's work has run."""

from __future__ import annotations

from collections.abc import AsyncGenerator, Awaitable, Callable, Generator

from ._log import warn
from ._records import TopicRecord

Handler = Callable[[TopicRecord], object]

# With these, a handler ends its worker.
EXITS = (SystemExit, KeyboardInterrupt)

# The API's limit.
_MAX_REASON = 1000
_NOT_RUN = "The handler must not be async or a generator, because calling it would not run it."


def checked(handler: Handler) -> Handler:
    import inspect

    if not callable(handler):
        raise TypeError(f"The handler must be a function that takes a record, not {type(handler).__name__}.")
    tests = inspect.iscoroutinefunction, inspect.isgeneratorfunction, inspect.isasyncgenfunction
    if any(test(function) for test in tests for function in (handler, type(handler).__call__)):
        raise TypeError(_NOT_RUN)
    return handler


def call(handler: Handler, record: TopicRecord) -> object:
    result = handler(record)
    if result is None:
        return None
    from concurrent.futures import Future

    for each in result if isinstance(result, (list, tuple)) else [result]:
        if isinstance(each, Future):
            each.result()
        elif isinstance(each, (Awaitable, Generator, AsyncGenerator)):
            getattr(each, "close", lambda: None)()
            raise TypeError(_NOT_RUN)
    return result.result() if isinstance(result, Future) else result


def report(record: TopicRecord, failure: BaseException) -> str:
    """Logs the failure of a handler, and returns the reason for the record's dead letter."""
    warn(f"The handler has failed for {record._place()}.", failure)
    try:
        text = str(failure)
    except Exception:  # noqa: BLE001
        text = ""
    return (text or type(failure).__name__)[:_MAX_REASON].encode(errors="replace").decode()
