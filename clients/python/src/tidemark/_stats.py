"""Reads the pages of a question, and merges their groups."""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Iterable
from datetime import date, datetime, timedelta, timezone, tzinfo
from typing import TYPE_CHECKING, Any, NamedTuple

from ._errors import RecordsLost, TidemarkError
from ._http import Http
from ._log import warn
from ._pages import Page, Pages, held_back_of
from ._read import OnLost
from ._splits import plan_tokens

if TYPE_CHECKING:
    from decimal import Decimal

_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_NUMBER = r"-?[0-9]{1,100}(\.[0-9]{1,100})?"
_LOCAL_TIME = r"\d{4}-\d\d-\d\d([Tt ][\d:.]+)?"
_LOSSES = {
    "lost": "were deleted before the read reached them",
    "too_large": "are too large, cannot be decoded, or have too long a name for a group",
}
# A number has up to 400 digits and an exponent of 400, so no sum is rounded.
_EXACT_DIGITS = 2000
# A float has no more digits.
_AVERAGE_DIGITS = 17
# The names and last values may have so many characters for each group that is allowed.
_CHARS_PER_GROUP = 1000


class Numbers(NamedTuple):
    """The numbers in one field. Only the average is rounded, to 17 digits."""

    count: int  # type: ignore[assignment]
    sum: Decimal
    min: Decimal
    max: Decimal
    average: Decimal


class Group(NamedTuple):
    """The records that have one time and the same names. Each dict has the fields that the call has named."""

    time: datetime | None
    """The start of the unit, in the zone of the call."""
    names: dict[str, str | None]
    count: int  # type: ignore[assignment]
    numbers: dict[str, Numbers | None]
    last: dict[str, Any]


class Stats(list[Group]):
    """The groups by time, and then by their names. A call with neither has one group, also for no records."""

    def __init__(self, groups: Iterable[Group], uncompared: int, held_back: dict[int, int]) -> None:
        super().__init__(groups)
        self.uncompared = uncompared
        """How many records have a value that could not be added or compared."""
        self.held_back = held_back
        """For each partition, how many offsets are left out because a transaction is open."""


