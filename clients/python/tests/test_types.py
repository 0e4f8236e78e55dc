from dataclasses import dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum, IntEnum
from uuid import UUID

import pytest

from tidemark import TopicRecord, WriteError

ID = UUID(int=7)
BERLIN = timezone(timedelta(hours=2))


class Color(Enum):
    RED = 1


class Level(IntEnum):
    HIGH = 3


@dataclass
class Line:
    price: Decimal
    color: Color


# JsonTest has the same texts for Java's types.
@pytest.mark.parametrize(
    ("value", "json"),
    [
        (datetime(2026, 5, 20, 16, tzinfo=timezone.utc), '"2026-05-20T16:00:00Z"'),
        (datetime(2026, 5, 20, 0, 30, 0, 250_000, BERLIN), '"2026-05-20T00:30:00.25+02:00"'),
        (datetime(2026, 5, 20, 16, 0, 10, 100), '"2026-05-20T16:00:10.0001"'),  # noqa: DTZ001
        (date(2026, 5, 20), '"2026-05-20"'),
        (time(16, 30), '"16:30:00"'),
        (timedelta(days=1, seconds=61.5), '"PT24H1M1.5S"'),
        (timedelta(seconds=-90), '"PT-1M-30S"'),
        (timedelta(), '"PT0S"'),
        (Decimal("0.10000000000000000000010"), "0.10000000000000000000010"),
        (ID, '"00000000-0000-0000-0000-000000000007"'),
        (Line(Decimal("5.00"), Color.RED), '{"price":5.00,"color":"RED"}'),
        (Level.HIGH, "3"),
    ],
)
def test_type_is_written_as_java_writes_it(value, json):
    assert TopicRecord.of([value]).text == f"[{json}]"
    assert TopicRecord.of(value).text == json.strip('"')


@pytest.mark.parametrize("missing", [float("nan"), Decimal("NaN")])
def test_missing_number_is_refused_with_the_cure(topic, missing):
    with pytest.raises(WriteError, match="notna"):
        topic.write({"a": missing})


def test_uuid_is_a_key_and_a_date_is_a_time(api, topic):
    topic.write("a", idempotency_key=ID, time=date(2026, 5, 20))

    assert (api.keys(), api.written()[0]["timestamp"]) == ([f"{ID}-1"], 1779235200000)
