"""Times and durations as people write them. Inside the client, both are milliseconds."""

from __future__ import annotations

import re
import time
from calendar import monthrange
from datetime import date, datetime, timedelta, timezone

Time = date | str | int

EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_MS = timedelta(milliseconds=1)

# The API takes a smaller number for seconds, and refuses it.
_FIRST_CLEAR_MS = 100_000_000_000

_UNITS = {
    "ms|milliseconds?": 1,
    "s|secs?|seconds?": 1000,
    "m|mins?|minutes?": 60_000,
    "h|hrs?|hours?": 3_600_000,
    "d|days?": 86_400_000,
    "w|weeks?": 604_800_000,
    "y|years?": 365 * 86_400_000,
}
# Some tools mean months by a capital M. Only after hours, as in 1H30M, it is clearly minutes.
_MONTHS_OR_MINUTES = r"(?:^|[^\d hH]) *\d+ *M(?![a-zA-Z])"
_AMOUNT = r"(\d{1,11}) *([a-z]+) *"
_CALENDAR = r"(\d{4}-\d\d-\d\d)(?:(?:[t ](\d\d:\d\d)(:\d\d)?(\.\d+)? ?| )(?:z|utc|([+-]\d\d)(?::?(\d\d))?))?"
_LOCAL = r"\d{4}-\d\d-\d\d([Tt ][\d:.]+)?"
# Other numbers of four digits are more likely an offset.
_YEAR_OR_MONTH = r"^(19[7-9]\d|20\d\d|\d{4}-\d\d)(?= |$)"
_AGO = r"(?i)now|-(.+)|(.+)ago"
_CALENDAR_AMOUNT = r"(?i)(\d{1,11}) *(y|years?|months?)(?![a-z]) *"


def duration_ms(text: str) -> int | None:
    """Reads a text such as 1h30m. Returns None for any other."""
    if re.search(_MONTHS_OR_MINUTES, text):
        return None
    text, total = text.lower(), 0
    for count, name in re.findall(_AMOUNT, text):
        unit = next((ms for names, ms in _UNITS.items() if re.fullmatch(names, name)), None)
        if unit is None:
            return None
        total += int(count) * unit
    return total if re.fullmatch(f"(?:{_AMOUNT})+", text) else None


def time_ms(value: Time) -> int:
    """Returns the milliseconds since 1970, and refuses what could mean several times."""
    ms = _from_text(value.strip()) if isinstance(value, str) else None
    if isinstance(value, datetime) and value.utcoffset() is not None:
        ms = (value - EPOCH) // _MS
    elif type(value) is date:
        ms = (value - EPOCH.date()) // _MS
    elif isinstance(value, int) and value >= _FIRST_CLEAR_MS:
        ms = value
    if ms is None or ms < 0:
        raise ValueError(
            f"{value!r} is not an unambiguous time since 1970."
            " Pass a datetime with tzinfo, milliseconds, or a string such as"
            " '-1h', 'now', '2026-05-20' (in UTC) or '2026-05-20 16:00+02:00'."
        )
    return ms


def moves(value: Time | None) -> bool:
    """Returns whether a time counts from now, as "-1h" does."""
    return isinstance(value, str) and bool(re.fullmatch(_AGO, value.strip()))


def local_text(value: object) -> str | None:
    """Returns the text of a date or a time that names no time zone."""
    text = _with_day(str(value).strip()) if isinstance(value, str | date) else ""
    return text if re.fullmatch(_LOCAL, text) else None


def _with_day(text: str) -> str:
    """Replaces a year or a month by its first day."""
    return re.sub(_YEAR_OR_MONTH, lambda start: f"{start[0]}-01-01"[:10], text)


def _from_text(text: str) -> int | None:
    if ago := re.fullmatch(_AGO, text):
        return _before_now(ago[1] or ago[2] or "0s")
    if re.fullmatch(r"\d{13}", text):
        return int(text)
    calendar = re.fullmatch(_CALENDAR, _with_day(text).lower())
    if calendar is None:
        return None
    day, minute, second, fraction, zone_hour, zone_minute = calendar.groups()
    zone = f"{zone_hour or '+00'}:{zone_minute or '00'}"
    # Only some versions of Python take 24:00.
    if (minute or "") >= "24":
        return None
    try:
        whole = datetime.fromisoformat(f"{day}T{minute or '00:00'}{second or ':00'}{zone}")
    except ValueError:
        return None
    return (whole - EPOCH) // _MS + int((fraction or ".").ljust(4, "0")[1:4])


def _before_now(words: str) -> int | None:
    """Months and years follow the calendar, as in the CLI."""
    amounts = re.sub(r"(?i),|\band ", " ", re.sub(r"(?i)\b(an?|one) ", "1 ", words))
    months = sum(int(count) * (1 if unit[0] in "mM" else 12) for count, unit in re.findall(_CALENDAR_AMOUNT, amounts))
    rest = duration_ms(re.sub(_CALENDAR_AMOUNT, "0s", amounts))
    if rest is None:
        return None
    now = EPOCH + time.time_ns() // 1_000_000 * _MS
    year, month = divmod(max(12, now.year * 12 + now.month - 1 - months), 12)
    start = now.replace(year=year, month=month + 1, day=min(now.day, monthrange(year, month + 1)[1]))
    return max(0, (start - EPOCH) // _MS - rest)


def for_api(value: Time) -> int | str:
    ms = time_ms(value)
    # Some numbers of the year 1976 look like the digits of a date, which the API refuses too.
    return ms if ms >= 3 * _FIRST_CLEAR_MS else (EPOCH + ms * _MS).isoformat()
