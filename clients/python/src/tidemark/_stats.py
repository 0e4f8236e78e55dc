"""Reads the pages of a stats query, and turns their rows into groups."""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta, timezone, tzinfo
from functools import cache
from typing import TYPE_CHECKING, Any, NamedTuple

from ._errors import RecordsLost, TidemarkError
from ._http import Http
from ._log import warn
from ._pages import Page, Pages, held_back_of
from ._read import OnLost
from ._splits import plan_tokens
from ._times import local_text

if TYPE_CHECKING:
    from decimal import Decimal

_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_LOSSES = {
    "lost": "were deleted before the read reached them",
    "too_large": "are too large, cannot be decoded, or have a group key that is too long",
}
# For each argument of `stats` that names fields, the results that the API must give.
_KINDS = {
    "numbers": ("numbers", "sum", "min", "max"),
    "last": ("last",),
    "percentiles": ("tally",),
    "distinct": ("distinct",),
}


class Numbers(NamedTuple):
    """The numbers in one field. Only the average is rounded, to 17 digits."""

    count: int  # type: ignore[assignment]
    sum: Decimal
    min: Decimal
    max: Decimal
    average: Decimal


class Group(NamedTuple):
    """The records with the same time bucket and group key. Each dict has the fields that the call requested."""

    time: datetime | None
    """The start of the time bucket, in the time zone of the call."""
    names: dict[str, str | None]
    count: int  # type: ignore[assignment]
    numbers: dict[str, Numbers | None]
    last: dict[str, Any]
    percentiles: dict[str, dict[float, Decimal] | None]
    """By field, and then by percent."""
    distinct: dict[str, int]


class Stats(list[Group]):
    """The groups, sorted by time and group key. Without `by` and `group_by`, there is always exactly one group."""

    def __init__(
        self, groups: Iterable[Group], uncompared: int, held_back: dict[int, int], digits: int | None = None
    ) -> None:
        super().__init__(groups)
        self.uncompared = uncompared
        """How many records have a value that could not be aggregated or compared."""
        self.held_back = held_back
        """For each partition, how many offsets are left out because a transaction is open."""
        self.digits = digits
        """The significant digits to which the percentiles are rounded. It is None if they are exact."""


class Aggregation(NamedTuple):
    """The arguments of `stats` that decide its groups and results."""

    by: str | None
    zone: str | None
    group_by: list[str]
    numbers: list[str]
    last: list[str]
    percentiles: dict[str, list[float]]
    distinct: list[str]
    digits: int | None

    def results(self) -> list[tuple[str, str]]:
        """Returns the kind and the field of each cell in a row."""
        return [(kind, field) for name, kinds in _KINDS.items() for field in getattr(self, name) for kind in kinds]

    def for_api(self) -> dict[str, Any]:
        results = [{kind: field} for kind, field in self.results()]
        return {"by": self.by, "zone": self.zone, "group_by": self.group_by, "results": results, "digits": self.digits}


def fields_of(given: str | Sequence[str]) -> list[str]:
    return [given] if isinstance(given, str) else list(dict.fromkeys(given))


def _is_unparsed(example: dict[str, str]) -> bool:
    return example.get("expected") == "fields"


def percents_of(given: Mapping[str, float | Sequence[float]] | None) -> dict[str, list[float]]:
    example = 'such as percentiles={"ms": [50, 99.9]}'
    if not isinstance(given or {}, Mapping):
        raise TypeError(f"percentiles needs a dict from fields to percents, {example}.")
    percents = {field: list(each) if isinstance(each, Iterable) else [each] for field, each in (given or {}).items()}
    for field, each in percents.items():
        if not each or any(isinstance(percent, str | bool | None) or not 0 <= percent <= 100 for percent in each):
            raise ValueError(f"The percentiles of {field} need numbers from 0 to 100, {example}.")
    return percents


