import asyncio
import json
import threading
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path

import pytest
from conftest import HANG, PATIENCE_S, page

from tidemark import RecordsLost, Tidemark, TidemarkError, aio

CASES = json.loads((Path(__file__).parents[2] / "tests/stats-cases.json").read_text())["cases"]


def row(total, time=None):
    return [*([time] if time else []), 1, 1, total, total, total]


def as_list(group):
    return [
        group.time and round(group.time.timestamp() * 1000),
        *group.names.values(),
        group.count,
        *(each and [each.count, str(each.sum), str(each.min), str(each.max)] for each in group.numbers.values()),
        *group.last.values(),
        *(each and [str(number) for number in each.values()] for each in group.percentiles.values()),
        *group.distinct.values(),
    ]


@pytest.mark.parametrize("step", [1, -1])
@pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])
def test_pages_give_the_groups_of_the_shared_case(api, topic, case, step):
    *earlier, final = case["pages"][::step]
    api.answers += [*(page(token="t", rows=rows) for rows in earlier), page(rows=final)]

    if "error" in case:
        with pytest.raises(TidemarkError, match=case["error"]):
            topic.stats(**case["query"])
    else:
        stats = topic.stats(**case["query"])
        assert [as_list(group) for group in stats] == case["groups"]
        assert stats.digits == case["query"].get("digits")
    assert api.requests[0].documents[0]["stats"]["results"] == case["results"]


@pytest.mark.parametrize("percentiles", ["ms", [99], {"ms": []}, {"ms": 101}, {"ms": "99"}, {"ms": float("nan")}])
def test_wrong_percentiles_are_refused_with_an_example(topic, percentiles):
    with pytest.raises((TypeError, ValueError), match=r"such as percentiles="):
        topic.stats(percentiles=percentiles)


def test_asyncio_merges_the_pages(api):
    api.answers += [page(token="b", rows=[row("0.1")]), page(rows=[row("0.2")])]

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
    api.answers.append(page(rows=[row("1", time=1767222000000)]))

    (found,) = topic.stats(by="month", zone=zone, numbers="n")

    assert found.time.isoformat(" ", "minutes") == f"2026-01-01 {shown}"


def test_both_groups_of_a_repeated_hour_have_times_that_differ(api, topic):
    api.answers.append(page(rows=[row("1", time=1792886400000 + hour * 3_600_000) for hour in range(3)]))

    times = [each.time for each in topic.stats(by="hour", zone="Europe/Oslo", numbers="n")]

    assert [time.hour for time in sorted(set(times))] == [2, 2, 3]


def test_date_and_naive_datetime_go_to_the_api_without_a_zone(api, topic):
    api.answers.append(page(rows=[]))

    topic.stats(date(2026, 10, 25), datetime.fromisoformat("2026-10-26 12:00"), zone="Europe/Oslo")

    assert [api.requests[0].documents[0][end] for end in ("from", "to")] == ["2026-10-25", "2026-10-26 12:00:00"]


def test_time_after_the_year_9999_is_refused_with_the_cure(api, topic):
    api.answers.append(page(token="b", rows=[row("1", time=1779235200000000)]))
    api.answers.append(page(rows=[]))

    with pytest.raises(TidemarkError, match=r"1779235200000000.*end="):
        topic.stats(by="day", numbers="n")


def test_failed_split_ends_the_requests_of_all_others(api):
    all_have_asked = threading.Barrier(4, timeout=PATIENCE_S)
    lost = page(rows=[], lost=[{"partition_id": 0, "from_offset": 0, "to_offset": 1}])
    splits = [{"partition_id": n, "bytes": 1, "page_token": f"s{n}"} for n in range(4)]
    api.answers += [page(token="b", rows=[], max_parallel=4), page(splits=splits, max_parallel=4)]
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
