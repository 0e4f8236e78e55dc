from itertools import islice

from conftest import fields, page


def tokens(api):
    return [request.documents[0].get("page_token") for request in api.requests]


def test_latest_is_fixed_at_the_call(api, topic):
    api.answers += [page(token="end"), page(fields(7), token="next")]

    records = topic.follow("latest")

    assert tokens(api) == ["latest"]
    assert (next(records).offset, tokens(api)) == (7, ["latest", "end"])


def test_cursor_inside_a_page_skips_what_was_seen(api, topic):
    second = page(fields(1), fields(2), token="c")
    api.answers += [page(fields(0), token="b"), second, second]
    cursor = list(islice(topic.follow(search="v"), 2))[-1].cursor

    assert next(topic.follow(cursor=cursor)).offset == 2
    assert (tokens(api), api.requests[-1].documents[0]["search"]) == ([None, "b", "b"], "v")
