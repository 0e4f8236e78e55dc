"""Merges the rows of the pages of `stats`. It is imported at the first such call, because `decimal` loads slowly."""

from __future__ import annotations

import re
from bisect import bisect_left
from collections.abc import Callable, Iterable, Sequence
from decimal import Context, Decimal
from itertools import accumulate
from math import ceil
from typing import Any

from ._errors import TidemarkError

_NUMBER = re.compile(r"-?[0-9]{1,100}(\.[0-9]{1,100})?")
# A number has up to 400 digits and an exponent of 400, so no sum is rounded.
_EXACT = Context(2000)
# A float has no more digits.
_AVERAGE = Context(17)
# Numbers that are no longer than this differ as floats too.
_FLOAT_CHARS = 15
# The limits for each group that is allowed.
_ENTRIES_PER_GROUP = 10
_CHARS_PER_GROUP = 1000

Key = tuple[Any, ...]


class RowMerge:
    """Takes pages in any order. A group is a list: its count, and a cell for each result, which is None without a value."""

    def __init__(self, key_width: int, kinds: Sequence[str], max_groups: int) -> None:
        """`key_width` is the number of columns before the count: the time, if there is one, and the names."""
        merges: dict[str, Callable[[Any, Any], Any]] = {
            "numbers": lambda old, new: (old or 0) + new,
            "sum": lambda old, new: Decimal(new) if old is None else _EXACT.add(old, Decimal(new)),
            "min": lambda old, new: Decimal(new) if old is None else min(old, Decimal(new)),
            "max": lambda old, new: Decimal(new) if old is None else max(old, Decimal(new)),
            "last": self._merge_last,
            "tally": self._merge_tally,
            "distinct": self._merge_distinct,
        }
        self._key_width, self._max_groups = key_width, max_groups
        self._merges = [(index, merges[kind]) for index, kind in enumerate(kinds, 1)]
        self._empty = [0] + [None] * len(kinds)
        self._entries = self._chars = 0
        self._has_percentiles = "tally" in kinds
        self._groups: dict[Key, list[Any]] = {} if key_width else {(): self._empty.copy()}

    def add(self, rows: Iterable[list[Any]]) -> None:
        width, groups = self._key_width, self._groups
        for row in rows:
            key = tuple(row[:width])
            group = groups.get(key)
            if group is None:
                group = groups[key] = self._empty.copy()
                for name in key:
                    if isinstance(name, str):
                        self._chars += len(name)
            group[0] += row[width]
            for index, merge in self._merges:
                if cell := row[width + index]:
                    group[index] = merge(group[index], cell)
        self._check_limits()

    def sorted_groups(self) -> Iterable[tuple[Key, list[Any]]]:
        # Python compares flat tuples much faster than nested ones, or lists.
        keys = sorted(self._groups, key=lambda key: sum(map(_rank_of, key), ()))
        return ((key, self._groups[key]) for key in keys)

    def _merge_last(self, old: list[Any] | None, new: list[Any]) -> list[Any]:
        """A cell begins with the timestamp, the partition and the offset, so the later one is the greater list."""
        if old and old > new:
            return old
        self._chars += len(new[3]) - (len(old[3]) if old else 0)
        return new

    def _merge_tally(self, old: dict[str, int] | None, new: list[Any]) -> dict[str, int]:
        """Only the numbers that both have need a loop in Python."""
        tally, more = old or {}, dict(zip(new[::2], new[1::2], strict=True))
        common = tally.keys() & more.keys()
        for number in common:
            more[number] += tally[number]
        self._entries += len(more) - len(common)
        self._chars += sum(map(len, more)) - sum(map(len, common))
        tally.update(more)
        return tally

    def _merge_distinct(self, old: set[str] | None, new: list[str]) -> set[str]:
        names = old or set()
        added = set(new) - names
        self._entries += len(added)
        self._chars += sum(map(len, added))
        names |= added
        return names

    def _check_limits(self) -> None:
        smaller = "Ask for larger time buckets, fewer fields or fewer records, or raise max_groups."
        if len(self._groups) > self._max_groups:
            raise TidemarkError(f"There are more than {self._max_groups} groups. {smaller}")
        if self._entries > (limit := _ENTRIES_PER_GROUP * self._max_groups):
            start = "Round percentiles with digits=3, ask" if self._has_percentiles else "Ask"
            raise TidemarkError(
                f"There are more than {limit} different values in the percentiles and distinct counts."
                f" {start} for fewer groups or fewer records, or raise max_groups."
                " For many more, query the topic's Iceberg table."
            )
        if self._chars > (limit := _CHARS_PER_GROUP * self._max_groups):
            raise TidemarkError(
                f"There are more than {limit} characters in the names and values of the groups. {smaller}"
            )


def sum_and_average(total: Decimal, count: int) -> tuple[Decimal, Decimal]:
    # The trailing zeros of a sum would depend on the pages.
    plain = _EXACT.add(_EXACT.normalize(total), 0)
    return plain, _AVERAGE.divide(plain, count)


def percentiles_of(tally: dict[str, int], percents: Iterable[float]) -> dict[float, Decimal]:
    """The rank is computed in decimals, because floats would miss p99.9 of 1,000 numbers."""
    numbers = sorted(tally, key=float if max(map(len, tally)) <= _FLOAT_CHARS else Decimal)
    passed = list(accumulate(map(tally.__getitem__, numbers)))
    ranks = {
        percent: ceil(_EXACT.multiply(Decimal(str(percent)), passed[-1]).scaleb(-2, _EXACT)) for percent in percents
    }
    return {percent: Decimal(numbers[bisect_left(passed, rank)]) for percent, rank in ranks.items()}


def _rank_of(name: str | int | None) -> tuple[Any, ...]:
    """Times and numbers go by their size, then come other strings, and last the missing name."""
    if name is None:
        return (2,)
    if isinstance(name, int):
        return (0, name)
    return (0, Decimal(name), name) if _NUMBER.fullmatch(name) else (1, name)
