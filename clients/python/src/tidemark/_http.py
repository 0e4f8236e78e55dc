"""Sends requests, repeats those that may be repeated, and explains the answers that are errors."""

from __future__ import annotations

import errno
import json
import os
import random
import re
import time
from typing import Any
from urllib.parse import quote

from ._connections import Cancellation, Connections
from ._errors import TidemarkError
from ._json import to_json
from ._login import Login

OUTAGE_PAUSE_S = 2.0

# API Gateway ends a request after 30 seconds.
_ATTEMPT_S = 35.0
_SHORTEST_ATTEMPT_S = 0.2
_CONNECT_S = 5.0
_FIRST_PAUSE_S = 0.05
_LONGEST_PAUSE_S = 5.0
# A URL that has never answered is probably wrong, so its error comes soon.
_ATTEMPTS_BEFORE_CONTACT = 5
# An answer of Tidemark has at most 6 MB.
_MAX_ANSWER_BYTES = 64 << 20
# A write on condition has met an open transaction, or a busy partition.
_NOTHING_STORED = (50301, 50302)
_MAX_CLOCK_SKEW_S = 300
_CLOCK_ADVICE = "The clock of this machine differs from that of AWS by more than five minutes. Correct the system time."


def segment(name: str) -> str:
    if name in ("", ".", ".."):
        raise ValueError(f"{name!r} is not a valid name.")
    return quote(name, safe="")


def has_time_to_retry(pause: float, deadline: float) -> bool:
    """An attempt just before the deadline would time out, and its error would hide the real cause."""
    return time.monotonic() + pause + _SHORTEST_ATTEMPT_S < deadline


def pause_s(attempt: int) -> float:
    return min(_LONGEST_PAUSE_S, _FIRST_PAUSE_S * 2.0 ** min(attempt - 1, 10)) * random.uniform(0.5, 1)


def _blames_clock(date: str, login: dict[str, str]) -> bool:
    """Returns whether the date of an answer is too far off for a signature. A token and a password need no clock."""
    from email.utils import mktime_tz, parsedate_tz

    parts = parsedate_tz(date)
    if not parts or parts[0] not in range(1970, 10000) or re.match("Bearer |Basic ", login.get("Authorization", "")):
        return False
    return abs(mktime_tz(parts) - int(time.time())) > _MAX_CLOCK_SKEW_S


def _lacks_files(problem: BaseException | None) -> bool:
    """Returns whether a connection has failed because the process may open no further file."""
    from socket import gaierror

    if isinstance(problem, gaierror):
        # A resolver that cannot open its files reports an unknown name.
        try:
            os.close(os.open(os.devnull, os.O_RDONLY))
        except OSError as reason:
            return reason.errno == errno.EMFILE
    if isinstance(problem, OSError) and problem.errno == errno.EMFILE:
        return True
    return problem is not None and _lacks_files(problem.__cause__ or problem.__context__)


def _has_reports(error: TidemarkError, lines: int) -> bool:
    """An error of the whole request looks like one report, but lacks Kafka's error, or is a denial or an outage."""
    answer = error._answer
    is_report = b'"kafka_error":' in answer or answer.startswith(b'{"error_code":200,')
    has_all = answer.startswith(b'{"successes":') or (is_report and len(answer.splitlines()) == lines)
    return has_all and error.status not in (401, 403, 429, 503)


def is_outage(error: TidemarkError) -> bool:
    return error._is_temporary or error.status == 500


