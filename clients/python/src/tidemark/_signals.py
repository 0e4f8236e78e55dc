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


@contextmanager
def stopping_on_signals(stop: Callable[[], None]) -> Iterator[None]:
    """Takes only signals that the program does not handle itself. A second signal has its usual effect."""
    is_main = threading.current_thread() is threading.main_thread()
    taken = [number for number in _USUAL if is_main and signal.getsignal(number) == _USUAL[number]]
    received: list[int] = []

    def restore() -> None:
        for number in taken:
            signal.signal(number, _USUAL[number])  # type: ignore[arg-type]

    def on_signal(number: int, _frame: object) -> None:
        restore()
        received.append(number)
        stop()

    for number in taken:
        signal.signal(number, on_signal)
    try:
        yield
    finally:
        restore()
        if received:
            threading.Thread(target=_pass_on, args=received[:1], name="tidemark-signal", daemon=True).start()


def _pass_on(number: int) -> None:
    """Sends the signal again if other threads, such as those of a web server, keep the process after the main one."""
    threading.main_thread().join()
    time.sleep(_GRACE_S)
    while others := [thread for thread in threading.enumerate() if thread.is_alive() and not thread.daemon]:
        if all(thread.name != PRODUCER_THREAD for thread in others):
            os.kill(os.getpid(), number)
            return
        time.sleep(_GRACE_S)
