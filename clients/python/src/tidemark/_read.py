"""Reads time ranges page by page, and follows a topic."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any, Literal

from ._condition import Witness
from ._cursor import ENDED, Cursor, PageCursors
from ._errors import RecordsLost, TidemarkError
from ._log import warn_once
from ._pages import Page, Pages, held_back_of
from ._records import NO_CURSOR, Form, TopicRecord

OnLost = Callable[[RecordsLost], object]

_PAUSE_MS = 1000
_SECOND_LOOP = (
    "A read can be iterated only once, because a second loop would miss records. Keep them in a list, or read again."
)


class Records(Iterator[TopicRecord]):
    """The records of `read` or `follow`, which can be iterated once. Other threads may use `cursor` and `close`."""

    def __init__(
        self, pages: Pages, start: Cursor, form: Form, on_lost: OnLost | None, follows: bool, limit: int | None = None
    ) -> None:
        self._pages = pages
        self._form = form
        self._on_lost = on_lost
        self._follows = follows
        # Forwards, only the API's own following gives a token at the end.
        self._can_resume = not pages.is_split and (start.is_backward or "to" not in start.query)
        self._left = limit
        self._is_ended = start.token == ENDED
        self._outcome: Literal["exhausted", "failed"] | None = None
        self._has_looped = False
        self._start = start
        self._page: Page = {"data": []}
        self._is_reported = True
        self._knows_the_end = start.caught_up
        # How many records were not new. Backwards, only those since the last new one count.
        self._skipped = 0
        self._pages_with_records = 0
        self._held_back: dict[int, int] = {}
        self._uncompared = 0
        self._witness = Witness(start, pages.is_split)
        # The cursors of the page, and how many of its records are done. Other threads get both in one step.
        self._place: tuple[PageCursors | None, int] = (None, 0)

    @property
    def cursor(self) -> str:
        """A string with which `read` or `follow` resumes after the last record that was returned.

        It also advances while no record matches. The cursor of a newest-first read is only valid for another
        newest-first read.
        """
        if not self._can_resume:
            raise TidemarkError(NO_CURSOR)
        return self._position().text()

    @property
    def held_back(self) -> dict[int, int]:
        """For each partition, how many offsets the read omits because a transaction is open.

        It includes only partitions whose omitted records may be in the time range, and is empty until the iteration has
        started.
        """
        return dict(self._held_back)

    @property
    def uncompared(self) -> int:
        """How many records the read has skipped so far, because it could not parse them or compare their value."""
        return self._uncompared

    def close(self) -> None:
        """Ends the iteration, and cancels any request in progress."""
        self._is_ended = True
        self._pages.cancellation.cancel()

    def __iter__(self) -> Iterator[TopicRecord]:  # noqa: PYI034
        self._check_new_loop(self._has_looped)
        self._has_looped = True
        # Unlike this object, the iterator can be passed on after its end, as to islice.
        return iter(self.__next__, None)

    def __next__(self) -> TopicRecord:
        try:
            while (record := self._take()) is None:
                if not self._turn_page():
                    raise StopIteration
        except BaseException as end:
            self._end_loop(isinstance(end, StopIteration))
            raise
        return record

    def __enter__(self) -> Records:  # noqa: PYI034 Python 3.10 lacks Self
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __del__(self) -> None:
        self.close()

    def _check_new_loop(self, has_looped: bool) -> None:
        """Refuses a loop over a read that has ended, because it would look like one over an empty read."""
        if self._outcome == "exhausted":
            misses_records = has_looped
        else:
            misses_records = self._outcome == "failed" or (self._is_ended and self._witness.has_given_a_record)
        if misses_records:
            raise TidemarkError(_SECOND_LOOP)

    def _end_loop(self, is_exhausted: bool) -> None:
        self._outcome = self._outcome or ("exhausted" if is_exhausted else "failed")
        self.close()

    def _position(self) -> Cursor:
        cursors, done = self._place
        return cursors.after(done) if cursors else self._start

    def _fix_start(self) -> None:
        """Replaces "latest" by the present end. The page there is always empty."""
        if self._start.token == "latest" and (page := self._pages.fetch(self._request(self._start, None), False)):
            self._start = self._start._replace(token=page["next_page_token"])

    def _take(self) -> TopicRecord | None:
        """Returns the next record of the page. Never waits."""
        if self._is_ended or self._left == 0:
            return None
        if not self._is_reported:
            self._begin_page()
        data = self._page["data"]
        cursors, done = self._place
        while done < len(data):
            record = TopicRecord(self._start.topic, data[done], self._form)
            is_new = self._start.is_new(record.partition, record.offset)
            is_whole = "too_large" not in data[done]
            if is_new and not is_whole:
                reason = "are too large for HTTP, and only a Kafka client can read them"
                self._lose(record.partition, record.offset, record.offset + 1, reason)
            done += 1
            self._place = (cursors, done)
            if is_new and is_whole:
                record._place_in_read = (cursors, done) if cursors and self._can_resume else None
                self._left = self._left and self._left - 1
                self._witness.has_given_a_record = True
                if self._skipped and self._start.is_backward:
                    self._skipped = 0
                return record
            self._skipped += not is_new
        return None

    def _begin_page(self) -> None:
        """The cursor moves into a page only when the program knows what was lost before it."""
        for lost in self._page.get("lost", ()):
            start, end = self._start.unseen(lost["partition_id"], lost["from_offset"], lost["to_offset"])
            self._lose(lost["partition_id"], start, end, "were deleted before the read reached them")
        if "uncompared" in self._page:
            self._uncompared += self._page["uncompared"]["count"]
            _check_uncompared(self._start, self._page["uncompared"])
        if "end_offsets" in self._page:
            self._held_back = held_back_of(self._page)
        self._witness.see(self._page)
        self._place = (PageCursors(self._start, self._page), 0)
        self._is_reported = True

    def _turn_page(self) -> bool:
        """Waits for the next page. Returns False at the end; an empty page is not the end."""
        if self._is_ended or self._left == 0:
            return False
        if self._place[0]:
            if self._is_last(self._page):
                self._witness.has_ended = True
                return False
            if self._follows and self._page.get("caught_up"):
                self._pages.cancellation.sleep(self._page.get("retry_after_ms", _PAUSE_MS) / 1000)
        start = self._position()
        page = self._pages.fetch(self._request(start, self._left), start.token is not None)
        if page is None:
            return False
        self._knows_the_end |= start.caught_up
        self._start, self._page, self._is_reported = start, page, False
        self._fetch_ahead(page)
        return True

    def _is_last(self, page: Page) -> bool:
        is_at_end = bool(page.get("caught_up")) and self._knows_the_end and not self._follows
        return is_at_end or "next_page_token" not in page

    def _fetch_ahead(self, page: Page) -> None:
        """Begins when the program has gone on to a second page, so a small read costs no further request."""
        self._pages_with_records += bool(page["data"])
        left = None if self._left is None else self._left - len(page["data"])
        has_more = "next_page_token" in page and not page.get("caught_up") and (left is None or left > 0)
        if self._pages_with_records > 1 and page["data"] and has_more:
            self._pages.fetch_ahead(self._request(self._start._replace(token=page["next_page_token"]), left))

    def _request(self, start: Cursor, left: int | None) -> dict[str, Any]:
        # Small pages would take long to pass what an earlier run has seen. Backwards they only double, because
        # each later step of a scroll would fetch a full page again.
        if left is not None and self._skipped:
            left = max(left, self._skipped) if start.is_backward else None
        follow = self._can_resume and not start.is_backward
        return {**start.query, "follow": follow, "page_token": start.token, "limit": left}

    def _lose(self, partition: int, start: int, end: int, reason: str) -> None:
        if start < end:
            self._witness.has_lost = True
            lost = RecordsLost(self._start.topic, partition, start, end, reason)
            if self._on_lost is None:
                raise lost
            self._on_lost(lost)


def _check_uncompared(start: Cursor, uncompared: dict[str, Any]) -> None:
    example, mark = uncompared["example"], start.query.get("decimal_mark")
    search = f"on {example['field']}" + (f" with a decimal {mark}" if mark else "")
    if example["expected"] == "fields":
        warn_once(
            f"In {start.topic}, the read skips records that might match, but could not be parsed or compared",
            f": {uncompared['count']} so far, such as {example['value']!r}. Specify their format with parse.",
        )
        return
    warn_once(
        f"In {start.topic}, the filters {search} skip records whose value could not be compared",
        f": {uncompared['count']} so far, such as {example['value']!r}.",
    )