class StatsRead:
    """Is used once. Its threads merge one page at a time, in any order."""

    def __init__(
        self, http: Http, path: str, topic: str, query: dict[str, Any], max_groups: int, on_lost: OnLost | None
    ) -> None:
        # Most programs never get here, and the import would slow their start.
        from decimal import Context

        self._exact, self._rounded = Context(_EXACT_DIGITS), Context(_AVERAGE_DIGITS)
        self._http, self._path, self._pages = http, path, Pages(http, path)
        self._topic, self._query, self._max_groups, self._on_lost = topic, query, max_groups, on_lost
        self._lock = threading.Lock()
        self._groups: dict[tuple[Any, ...], dict[str, Any]] = {}
        self._chars = 0
        self._uncompared = 0
        self._example: dict[str, str] = {}
        self._zone = _zone_of(query["stats"]["zone"] or "UTC")

    def read(self, max_parallel: int | None) -> Stats:
        if not (self._query["stats"]["by"] or self._query["stats"]["group_by"]):
            self._merge({"group": [], "count": 0, "numbers": []})
        first = self._add(self._pages.fetch(self._query, False) or {})
        token = first.get("next_page_token")
        width = min(first.get("max_parallel", 1), max_parallel or first.get("max_parallel", 1))
        if width > 1:
            self._read_splits(plan_tokens(self._pages, self._query | {"page_token": token}), width)
        else:
            self._read_chain(self._pages, token)
        if self._uncompared:
            warn(
                f"In {self._topic}, {self._uncompared} of the records have a value that could not be added or compared,"
                f" such as {self._example['value']!r} in {self._example['field']}."
                " A sum takes only numbers, and a record counts only if it meets the conditions."
                " To see such values, group by that field, or ask for its last value."
            )
        groups = [self._group(self._groups[key]) for key in sorted(self._groups, key=self._order)]
        counted = [group for group in groups if group.count]
        for part in ("names", "numbers", "last") if counted else ():
            for field in getattr(counted[0], part):
                if all(getattr(group, part)[field] is None for group in counted):
                    warn(f"In {self._topic}, no group has a value for the field {field}.")
        return Stats(groups, self._uncompared, held_back_of(first))

    def _read_splits(self, tokens: list[str], width: int) -> None:
        from concurrent.futures import ThreadPoolExecutor, as_completed

        splits = [(Pages(self._http, self._path, is_split=True), token) for token in tokens]
        with ThreadPoolExecutor(width, "tidemark-split") as threads:
            try:
                for split in as_completed([threads.submit(self._read_chain, *each) for each in splits]):
                    split.result()
            finally:
                # The waiting splits go first, so that a thread that becomes free begins none of them.
                for pages, _ in reversed(splits):
                    pages.cancellation.cancel()

    def _read_chain(self, pages: Pages, token: str | None) -> None:
        while token and (page := pages.fetch(self._query | {"page_token": token}, False)):
            token = self._add(page).get("next_page_token")

    def _add(self, page: Page) -> Page:
        uncompared = page.get("uncompared", {})
        with self._lock:
            self._uncompared += uncompared.get("count", 0)
            self._example = self._example or uncompared.get("example", {})
            for name, reason in _LOSSES.items():
                for each in page.get(name, ()):
                    lost = RecordsLost(
                        self._topic, each["partition_id"], each["from_offset"], each["to_offset"], reason
                    )
                    if self._on_lost is None:
                        raise lost
                    self._on_lost(lost)
            for part in page["groups"]:
                self._merge(part)
        return page

    def _merge(self, part: dict[str, Any]) -> None:
        key = (part.get("time"), *part["group"])
        if key not in self._groups:
            self._groups[key] = {"key": key, "count": 0, "numbers": {}, "last": ((), [])}
            self._chars += _chars_of(part["group"])
        group = self._groups[key]
        group["count"] += part["count"]
        for index, more in enumerate(part["numbers"]):
            if more["count"]:
                total, least, most = (self._exact.create_decimal(more[name]) for name in ("sum", "min", "max"))
                count, before, low, high = group["numbers"].get(index, (0, 0, least, most))
                total = self._exact.add(before, total)
                group["numbers"][index] = (count + more["count"], total, min(low, least), max(high, most))
        if last := part.get("last"):
            place = (last["timestamp"], last["partition_id"], last["offset"])
            if place > group["last"][0]:
                self._chars += _chars_of(last["values"]) - _chars_of(group["last"][1])
                group["last"] = (place, last["values"])
        if len(self._groups) > self._max_groups:
            raise _too_many(f"{self._max_groups} groups")
        if self._chars > (limit := _CHARS_PER_GROUP * self._max_groups):
            raise _too_many(f"{limit} characters in the names and last values of the groups")

    def _order(self, key: tuple[Any, ...]) -> list[tuple[Any, ...]]:
        """Numbers go by their size, then come texts, and last the missing name."""
        return [(key[0] is None, key[0] or 0)] + [
            (2,) if name is None else (0, self._exact.create_decimal(name), name) if _is_number(name) else (1, name)
            for name in key[1:]
        ]

    def _group(self, merged: dict[str, Any]) -> Group:
        question, (time, *names) = self._query["stats"], merged["key"]
        numbers: dict[str, Numbers | None] = dict.fromkeys(question["numbers"])
        for index, (count, total, least, most) in merged["numbers"].items():
            # The zeros at the end of a sum would depend on the pages.
            plain = self._exact.add(self._exact.normalize(total), 0)
            numbers[question["numbers"][index]] = Numbers(count, plain, least, most, self._rounded.divide(plain, count))
        last = dict.fromkeys(question["last"]) | dict(
            zip(question["last"], map(json.loads, merged["last"][1]), strict=False)
        )
        try:
            start = None if time is None else (_EPOCH + timedelta(milliseconds=time)).astimezone(self._zone)
        except OverflowError:
            raise TidemarkError(
                f"Some records have the time {time}, which as milliseconds is too late for a datetime."
                ' Leave them out with end="9999-01-01".'
            ) from None
        if start and start.fold:
            # Within one zone, Python takes both passes of a repeated hour as equal.
            start = start.astimezone(timezone(start.utcoffset() or timedelta()))
        return Group(start, dict(zip(question["group_by"], names, strict=True)), merged["count"], numbers, last)


def local_range(start: object, end: object) -> dict[str, str]:
    """Returns the ends that name no zone. The API reads them in the zone of the question."""
    texts = {name: str(time).strip() for name, time in (("from", start), ("to", end)) if isinstance(time, str | date)}
    return {name: text for name, text in texts.items() if re.fullmatch(_LOCAL_TIME, text)}


def _zone_of(name: str) -> tzinfo:
    """Takes what the API takes: an offset, or a name in any letter case."""
    if offset := re.fullmatch(r"(?i)Z|(?:UTC?|GMT)?(?:([+-])(\d\d?)(?::?(\d\d))?)?", name):
        sign, hours, minutes = offset.groups("0")
        return timezone(timedelta(hours=int(hours), minutes=int(minutes)) * (-1 if sign == "-" else 1))
    from zoneinfo import ZoneInfo, ZoneInfoNotFoundError, available_timezones

    try:
        return ZoneInfo(name)
    except (ZoneInfoNotFoundError, OSError, ValueError):
        for known in available_timezones():
            if known.lower() == name.lower():
                return ZoneInfo(known)
    raise ValueError(
        f"The zone {name!r} is not known. Give a name such as Europe/Berlin, or an offset such as -05:00."
        " On Windows, Python needs the package tzdata for names."
    )


def _chars_of(texts: list[str | None]) -> int:
    return sum(len(text) for text in texts if text)


def _too_many(excess: str) -> TidemarkError:
    return TidemarkError(
        f"There are more than {excess}. Ask for a larger unit of time, fewer fields or fewer records, or raise max_groups."
    )


def _is_number(name: str) -> bool:
    return re.fullmatch(_NUMBER, name) is not None
