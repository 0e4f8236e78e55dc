import threading
from itertools import islice

import pytest
from conftest import PATIENCE_S, fields, page

from tidemark import RecordsLost, TidemarkError


def tokens(api):
    return [request.documents[0].get("page_token") for request in api.requests]


def test_latest_is_fixed_at_the_call(api, topic):
    api.answers += [page(token="end"), page(fields(7), token="next")]

    records = topic.follow("latest")

    assert tokens(api) == ["latest"]
    assert (next(records).offset, tokens(api)) == (7, ["latest", "end"])


def test_cursor_inside_a_page_skips_what_was_seen(api, topic):
    api.answers += 2 * [page(fields(1), fields(2), token="c", page_token="b")]
    cursor = next(topic.follow(search="v")).cursor

    assert next(topic.follow(cursor=cursor)).offset == 2
    assert (tokens(api), api.requests[-1].documents[0]["search"]) == ([None, "b"], "v")


def test_read_ends_when_it_has_caught_up_and_goes_on_from_its_cursor(api, topic):
    api.answers += [page(fields(0), token="b", caught_up=True), page(token="c", caught_up=True), page(caught_up=True)]
    cursor, found = None, []
    for _ in range(3):
        records = topic.read(cursor=cursor)
        found += [record.offset for record in records]
        cursor = records.cursor

    assert (found, tokens(api)) == ([0], [None, "b", "c"])


def test_read_from_a_cursor_inside_an_earlier_read_goes_to_the_present_end(api, topic):
    first = page(fields(0), fields(1), token="b", caught_up=True)
    api.answers += [first | {"page_token": "a"}, first, page(fields(2), token="c", caught_up=True)]
    records = topic.read()
    next(records)

    assert [record.offset for record in topic.read(cursor=records.cursor)] == [1, 2]
    assert tokens(api) == [None, "a", "b"]


def test_cursor_does_not_pass_a_loss_that_has_ended_the_read(api, topic):
    api.answers.append(page(token="b", lost=[{"partition_id": 0, "from_offset": 0, "to_offset": 5}]))
    records = topic.read()
    before = records.cursor

    with pytest.raises(RecordsLost):
        next(records)

    assert records.cursor == before


def test_read_with_an_end_has_no_cursor(topic):
    with pytest.raises(TidemarkError, match="without an end"):
        _ = topic.read(end="now").cursor


def test_third_page_is_fetched_ahead_until_the_reader_is_closed(api, topic):
    api.answers += [page(fields(0), token="b"), page(fields(1), token="c")]
    with topic.read() as records:
        next(records)
        assert tokens(api) == [None]
        next(records)
        assert api.hanging.wait(PATIENCE_S)
        (ahead,) = (thread for thread in threading.enumerate() if thread.name == "tidemark-reader")

    ahead.join(PATIENCE_S)
    assert (ahead.is_alive(), tokens(api)) == (False, [None, "b", "c"])


def test_page_ahead_is_fetched_once_and_obeys_the_limit(api, topic):
    api.answers += [page(fields(n), token=f"t{n}") for n in range(4)]

    assert [record.offset for record in topic.read(limit=4)] == [0, 1, 2, 3]
    assert [request.documents[0]["limit"] for request in api.requests] == [4, 3, 2, 1]


@pytest.mark.parametrize("call", ["read", "follow"])
def test_options_that_contradict_the_cursor_are_named(topic, call):
    cursor = topic.read("-1h", partition=0, filters=({"key": ["a"], "value": [1.0]},)).cursor

    getattr(topic, call)("now", cursor=cursor, partition=0, filters=[{"value": [1], "key": ["a"]}])
    with pytest.raises(TidemarkError, match=r"differs in: filters, partition, search\."):
        getattr(topic, call)(cursor=cursor.encode(), partition=1, search="k")


def test_empty_search_is_refused(topic):
    with pytest.raises(ValueError, match="search is empty"):
        topic.read(search="")


def test_none_does_not_turn_off_read_committed(topic):
    with pytest.raises(ValueError, match="read_committed is None"):
        topic.read(read_committed=None)


def test_none_is_an_open_end(api, topic):
    api.answers.extend([page(fields(0)), page(fields(0))])

    next(topic.read())
    next(topic.read(start=None, end=None))

    assert api.requests[1].documents == api.requests[0].documents


@pytest.mark.parametrize("option", ["key", "exact_key", "search", "regex", "exclude", "where", "filters", "partition"])
def test_none_is_no_key_search_or_filter(topic, option):
    with pytest.raises(ValueError, match=f"{option} is None"):
        topic.read(**{option: None})


@pytest.mark.parametrize("count", [0, 1, 3])
def test_one_loop_continues_after_next(api, topic, count):
    api.answers.append(page(*map(fields, range(count))))
    records = topic.read(end="now")

    next(records, None)

    assert [record.offset for record in records] == list(range(1, count))
    with pytest.raises(TidemarkError, match="iterated only once"):
        list(records)


def test_loop_after_a_failed_next_raises(api, topic):
    api.answers.append((403, {"error_code": 40301}))
    records = topic.read()
    with pytest.raises(TidemarkError):
        next(records)

    with pytest.raises(TidemarkError, match="iterated only once"):
        list(records)


def test_one_iterator_of_a_read_can_be_taken_in_parts(api, topic):
    api.answers.append(page(*map(fields, range(3))))
    records = topic.read(end="now")
    loop = iter(records)

    assert [len(list(islice(loop, 2))) for _ in range(3)] == [2, 1, 0]
    with pytest.raises(TidemarkError, match="iterated only once"):
        list(records)


def test_follower_goes_on_in_a_second_loop_until_it_is_closed(api, topic):
    api.answers.append(page(fields(0), fields(1), token="b"))
    with topic.follow() as replies:
        assert [next(iter(replies)).offset for _ in range(2)] == [0, 1]

    with pytest.raises(TidemarkError, match="iterated only once"):
        list(replies)