class StatsRead:
    """Is used once. Its threads merge one page at a time, in any order."""

    def __init__(
        self,
        http: Http,
        path: str,
        topic: str,
        query: dict[str, Any],
        asked: Aggregation,
        max_groups: int,
        on_lost: OnLost | None,
    ) -> None:
        # Most programs never get here, and the import would slow their start.
        from ._merge import RowMerge

        self._http, self._path, self._pages = http, path, Pages(http, path)
        self._topic, self._asked, self._on_lost = topic, asked, on_lost
        self._query = query | {"stats": asked.for_api()}
        self._lock = threading.Lock()
        self._merge = RowMerge(bool(asked.by) + len(asked.group_by), [kind for kind, _ in asked.results()], max_groups)
        self._uncompared = 0
        self._example: dict[str, str] = {}
        self._zone = _zone_of(asked.zone or "UTC")

    def read(self, max_parallel: int | None) -> Stats:
        first = self._add(self._pages.fetch(self._query, False) or {})
        token = first.get("next_page_token")
        width = min(first.get("max_parallel", 1), max_parallel or first.get("max_parallel", 1))
        if width > 1:
            self._read_splits(plan_tokens(self._pages, self._query | {"page_token": token}), width)
        else:
            self._read_chain(self._pages, token)
        if _is_unparsed(self._example):
            warn(
                f"In {self._topic}, {self._uncompared} of the records have a value that could not be parsed or"
                " compared. At least one is text that might count, but that matches none of the formats in parse,"
                f" such as {self._example['value']!r}."
            )
        elif self._uncompared and self._example["expected"] == "time":
            warn(
                f"In {self._topic}, {self._uncompared} of the records have a value that could not be compared,"
                f" such as {self._example['value']!r} in {self._example['field']}."
            )
        elif self._uncompared:
            warn(
                f"In {self._topic}, {self._uncompared} of the records have a value that could not be aggregated or"
                f" compared, such as {self._example['value']!r} in {self._example['field']}."
                " A sum takes only numbers, and a record counts only if it meets the conditions."
                " To see such values, group by that field, or ask for its last value."
            )
        groups = self._groups()
        for field in _empty_fields([group for group in groups if group.count]):
            warn(f"In {self._topic}, no group has a value for the field {field}.")
        return Stats(groups, self._uncompared, held_back_of(first), self._asked.digits)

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
            example = uncompared.get("example", {})
            if not self._example or _is_unparsed(example):
                self._example = example
            for name, reason in _LOSSES.items():
                for each in page.get(name, ()):
                    lost = RecordsLost(
                        self._topic, each["partition_id"], each["from_offset"], each["to_offset"], reason
                    )
                    if self._on_lost is None:
                        raise lost
                    self._on_lost(lost)
            self._merge.add(page["rows"])
        return page

    def _groups(self) -> list[Group]:
        from ._merge import percentiles_of, sum_and_average

        asked = self._asked
        column = {result: index for index, result in enumerate(asked.results(), 1)}
        start_of = cache(self._start_of)

        def numbers(cells: list[Any], field: str) -> Numbers | None:
            first = column["numbers", field]
            count, total, least, most = cells[first : first + 4]
            if not count:
                return None
            total, average = sum_and_average(total, count)
            return Numbers(count, total, least, most, average)

        def last(cells: list[Any], field: str) -> Any:
            cell = cells[column["last", field]]
            return json.loads(cell[3]) if cell else None

        def percentiles(cells: list[Any], field: str) -> dict[float, Decimal] | None:
            tally = cells[column["tally", field]]
            return percentiles_of(tally, asked.percentiles[field]) if tally else None

        return [
            Group(
                start_of(key[0]) if asked.by else None,
                dict(zip(asked.group_by, key[1:] if asked.by else key, strict=True)),
                cells[0],
                {field: numbers(cells, field) for field in asked.numbers},
                {field: last(cells, field) for field in asked.last},
                {field: percentiles(cells, field) for field in asked.percentiles},
                {field: len(cells[column["distinct", field]] or ()) for field in asked.distinct},
            )
            for key, cells in self._merge.sorted_groups()
        ]

    def _start_of(self, time: int | None) -> datetime | None:
        try:
            start = None if time is None else (_EPOCH + timedelta(milliseconds=time)).astimezone(self._zone)
        except OverflowError:
            raise TidemarkError(
                f"Some records have the time {time}, which as milliseconds is too late for a datetime."
                ' Exclude them with end="9999-01-01".'
            ) from None
        if start and start.fold:
            # Within one zone, Python takes both passes of a repeated hour as equal.
            start = start.astimezone(timezone(start.utcoffset() or timedelta()))
        return start


def _empty_fields(groups: list[Group]) -> list[str]:
    """Returns the fields for which none of the groups has a value."""
    empty = [
        field
        for part in ("names", *_KINDS)
        for field in (getattr(groups[0], part) if groups else ())
        if all(getattr(group, part)[field] == (0 if part == "distinct" else None) for group in groups)
    ]
    return list(dict.fromkeys(empty))


def local_range(start: object, end: object) -> dict[str, str]:
    """Returns the ends that name no zone. The API reads them in the time zone of the query."""
    return {name: text for name, time in (("from", start), ("to", end)) if (text := local_text(time))}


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
        f"The time zone {name!r} is not known. Pass a name such as Europe/Berlin, or an offset such as -05:00."
        " On Windows, Python needs the package tzdata for names."
    )
