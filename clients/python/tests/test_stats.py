import asyncio
import threading
from datetime import date, datetime
from decimal import Decimal

import pytest
from conftest import HANG, PATIENCE_S, page

from tidemark import RecordsLost, Tidemark, TidemarkError, aio


def group(total, **others):
    return {"group": [], "count": 1, "numbers": [{"count": 1, "sum": total, "min": total, "max": total}]} | others


def test_asyncio_merges_the_pages(api):
    api.answers += [page(token="b", groups=[group("0.1")]), page(groups=[group("0.2")])]

    (found,) = asyncio.run(aio.Tidemark(api.url).topic("t").stats(numbers="n"))

    assert (found.count, found.numbers["n"].sum) == (2, Decimal("0.3"))


@pytest.mark.parametrize(
    ("zone", "shown"),
    [
        ("Europe/Oslo", "00:00+01:00"),
        ("europe/oslo", "00:00+01:00"),
        ("+01", "00:00+01:00"),
        ("UTC+5:30", "04:30+05:30"),
    ],
)
def test_time_of_a_group_is_in_the_zone_of_the_question(api, topic, zone, shown):
    api.answers.append(page(groups=[group("1", time=1767222000000)]))

    (found,) = topic.stats(by="month", zone=zone, numbers="n")

    assert found.time.isoformat(" ", "minutes") == f"2026-01-01 {shown}"


def test_both_groups_of_a_repeated_hour_have_times_that_differ(api, topic):
    api.answers.append(page(groups=[group("1", time=1792886400000 + hour * 3_600_000) for hour in range(3)]))

    times = [each.time for each in topic.stats(by="hour", zone="Europe/Oslo", numbers="n")]

    assert [time.hour for time in sorted(set(times))] == [2, 2, 3]


def test_date_and_naive_datetime_go_to_the_api_without_a_zone(api, topic):
    api.answers.append(page(groups=[]))

    topic.stats(date(2026, 10, 25), datetime.fromisoformat("2026-10-26 12:00"), zone="Europe/Oslo")

    assert [api.requests[0].documents[0][end] for end in ("from", "to")] == ["2026-10-25", "2026-10-26 12:00:00"]


def test_time_after_the_year_9999_is_refused_with_the_cure(api, topic):
    api.answers.append(page(token="b", groups=[group("1", time=1779235200000000)]))
    api.answers.append(page(groups=[]))

    with pytest.raises(TidemarkError, match=r"1779235200000000.*end="):
        topic.stats(by="day", numbers="n")


def test_failed_split_ends_the_requests_of_all_others(api):
    all_have_asked = threading.Barrier(4, timeout=PATIENCE_S)
    lost = page(groups=[], lost=[{"partition_id": 0, "from_offset": 0, "to_offset": 1}])
    splits = [{"partition_id": n, "bytes": 1, "page_token": f"s{n}"} for n in range(4)]
    api.answers += [page(token="b", groups=[], max_parallel=4), page(splits=splits, max_parallel=4)]
    api.answers += [lambda answer=answer: (all_have_asked.wait(), answer)[1] for answer in (lost, HANG, HANG, HANG)]
    errors = []

    def ask():
        with pytest.raises(RecordsLost) as error:
            Tidemark(api.url, timeout_ms=10_000 * PATIENCE_S).topic("t").stats()
        errors.append(error)

    thread = threading.Thread(target=ask, daemon=True)
    thread.start()
    thread.join(PATIENCE_S)

    assert errors