class Http:
    """Thread-safe."""

    def __init__(self, url: str, login: Login, ca: str | None, timeout_s: float) -> None:
        self.timeout_s = timeout_s
        self._root = re.sub(r"/v3/clusters/[^/]+$", "", url)
        self._cluster = url.removeprefix(self._root)
        self._login = login
        self._connections = Connections(self._root, ca)
        self._has_answered = False

    def deadline(self, wait_ms: int = 0) -> float:
        """The time for which a request asks the server to wait comes on top."""
        return time.monotonic() + self.timeout_s + wait_ms / 1000

    def json(
        self,
        method: str,
        path: str,
        body: Any = None,
        *,
        headers: dict[str, str] | None = None,
        repeatable: bool = True,
        root: bool = False,
        deadline: float | None = None,
        cancellation: Cancellation | None = None,
    ) -> Any:
        sent = b"" if body is None else to_json(body).encode(errors="backslashreplace")
        deadline = deadline or self.deadline()
        answer = self.send(method, path, sent, headers or {}, repeatable, deadline, root, cancellation)
        return self.parse(answer) if answer else None

    def parse(self, answer: bytes) -> Any:
        try:
            return json.loads(answer)
        except ValueError:
            raise self.strange_answer() from None

    def strange_answer(self) -> TidemarkError:
        error = TidemarkError(f"{self._root} does not respond like Tidemark's HTTP API. Check the URL.")
        error._may_have_applied = True
        return error

    def write(
        self, path: str, body: bytes, lines: int, headers: dict[str, str], repeatable: bool, deadline: float
    ) -> bytes:
        """Returns the reports of a write, also if they come with the status of an error.

        `lines` is the number of records, or 0 for the route with lists.
        """
        try:
            return self.send("POST", path, body, headers, repeatable, deadline)
        except TidemarkError as error:
            if not _has_reports(error, lines):
                raise
            return error._answer

    def send(
        self,
        method: str,
        path: str,
        body: bytes,
        headers: dict[str, str],
        repeatable: bool,
        deadline: float,
        root: bool = False,
        cancellation: Cancellation | None = None,
    ) -> bytes:
        """Returns the body of a successful answer. A request that had no effect is always sent again."""
        path = path if root else self._find_cluster(deadline) + path
        may_have_applied = has_renewed = False
        attempt = 0
        while True:
            attempt += 1
            answer = self._attempt(method, path, body, headers, deadline, cancellation)
            if isinstance(answer, bytes):
                return answer
            error, asked_pause_s = answer
            # A token can expire on its way, and its function then gives a new one.
            if error.status == 401 and self._login.can_renew and not has_renewed:
                has_renewed = True
                continue
            is_undone = error._fields.get("error_code") in _NOTHING_STORED
            # An API of release 0.12.0 can store a part of a request with an idempotency key, and then respond with 503.
            may_have_applied |= error._may_have_applied or (repeatable and error.status == 503 and not is_undone)
            error._may_have_applied = may_have_applied
            pause = asked_pause_s + pause_s(attempt)
            is_safe = error._is_temporary and (repeatable or not may_have_applied)
            is_unheard_of = not self._has_answered and attempt >= _ATTEMPTS_BEFORE_CONTACT
            if not is_safe or is_unheard_of or not has_time_to_retry(pause, deadline):
                raise error
            (cancellation or time).sleep(pause)
            if cancellation and cancellation.is_cancelled:
                raise error

    def _find_cluster(self, deadline: float) -> str:
        if not self._cluster:
            try:
                clusters = self.parse(self.send("GET", "/v3/clusters", b"", {}, True, deadline, root=True))
                self._cluster = "/v3/clusters/" + segment(clusters["data"][0]["cluster_id"])
            except TidemarkError as error:
                # This is a new error, because the caller's own request was not sent.
                advice = " If you are not allowed to list clusters, end the URL with /v3/clusters/CLUSTER_ID."
                cause = self.strange_answer() if error.status == 404 else error
                is_denied = error.status == 403 and _CLOCK_ADVICE not in str(error)
                unsent = TidemarkError(f"{cause}{advice if is_denied else ''}", error.status)
                unsent._is_temporary = error._is_temporary
                raise unsent from None
            except (LookupError, TypeError):
                raise TidemarkError(str(self.strange_answer())) from None
        return self._cluster

    def _attempt(
        self,
        method: str,
        path: str,
        body: bytes,
        headers: dict[str, str],
        deadline: float,
        cancellation: Cancellation | None,
    ) -> bytes | tuple[TidemarkError, float]:
        """Returns the body, or the error and the seconds that the server asks to wait."""
        from urllib3 import Timeout, exceptions

        try:
            login = self._login.headers(method, self._root + path, body)
        except Exception as problem:  # noqa: BLE001
            unusable = TidemarkError(f"The credentials are not usable: {problem}")
            # A function that fetches them can fail once.
            unusable._is_temporary = not isinstance(problem, TidemarkError)
            return unusable, 0
        left_s = max(0.01, min(_ATTEMPT_S, deadline - time.monotonic()))
        try:
            with self._connections.borrow(cancellation) as connection:
                response = connection.urlopen(
                    method,
                    self._root + path,
                    body=body or None,
                    headers={"Content-Type": "application/json", "User-Agent": "tidemark-python", **headers, **login},
                    timeout=Timeout(total=left_s, connect=_CONNECT_S),
                    redirect=False,
                    preload_content=False,
                    enforce_content_length=True,
                )
                answer = bytearray()
                for chunk in response.stream(1 << 20):
                    answer += chunk
                    if len(answer) > _MAX_ANSWER_BYTES:
                        response.close()
                        return self.strange_answer(), 0
        except exceptions.HTTPError as problem:
            return self._unreachable(problem), 0
        self._has_answered = True
        if response.status // 100 == 2:
            return bytes(answer)
        asked = response.headers.get("Retry-After", "")
        date = response.headers.get("Date", "")
        refusal = self._refusal(f"{method} {path}", response.status, bytes(answer), login, date)
        return refusal, float(asked) if asked.isdecimal() else 0

    def _unreachable(self, problem: Exception) -> TidemarkError:
        from urllib3 import exceptions

        # These two can follow a request that was sent. An error among their causes may be one that the caller is handling.
        if not isinstance(problem, (exceptions.ReadTimeoutError, exceptions.ProtocolError)) and _lacks_files(problem):
            limit = f"{os.sysconf('SC_OPEN_MAX')} " if hasattr(os, "sysconf") else ""
            error = TidemarkError(
                f"This process has reached its limit of {limit}open files, and each connection needs one."
                ' Raise the limit, as with "ulimit -n 4096", or use fewer threads.'
            )
            error._is_temporary = True
            return error
        if isinstance(problem, exceptions.SSLError) and not self._has_answered:
            return TidemarkError(
                f"Cannot establish a TLS connection to {self._root}: {problem}. Check that the server uses TLS, and"
                " set TIDEMARK_CA to the certificate of its certificate authority."
            )
        if (
            isinstance(problem, exceptions.ProxyError)
            and "Tunnel connection failed" in str(problem)
            or isinstance(getattr(problem, "original_error", None), exceptions.ConnectTimeoutError)
        ):
            error = TidemarkError(f"The proxy cannot connect to {self._root}. Check HTTPS_PROXY and NO_PROXY.")
        elif isinstance(problem, (exceptions.ConnectTimeoutError, exceptions.LocationValueError)):
            error = TidemarkError(
                f'No server responds at {self._root}. Start one with "tidemark local", or correct TIDEMARK_URL.'
            )
        elif self._has_answered:
            error = TidemarkError(f"The connection to {self._root} was lost, or the request timed out.")
            error._may_have_applied = True
        elif isinstance(problem, exceptions.ReadTimeoutError):
            error = TidemarkError(
                f"{self._root} sent no response within the timeout. It may be starting or overloaded."
            )
            error._may_have_applied = True
        else:
            error = self.strange_answer()
        error._is_temporary = True
        return error

    def _refusal(self, call: str, status: int, answer: bytes, login: dict[str, str], date: str) -> TidemarkError:
        may_be_reports = answer.startswith((b'{"error_code":', b'{"successes":'))
        try:
            # Of the reports of a write, the first stands for all.
            fields = dict(json.loads(answer.partition(b"\n")[0] if may_be_reports else answer))
            if may_be_reports:
                fields = dict((fields.get("failures") or [fields])[0])
        except (ValueError, TypeError):
            fields = {}
        is_own = "error_code" in fields
        message = str(fields.get("message", fields.get("Message", "")))
        # A gateway can repeat the request's headers in its message.
        for name in ("Authorization", "X-Amz-Security-Token"):
            if name in login:
                message = message.replace(login[name].rpartition(" ")[2], "…")
        reason = message.partition("\n")[0].rstrip(".") or "no reason given"
        if status == 401 or (status == 403 and not is_own):
            names_clock = re.match("Signature (expired|not yet current)", reason)
            is_clock = names_clock or (status == 403 and _blames_clock(date, login))
            advice = _CLOCK_ADVICE if is_clock else self._login.advice
            message = f"{self._root} rejected {call} with status {status} ({reason}). {advice}"
        elif status == 407:
            message = "The proxy rejected the credentials. Check the user and the password in HTTP_PROXY."
        elif status // 100 == 3:
            message = f"{self._root} returned a redirect, which the client does not follow. Use the final URL."
        elif not is_own and status in (404, 405):
            message = f"{self._root} does not have Tidemark's route {call}. Check the URL."
        elif not is_own:
            message = f"{self._root} responded to {call} with status {status} ({reason})."
        error = TidemarkError(message, status, fields.get("kafka_error"))
        error._fields = fields if is_own else {}
        error._answer = answer if may_be_reports else b""
        error._is_temporary = status in (429, 502, 503, 504) or (status == 500 and not is_own)
        # A gateway also answers 503 when it stops waiting for a function that goes on.
        error._may_have_applied = status >= 500 and not (status == 503 and is_own)
        return error
