"""How far a read has come. The text of a cursor is the same in the clients of all languages."""

from __future__ import annotations

import json
from base64 import urlsafe_b64decode, urlsafe_b64encode
from typing import Any, NamedTuple

from ._errors import TidemarkError
from ._json import to_json

KEYS = ("key", "exact_key")
# The token of a read backwards that has nothing left.
ENDED = "ended"
# The options that set these fields of the API. Each other field belongs to the search.
OPTIONS = {"from": "start", "to": "end", "order": "newest_first", "isolation_level": "read_committed"}
# A read that resumes may change these. Without them, it keeps those of the cursor.
_CHANGEABLE = ("parse", "fields")


class Cursor(NamedTuple):
    topic: str
    query: dict[str, Any]
    token: str | None
    """Names the page to fetch; None for the first one."""
    seen: dict[int, int]
    """The last offset that was returned from each partition. A page that is fetched again has these records too.

    Backwards, each partition begins at its end in the first page. A partition that is missing was added later.
    """
    caught_up: bool
    """Whether the page of the token begins with a look at the present end. Others go on to an end that was fixed before."""
    topic_id: str | None = None
    """Only backwards, where a cursor inside the first page may have no token that names the topic."""

    @property
    def is_backward(self) -> bool:
        return "order" in self.query

    def unseen(self, partition: int, start: int, end: int) -> tuple[int, int]:
        """Returns the start and the end of those offsets that are still to come."""
        if not self.is_backward:
            return max(start, self.seen.get(partition, -1) + 1), end
        return start, min(end, self.seen.get(partition, 0)) if self.seen else end

    def is_new(self, partition: int, offset: int) -> bool:
        if "order" not in self.query:
            return offset > self.seen.get(partition, -1)
        return not self.seen or offset < self.seen.get(partition, 0)

    def text(self) -> str:
        fields = self._asdict()
        if self.is_backward:
            return encode({"back": fields})
        del fields["topic_id"]
        return encode(fields)


def encode(fields: dict[str, Any]) -> str:
    return urlsafe_b64encode(to_json(fields).encode()).decode().rstrip("=")


def decode(given: str | bytes) -> Any:
    """Bytes come from the header of a record."""
    text = given.decode() if isinstance(given, bytes) else given
    return json.loads(urlsafe_b64decode(text.strip() + "=="))


def parse_cursor(topic: str, given: str | bytes, asked: dict[str, Any]) -> Cursor:
    """`asked` is the query of this call, without the times that count from now."""
    try:
        saved = decode(given)
        saved = saved.get("back", saved)
        seen = {int(partition): int(offset) for partition, offset in saved["seen"].items()}
        caught_up, topic_id = saved.get("caught_up", False), saved.get("topic_id")
        cursor = Cursor(saved["topic"], dict(saved["query"]), saved["token"], seen, caught_up, topic_id)
    except (ValueError, LookupError, TypeError, AttributeError):
        raise TidemarkError("The cursor is not valid. Pass it exactly as it was returned.") from None
    if cursor.topic != topic:
        raise TidemarkError(f"The cursor is for the topic {cursor.topic}, not for {topic}.")
    if cursor.is_backward != ("order" in asked):
        raise ValueError(
            "The cursor goes backward, so it requires a newest-first read."
            if cursor.is_backward
            else "The cursor goes forward, so it cannot be used in a newest-first read."
        )
    plain = json.loads(to_json(asked))
    changed = {name: plain.pop(name) for name in _CHANGEABLE if name in plain}
    search = cursor.query.keys() - OPTIONS.keys() - set(_CHANGEABLE)
    # A call may leave out each time, and the whole search.
    names = {*plain, *(search if plain.keys() - OPTIONS.keys() else ())}
    if others := sorted(OPTIONS.get(name, name) for name in names if plain.get(name) != cursor.query.get(name)):
        raise TidemarkError(
            f"The cursor belongs to a read that differs in: {', '.join(others)}."
            " Use the same options as that read, or omit the cursor."
        )
    return cursor._replace(query=cursor.query | changed)


def _with_ends(start: Cursor, page: dict[str, Any]) -> Cursor:
    """Keeps the ends of the first page of a read backwards. If that page is fetched again, it can have newer records."""
    if start.topic_id and start.topic_id != page.get("topic_id", start.topic_id):
        raise TidemarkError("The topic was deleted and created again. Omit the cursor to start again.")
    if not start.caught_up:
        return start
    ends = {each["partition_id"]: each["offset"] for each in page.get("end_offsets", ())}
    return start._replace(seen=ends, caught_up=False, topic_id=page.get("topic_id"))


def _checked(start: Cursor, page: dict[str, Any]) -> Cursor:
    """The server checks only the token. A cursor from inside a page is further, and would skip new records."""
    ends = {each["partition_id"]: each["offset"] for each in page.get("end_offsets", ())}
    for partition, offset in start.seen.items():
        if ends and offset >= ends.get(partition, 0):
            raise TidemarkError(
                f"The cursor is beyond the end of partition {partition}. The log was probably restored from a backup."
                " Omit the cursor, and start again at a time before the backup."
            )
    return start


class PageCursors:
    """Makes the cursors of one page when they are asked for. It keeps no content, because each record refers to it."""

    def __init__(self, start: Cursor, page: dict[str, Any]) -> None:
        start = _with_ends(start, page) if start.is_backward else _checked(start, page)
        next_token = page.get("next_page_token", ENDED if start.is_backward else None)
        # With its own token, a first page can be fetched again, and then reports what was deleted meanwhile.
        self._start = start._replace(token=page["page_token"], caught_up=False) if "page_token" in page else start
        self._end = start._replace(token=next_token, caught_up=page.get("caught_up", False))
        self._places = [(fields["partition_id"], fields["offset"]) for fields in page["data"]]
        # The last result. In the order of the page, each cursor takes one step from there.
        self._last = (0, start.seen)

    def after(self, count: int) -> Cursor:
        """Returns the cursor after so many records of the page."""
        done, known = self._last if self._last[0] <= count else (0, self._start.seen)
        seen = dict(known)
        is_backward = self._start.is_backward
        for partition, offset in self._places[done:count]:
            last = seen.get(partition, -1)
            if offset < last if is_backward else offset > last:
                seen[partition] = offset
        self._last = (count, seen)
        return (self._end if count == len(self._places) else self._start)._replace(seen=seen)
