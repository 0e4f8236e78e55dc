"""How far a read has come. The text of a cursor is the same in the clients of all languages."""

from __future__ import annotations

import json
from base64 import urlsafe_b64decode, urlsafe_b64encode
from typing import Any, NamedTuple

from ._errors import TidemarkError
from ._json import to_json
from ._log import warn

KEYS = ("key", "exact_key")
_SELECTION = ("filters", "partition", "search")


class Cursor(NamedTuple):
    topic: str
    query: dict[str, Any]
    token: str | None
    """Names the page to fetch; None for the first one."""
    seen: dict[int, int]
    """The last offset that was returned from each partition. A page that is fetched again has these records too."""
    caught_up: bool
    """Whether the page of the token begins with a look at the present end. Others go on to an end that was fixed before."""

    def text(self) -> str:
        return urlsafe_b64encode(to_json(self._asdict()).encode()).decode().rstrip("=")


def parse_cursor(topic: str, given: str | bytes, asked: dict[str, Any]) -> Cursor:
    """Bytes come from the header of a record. `asked` is the query of this call."""
    try:
        text = given.decode() if isinstance(given, bytes) else given
        saved = json.loads(urlsafe_b64decode(text.strip() + "=="))
        seen = {int(partition): int(offset) for partition, offset in saved["seen"].items()}
        cursor = Cursor(saved["topic"], dict(saved["query"]), saved["token"], seen, saved.get("caught_up", False))
    except (ValueError, LookupError, TypeError, AttributeError):
        raise TidemarkError("The cursor is damaged. Pass it exactly as a record gave it.") from None
    if cursor.topic != topic:
        raise TidemarkError(f"The cursor is for the topic {cursor.topic}, not for {topic}.")
    if any(name in asked and asked[name] != cursor.query.get(name) for name in KEYS):
        raise TidemarkError("The cursor is not for this key. Give the key as the first read did, or no cursor.")
    plain = json.loads(to_json(asked))
    if ignored := [name for name in _SELECTION if name in plain and plain[name] != cursor.query.get(name)]:
        warn(f"A cursor keeps the selection of its first read, so this call ignores: {', '.join(ignored)}.")
    return cursor


class PageCursors:
    """Makes the cursors of one page when they are asked for. It keeps no content, because each record refers to it."""

    def __init__(self, start: Cursor, page: dict[str, Any]) -> None:
        # With its own token, a first page can be fetched again, and then reports what was deleted meanwhile.
        self._start = start._replace(token=page["page_token"], caught_up=False) if "page_token" in page else start
        self._end = start._replace(token=page.get("next_page_token"), caught_up=page.get("caught_up", False))
        self._places = [(fields["partition_id"], fields["offset"]) for fields in page["data"]]
        # The last result. In the order of the page, each cursor takes one step from there.
        self._last = (0, start.seen)

    def after(self, count: int) -> Cursor:
        """Returns the cursor after so many records of the page."""
        done, known = self._last if self._last[0] <= count else (0, self._start.seen)
        seen = dict(known)
        # Newest first, the offsets below those of this page are still to come.
        for partition, offset in () if "order" in self._start.query else self._places[done:count]:
            if offset > seen.get(partition, -1):
                seen[partition] = offset
        self._last = (count, seen)
        return (self._end if count == len(self._places) else self._start)._replace(seen=seen)
