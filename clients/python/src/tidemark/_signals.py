"""Lets Ctrl-C and SIGTERM stop a worker, so that its running handlers can end."""

from __future__ import annotations

import os
import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from ._producer import THREAD_NAME as PRODUCER_THREAD

_USUAL = {signal.SIGINT: signal.default_int_handler, signal.SIGTERM: signal.SIG_DFL}
_GRACE_S = 2.0

_stops: list[Callable[[], None]] = []
_taken: list[signal.Signals] = []
_received: list[int] = []
_forking = threading.local()
_on_main_thread: list[Callable[[], None]] = []


@contextmanager
def stopping_on_signals(stop: Callable[[], None]) -> Iterator[None]:
    """While a worker runs in the main thread, a signal stops all workers, unless the program handles it itself."""
    is_main = threading.current_thread() is threading.main_thread()
    _stops.append(stop)
    if is_main:
        _on_main_thread.append(stop)
        for number in [number for number in _USUAL if signal.getsignal(number) == _USUAL[number]]:
            _taken.append(number)
            signal.signal(number, _on_signal)
    try:
        yield
    finally:
        _stops.remove(stop)
        if is_main:
            _on_main_thread.remove(stop)
        if is_main and not _on_main_thread:
            _restore()
            if _received:
                threading.Thread(target=_pass_on, args=[_received.pop()], name="tidemark-signal", daemon=True).start()


def _on_signal(number: int, _frame: object) -> None:
    # A second signal has its usual effect.
    _restore()
    _received.append(number)
    for stop in _stops.copy():
        stop()


def _restore() -> None:
    while _taken:
        number = _taken.pop()
        signal.signal(number, _USUAL[number])  # type: ignore[arg-type]


def _before_fork() -> None:
    # A signal that reached the child before it has its usual handlers would be lost.
    _forking.mask = signal.pthread_sigmask(signal.SIG_BLOCK, _taken)


def _after_fork() -> None:
    signal.pthread_sigmask(signal.SIG_SETMASK, _forking.mask)


def _in_child() -> None:
    """A child has no workers. A pool of processes must be able to terminate it."""
    _restore()
    _after_fork()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork, after_in_parent=_after_fork, after_in_child=_in_child)


def _pass_on(number: int) -> None:
    """Sends the signal again if other threads, such as those of a web server, keep the process after the main one."""
    threading.main_thread().join()
    time.sleep(_GRACE_S)
    while others := [thread for thread in threading.enumerate() if thread.is_alive() and not thread.daemon]:
        if not _stops and all(thread.name != PRODUCER_THREAD for thread in others):
            os.kill(os.getpid(), number)
            return
        time.sleep(_GRACE_S)
