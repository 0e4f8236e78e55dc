"""Cuts a read into parts that can be read side by side. The text of a split is the same in the clients of all languages."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ._cursor import KEYS, Cursor, decode, encode
from ._errors import TidemarkError
from ._pages import Page, Pages, held_back_of

_SMALLEST_BYTES = 8 << 20
_LARGEST_BYTES = 64 << 20
# With several splits for each reader, all readers end at about the same time.
_SPLITS_FOR_EACH_READER = 4


class Splits(list[str]):
    """The strings for `read(split=…)`, sorted by partition, and within a partition in the order of the read."""

    def __init__(self, texts: Iterable[str], max_parallel: int, held_back: dict[int, int]) -> None:
        super().__init__(texts)
        self.max_parallel = max_parallel
        """Read at most so many splits at once, in all processes together. More can make writes fail."""
        self.held_back = held_back
        """For each partition, how many offsets the splits leave out because a transaction is open."""


def find_splits(pages: Pages, topic: str, query: dict[str, Any]) -> Splits:
    def text(token: str | None) -> str:
        return encode({"split": {"topic": topic, "query": dict(sorted(query.items())), "token": token}})

    # Only a page tells of the key index without a further right. With that index, splits would cost more than the chain.
    if query.keys() & KEYS and "max_parallel" not in (first := _fetch(pages, query, limit=1)):
        return Splits([text(None)], 1, held_back_of(first))
    tokens = plan_tokens(pages, query)
    return Splits(map(text, tokens), tokens.max_parallel, tokens.held_back)


def plan_tokens(pages: Pages, query: dict[str, Any]) -> Splits:
    """Returns the page token of each split."""
    # This plan has one split, and estimates the size of the rest.
    plan = _fetch(pages, query, split_bytes=_SMALLEST_BYTES, limit=1)
    entries, held_back = list(plan["splits"]), held_back_of(plan)
    share = sum(each["bytes"] for each in entries) // (plan["max_parallel"] * _SPLITS_FOR_EACH_READER)
    size = min(max(share, _SMALLEST_BYTES), _LARGEST_BYTES)
    while "next_page_token" in plan:
        plan = _fetch(pages, query, split_bytes=size, page_token=plan["next_page_token"])
        entries += plan["splits"]
    entries.sort(key=lambda each: each["partition_id"])
    return Splits((each["page_token"] for each in entries if "page_token" in each), plan["max_parallel"], held_back)


def _fetch(pages: Pages, query: dict[str, Any], **options: Any) -> Page:
    page = pages.fetch(query | options, False)
    assert page is not None, "nobody else can cancel these pages"
    return page


def parse_split(topic: str, given: str) -> Cursor:
    try:
        saved = decode(given)["split"]
        first = Cursor(saved["topic"], dict(saved["query"]), saved["token"], {}, saved["token"] is None)
    except (ValueError, LookupError, TypeError, AttributeError):
        raise TidemarkError(
            "The split is not valid. Pass one of the strings from splits(), exactly as it was returned."
        ) from None
    if first.topic != topic:
        raise TidemarkError(f"The split is for the topic {first.topic}, not for {topic}.")
    return first
