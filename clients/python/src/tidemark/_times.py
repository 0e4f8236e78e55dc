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

_YEAR_MS = 365 * 86_400_000
_UNITS = {
    "ms|milliseconds?": 1,
    "s|secs?|seconds?": 1000,
    "m|mins?|minutes?": 60_000,
    "h|hrs?|hours?": 3_600_000,
    "d|days?": 86_400_000,
    "w|weeks?": 604_800_000,
    "y|years?": _YEAR_MS,
}
# Some tools mean months by a capital M. Only after hours, as in 1H30M, it is clearly minutes.
_MONTHS_OR_MINUTES = r"(?:^|[^\d hH]) *\d+ *M(?![a-zA-Z])"
_AMOUNT = r"(\d{1,11}) *([a-z]+) *"
_CALENDAR = r"(\d{4}-\d\d-\d\d)(?:[t ](\d\d:\d\d)(:\d\d)?(\.\d+)? ?(?:z|utc|([+-]\d\d)(?::?(\d\d))?))?"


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
            f"{value!r} is not a clear time since 1970. Give a datetime with tzinfo, milliseconds, or a text such as"
            " '-1h', 'now', '2026-05-20' (in UTC) or '2026-05-20 16:00+02:00'."
        )
    return ms


def moves(value: Time | None) -> bool:
    """Returns whether a time counts from now, as "-1h" does."""
    return isinstance(value, str) and not re.fullmatch(_CALENDAR, value.strip().lower())


def _from_text(text: str) -> int | None:
    if calendar := re.fullmatch(_CALENDAR, text.lower()):
        day, minute, second, fraction, zone_hour, zone_minute = calendar.groups()
        zone = f"{zone_hour or '+00'}:{zone_minute or '00'}"
        try:
            whole = datetime.fromisoformat(f"{day}T{minute or '00:00'}{second or ':00'}{zone}")
        except ValueError:
            return None
        return (whole - EPOCH) // _MS + int((fraction or ".").ljust(4, "0")[1:4])
    ago = re.fullmatch(r"(?i)-(.+)|(.+)ago", "-0s" if text.lower() == "now" else text)
    before = duration_ms(ago[1] or ago[2]) if ago else None
    if before is None:
        return None
    # Years follow the calendar, as in the commands.
    years = sum(int(count) for count in re.findall(r"(\d+) *[yY]", text))
    now = EPOCH + time.time_ns() // 1_000_000 * _MS
    year = max(1, now.year - years)
    start = now.replace(year=year, day=min(now.day, monthrange(year, now.month)[1]))
    return max(0, (start - EPOCH) // _MS - (before - years * _YEAR_MS))


def for_api(value: Time) -> int | str:
    ms = time_ms(value)
    # Some numbers of the year 1976 look like the digits of a date, which the API refuses too.
    return ms if ms >= 3 * _FIRST_CLEAR_MS else (EPOCH + ms * _MS).isoformat()
