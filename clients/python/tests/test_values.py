import json

import pytest
from conftest import fields, page

from tidemark import NewRecord, Tidemark, WriteError

SPACED = '{"price": 1.10, "tags": []}'
HEADERS = [{"name": "h", "value": "/w=="}, {"name": "h", "value": None}]


def read_one(api, value=SPACED, **others):
    api.answers.append(page(fields(0, value, key={"type": "BINARY", "data": "/g=="}, headers=HEADERS, **others)))
    return next(Tidemark(api.url).topic("source").read())


def send(topic, record):
    with topic.producer() as producer:
        producer.send(record)


WAYS = pytest.mark.parametrize("write", [lambda t, r: t.write(r), lambda t, r: t.write_all([r]), send])


@WAYS
@pytest.mark.parametrize("form", ["auto", "json", "text", "bytes"])
def test_record_that_was_read_is_copied_exactly(api, write, form):
    record = read_one(api)
    assert record.value["price"] == 1.1

    write(Tidemark(api.url).topic("t", form=form), record)

    (copy,) = api.written()
    assert (copy["key"]["data"], copy["headers"], copy["timestamp"]) == ("/g==", HEADERS, 10**12)
    assert api.values() == [SPACED.encode()]


@pytest.mark.parametrize(("value", "stored"), [(None, None), ("null", b"null"), ("", b""), ('"a"', b'"a"')])
def test_copy_keeps_what_the_value_cannot_tell_apart(api, topic, value, stored):
    topic.write(read_one(api, value))

    assert api.values() == [stored]


@pytest.mark.parametrize("others", [{}, {"decoded_value": {"data": {"price": 1.1, "tags": []}}}])
def test_change_of_a_value_is_stored(api, topic, others):
    record = read_one(api, **others)
    record.value["tags"].append("new")
    record.headers.append(("seen", b"1"))

    topic.write(record.value)
    topic.write(record)

    assert [*map(json.loads, api.values())] == [{"price": 1.1, "tags": ["new"]}] * 2
    assert len(api.written()[1]["headers"]) == 3


def test_subject_encodes_the_value_of_a_copy(api):
    Tidemark(api.url).topic("t", subject="s").write(read_one(api), key="other")

    (copy,) = api.written()
    assert (copy["value"], copy["key"]["data"]) == ({"subject": "s", "data": {"price": 1.1, "tags": []}}, "b3RoZXI=")


@WAYS
def test_record_of_an_error_is_written_as_that_record(api, topic, write):
    api.answers.append((403, {"error_code": 40301, "message": "No."}))
    with pytest.raises(WriteError) as caught:
        topic.write("tea", key="k", partition=2)

    write(topic, caught.value.records[0])

    assert api.written()[1] == api.written()[0]


class Table:
    columns, shape = ["a", "b"], (1, 2)

    def __iter__(self):
        return iter(self.columns)


@pytest.mark.parametrize("records", ["ab", bytearray(b"ab"), {"a": 1}, NewRecord("a"), Table()])
def test_iterable_that_would_not_give_its_records_is_refused(api, topic, records):
    with pytest.raises(TypeError, match=r"call write|to_dict\("):
        topic.write_all(records)

    assert api.requests == []


@pytest.mark.parametrize("value", [[NewRecord("a")], (0, NewRecord("a"))])
def test_records_inside_a_value_are_refused(topic, value):
    with pytest.raises(WriteError, match="write_all"):
        topic.write(value)


@pytest.mark.parametrize(("key", "text"), [(42, "42"), (bytearray(b"\xfe"), "base64:/g=="), ({"id": 1}, '{"id":1}')])
def test_read_takes_each_key_that_write_takes(api, topic, key, text):
    api.answers.append(page())

    assert list(topic.read(key=key)) == []
    assert api.requests[0].documents[0]["key"] == text


def test_negative_limit_is_refused(topic):
    with pytest.raises(ValueError, match="omit it"):
        topic.read(limit=-1)


def test_change_of_one_field_keeps_the_digits_of_the_others(api, topic):
    record = read_one(api, '{"a":[1.10,1e400],"b":0.1234567890123456789,"c":2.50}')
    record.value["c"] = 3.5

    topic.write(record)

    assert api.values() == [b'{"a":[1.10,1E+400],"b":0.1234567890123456789,"c":3.5}']


@pytest.mark.parametrize("subject", [None, "s"])
def test_error_has_each_record_as_it_was_sent(api, subject, monkeypatch):
    def reused():
        value, headers = {}, {}
        for n in range(3):
            value["n"] = headers["n"] = n + 0.5
            yield NewRecord(value, headers=headers, time="-1h")

    topic = Tidemark(api.url).topic("t", form="json", subject=subject)
    api.answers.append((403, {"error_code": 40301}))
    with monkeypatch.context() as stopped:
        stopped.setattr("time.time_ns", lambda: 1_700_000_000 * 10**9)
        with pytest.raises(WriteError) as caught:
            topic.write_all(reused())
        records = list(caught.value.records.values())

    topic.write_all(records)

    assert api.written()[3:] == api.written()[:3]


def test_texts_are_not_taken_for_pairs_of_headers(topic):
    with pytest.raises(WriteError, match="pairs"):
        topic.write("a", headers=("ab", "cd"))
