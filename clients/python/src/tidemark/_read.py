"""Reads time ranges page by page, and follows a topic."""

from __future__ import annotations

import json
import time
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Callable, Iterator
from typing import Any

from ._errors import RecordsLost, TidemarkError
from ._http import OUTAGE_PAUSE_S, Http, is_outage, lacks_field
from ._log import warn
from ._records import Form, TopicRecord

OnLost = Callable[[RecordsLost], object]

# Text comes as it is, and all else as base64. So the stored bytes are known, and records with a schema are decoded too.
FORMATS = {"key_format": "string", "value_format": "string"}

_PAUSE_MS = 1000


class Reader:
    def __init__(
        self,
        http: Http,
        path: str,
        topic: str,
        form: Form,
        on_lost: OnLost | None,
        max_wait_ms: int,
        keeps_trying: bool,
    ) -> None:
        self._http = http
        self._path = path + "/records:read"
        self._topic = topic
        self._form = form
        self._on_lost = on_lost
        self._max_wait_ms = max_wait_ms
        self._keeps_trying = keeps_trying

    def read(self, query: dict[str, Any], limit: int | None) -> Iterator[TopicRecord]:
        token = None
        while limit is None or limit > 0:
            page = self._page({**query, "page_token": token, "limit": limit})
            for _, record in self._records(page, {}):
                yield record
            token = page.get("next_page_token")
            limit = None if limit is None else limit - len(page["data"])
            if token is None:
                return

    def follow(self, query: dict[str, Any], token: str | None, seen: dict[int, int]) -> Iterator[TopicRecord]:
        """`seen` has the last offset that was returned from each partition. A page that is fetched again has them."""
        if token == "latest":
            # The end must be the one at the call, and a generator begins later. This page is always empty.
            token = self._next_page(query, token)["next_page_token"]
        return self._follow(query, token, seen)

    def _follow(self, query: dict[str, Any], token: str | None, seen: dict[int, int]) -> Iterator[TopicRecord]:
        while True:
            page = self._next_page(query, token)
            cursors = _Cursors(self._topic, query, token, page, seen)
            for index, record in self._records(page, seen):
                record._cursor = (cursors.after, index)
                yield record
            seen = cursors.seen_up_to(len(page["data"]) - 1)
            token = page["next_page_token"]
            if page.get("caught_up"):
                time.sleep(page.get("retry_after_ms", _PAUSE_MS) / 1000)

    def _next_page(self, query: dict[str, Any], token: str | None) -> dict[str, Any]:
        while True:
            # Only a token names a page for good. The first page has none, so it gets no more than its last record.
            size = {"limit": 1} if token in (None, "latest") else {"max_wait_ms": self._max_wait_ms or None}
            try:
                return self._page({**query, "follow": True, "page_token": token, **size})
            except TidemarkError as error:
                if self._max_wait_ms and lacks_field(error, "max_wait_ms"):
                    self._max_wait_ms = 0
                elif self._keeps_trying and is_outage(error):
                    warn(f"The follower goes on after this error: {error}")
                    time.sleep(OUTAGE_PAUSE_S)
                else:
                    raise

    def _page(self, query: dict[str, Any]) -> dict[str, Any]:
        body = {**FORMATS, **{name: value for name, value in query.items() if value is not None}}
        page = self._http.json("POST", self._path, body, deadline=self._http.deadline(body.get("max_wait_ms", 0)))
        if not isinstance(page, dict) or page.get("kind") != "KafkaRecordPage":
            raise self._http.strange_answer()
        return page

    def _records(self, page: dict[str, Any], seen: dict[int, int]) -> Iterator[tuple[int, TopicRecord]]:
        for lost in page.get("lost", ()):
            start = max(lost["from_offset"], seen.get(lost["partition_id"], -1) + 1)
            self._lose(lost["partition_id"], start, lost["to_offset"], "were deleted before the read reached them")
        for index, fields in enumerate(page["data"]):
            record = TopicRecord(self._topic, fields, self._form)
            if record.offset <= seen.get(record.partition, -1):
                continue
            if "too_large" in fields:
                reason = "are too large for HTTP, and only a Kafka client can read them"
                self._lose(record.partition, record.offset, record.offset + 1, reason)
            else:
                yield index, record

    def _lose(self, partition: int, start: int, end: int, reason: str) -> None:
        if start < end:
            lost = RecordsLost(self._topic, partition, start, end, reason)
            if self._on_lost is None:
                raise lost
            self._on_lost(lost)


class _Cursors:
    """Makes the cursors of one page when they are asked for. It keeps no content, because each record refers to it."""

    def __init__(
        self, topic: str, query: dict[str, Any], token: str | None, page: dict[str, Any], seen: dict[int, int]
    ) -> None:
        self._fixed = {"topic": topic, "query": query}
        self._tokens = (token, page["next_page_token"])
        self._places = [(fields["partition_id"], fields["offset"]) for fields in page["data"]]
        self._before = seen
        # The last result. In the order of the page, each cursor takes one step from there.
        self._last = (-1, seen)

    def seen_up_to(self, index: int) -> dict[int, int]:
        done, known = self._last if self._last[0] <= index else (-1, self._before)
        seen = dict(known)
        for partition, offset in self._places[done + 1 : index + 1]:
            seen[partition] = max(offset, seen.get(partition, -1))
        self._last = (index, seen)
        return seen

    def after(self, index: int) -> str:
        token = self._tokens[index == len(self._places) - 1]
        cursor = {**self._fixed, "token": token, "seen": self.seen_up_to(index)}
        return urlsafe_b64encode(json.dumps(cursor, separators=(",", ":")).encode()).decode().rstrip("=")


def parse_cursor(topic: str, cursor: str) -> tuple[dict[str, Any], str, dict[int, int]]:
    try:
        saved = json.loads(urlsafe_b64decode(cursor.strip() + "=="))
        owner, seen = saved["topic"], {int(partition): int(offset) for partition, offset in saved["seen"].items()}
        parts = dict(saved["query"]), str(saved["token"]), seen
    except (ValueError, LookupError, TypeError, AttributeError):
        raise TidemarkError("The cursor is damaged. Pass it exactly as a record gave it.") from None
    if owner != topic:
        raise TidemarkError(f"The cursor is for the topic {owner}, not for {topic}.")
    return parts
