"""Keeps connections for the next request, and lets another thread end a request that waits."""

from __future__ import annotations

import os
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote, urlsplit

from ._login import proxy_for

if TYPE_CHECKING:
    from socket import socket

    from urllib3 import PoolManager

_KEPT_CONNECTIONS = 32
# A connection can die without a sign while Lambda freezes the process. A request on it would wait until it times out.
_MAX_IDLE_S = 10.0


class Cancellation:
    """Ends the requests and pauses of one call, from another thread."""

    def __init__(self) -> None:
        self._event = threading.Event()
        self._lock = threading.RLock()
        self._shut_down: Callable[[], None] | None = None

    @property
    def is_cancelled(self) -> bool:
        return self._event.is_set()

    def cancel(self) -> None:
        self._event.set()
        self._end_wait()

    def sleep(self, seconds: float) -> None:
        self._event.wait(seconds)

    def watch(self, waiting: socket | None) -> None:
        from socket import SHUT_RDWR, socket

        with self._lock:
            # The method of a TLS socket would also drop the state that the reading thread uses.
            self._shut_down = partial(socket.shutdown, waiting, SHUT_RDWR) if waiting else None
        if self.is_cancelled:
            self._end_wait()

    def _end_wait(self) -> None:
        with self._lock, suppress(OSError):
            if self._shut_down:
                self._shut_down()


class _Connection:
    """A pool of urllib3 with one connection, because a larger one cannot tell how long each has been idle."""

    def __init__(self, url: str, ca: str | None, proxy: str | None) -> None:
        # A function that only handles events never pays for this import.
        from urllib3 import PoolManager, ProxyManager, make_headers

        settings: dict[str, Any] = {"maxsize": 1, "ca_certs": ca, "retries": False}
        if proxy is None:
            self.manager = PoolManager(**settings)
        else:
            parts = urlsplit(proxy)
            login = parts.username and f"{unquote(parts.username)}:{unquote(parts.password or '')}"
            self.manager = ProxyManager(proxy, proxy_headers=make_headers(proxy_basic_auth=login), **settings)
        self.pool = self.manager.connection_from_url(url)
        self.process = os.getpid()
        # This is the wall clock, because the monotonic one stands still in a snapshot.
        self.used_at = time.time()
        self.cancellation: Cancellation | None = None
        owner = self

        class Watched(self.pool.ConnectionCls):  # type: ignore[name-defined, misc]
            def getresponse(self, *arguments: Any, **options: Any) -> Any:
                if owner.cancellation:
                    owner.cancellation.watch(self.sock)
                return super().getresponse(*arguments, **options)

        self.pool.ConnectionCls = Watched

    def is_usable(self) -> bool:
        """After a fork, two processes that shared a connection would get each other's answers."""
        return self.process == os.getpid() and abs(time.time() - self.used_at) < _MAX_IDLE_S


class Connections:
    """Thread-safe."""

    def __init__(self, url: str, ca: str | None) -> None:
        self._url = url
        self._ca = ca
        self._proxy = proxy_for(url)
        self._idle = deque([_Connection(url, ca, self._proxy)])

    @contextmanager
    def borrow(self, cancellation: Cancellation | None) -> Iterator[PoolManager]:
        connection = self._take()
        connection.cancellation = cancellation
        is_sound = False
        try:
            yield connection.manager
            is_sound = len(self._idle) < _KEPT_CONNECTIONS
        finally:
            if cancellation:
                cancellation.watch(None)
            if is_sound and not (cancellation and cancellation.is_cancelled):
                connection.used_at = time.time()
                self._idle.append(connection)
            else:
                connection.pool.close()

    def _take(self) -> _Connection:
        with suppress(IndexError):
            while not (connection := self._idle.pop()).is_usable():
                connection.pool.close()
            return connection
        return _Connection(self._url, self._ca, self._proxy)
