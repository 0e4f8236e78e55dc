"""Keeps connections for the next request, and lets another thread end a request that waits."""

from __future__ import annotations

import os
import threading
import time
import weakref
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote, urlsplit

from ._login import proxy_for

if TYPE_CHECKING:
    from socket import socket
    from ssl import SSLContext

    from urllib3 import PoolManager

# An API lets up to so many threads read splits at once.
_KEPT_CONNECTIONS = 1000
# A connection can die without a sign while Lambda freezes the process. A request on it would wait until it times out.
_MAX_IDLE_S = 10.0
_RELOAD_CERTIFICATES_S = 60.0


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


class _Trust:
    """Shares the trusted certificates among connections. To load them takes far more CPU time than a handshake."""

    def __init__(self, ca: str | None) -> None:
        self._ca = ca
        self._context: SSLContext | None = None
        self._next_load = 0.0

    def settings(self) -> dict[str, Any]:
        """Takes no lock, because a fork could copy it while it is held. One thread loads, and the others go on."""
        if time.time() >= self._next_load:
            self._next_load = time.time() + _RELOAD_CERTIFICATES_S
            self._context = self._load()
        return {"ssl_context": context} if (context := self._context) else {"ca_certs": self._ca}

    def _load(self) -> SSLContext | None:
        from urllib3.util.ssl_ import create_urllib3_context

        context: SSLContext = create_urllib3_context()
        try:
            if self._ca:
                context.load_verify_locations(self._ca)
            else:
                context.load_default_certs()
        except OSError:
            # The connection then loads the file itself, and its request reports the error.
            return None
        # urllib3 sets this for each connection, but OpenSSL allows no change while another thread connects.
        context.set_alpn_protocols(["http/1.1"])
        vars(context)["set_alpn_protocols"] = lambda _: None
        return context


class _Connection:
    """A pool of urllib3 with one connection, because a larger one cannot tell how long each has been idle."""

    def __init__(self, url: str, trust: dict[str, Any], proxy: str | None) -> None:
        # A function that only handles events never pays for this import.
        from urllib3 import PoolManager, ProxyManager, make_headers

        settings: dict[str, Any] = {"maxsize": 1, "retries": False, **trust}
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
        # With a cycle of references, a client that is dropped would keep its socket until the next full collection.
        owner = weakref.proxy(self)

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
        # The handshake with a proxy needs a context of its own.
        is_only_handshake = url.startswith("https:") and not (self._proxy or "").lower().startswith("https:")
        self._trust = _Trust(ca) if is_only_handshake else None
        self._idle = deque([self._connect()])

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
            # The oldest ones come first. After a wide read, no request would reach them again.
            while not self._idle[0].is_usable():
                self._idle.popleft().pool.close()
            while not (connection := self._idle.pop()).is_usable():
                connection.pool.close()
            return connection
        return self._connect()

    def _connect(self) -> _Connection:
        return _Connection(self._url, self._trust.settings() if self._trust else {"ca_certs": self._ca}, self._proxy)
