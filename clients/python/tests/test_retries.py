import asyncio
import os
import time
from types import SimpleNamespace

import pytest

from tidemark import Tidemark, TidemarkError, TopicRecord, WriteError, aio


def too_large(name):
    return [{"error_code": 41300, "error_name": name}] * 2


@pytest.mark.parametrize(("error", "requests"), [({"error_code": 50300}, 2), ({"message": "Service Unavailable"}, 1)])
def test_only_tidemarks_own_503_is_repeated_without_a_key(api, topic, error, requests):
    api.answers += [(503, error), (400, {"error_code": 40000})]

    with pytest.raises(WriteError) as caught:
        topic.write("a", idempotency_key=False)

    assert (len(api.requests), caught.value.unknown) == (requests, [0] if requests == 1 else [])


def test_copies_of_a_producer_send_different_keys(api, topic, monkeypatch):
    # A process that resumes from a snapshot keeps its id.
    monkeypatch.setattr(os, "getpid", lambda: 1)
    producer = topic.producer()
    for _ in range(3):
        if (child := os.fork()) == 0:
            producer.send("a")
            producer.close()
            os._exit(0)
        os.waitpid(child, 0)

    assert len(set(api.keys())) == 3


@pytest.mark.parametrize("answer", [too_large("TOO_MANY_RECORDS"), (413, {"message": "Request Too Long"})])
def test_own_key_halves_records_that_fit_alone(api, topic, answer):
    api.answers.append(answer)

    assert topic.write_all(["a", "b"], idempotency_key="job") == 2
    assert api.keys()[:2] == ["job-1", "job-2"]


@pytest.mark.parametrize(
    "answer",
    [
        too_large("TOO_LARGE"),
        [{"error_code": 42200, "kafka_error": "INVALID_RECORD"}] * 2,
        (400, {"error_code": 40000, "message": "Record 2: value: data does not fit"}),
    ],
)
def test_own_key_does_not_halve_around_a_bad_record(api, topic, answer):
    api.answers.append(answer)

    with pytest.raises(WriteError, match="repeat the whole call") as caught:
        topic.write_all(["a", "x" * 200], idempotency_key="job")

    assert (api.keys(), sorted(caught.value.refused)) == (["job-1"], [0, 1])


def test_failure_after_a_repeated_request_is_unknown(api, topic):
    api.answers += [[{"error_code": 200, "repeated": True}], (403, {"error_code": 40301})]

    with pytest.raises(WriteError) as caught:
        topic.write_all(["x" * 600_000] * 3, idempotency_key="job")

    assert (caught.value.stored, caught.value.refused, caught.value.unknown) == ([0], {}, [1, 2])


def test_token_function_may_fail_once(api):
    tokens = iter([ConnectionError("away"), "t0ken"])

    def token():
        if isinstance(result := next(tokens), Exception):
            raise result
        return result

    Tidemark(api.url, token=token).topic("t").write("a")

    assert api.requests[0].headers["Authorization"] == "Bearer t0ken"


def test_connection_is_reused_unless_it_was_idle_for_long(api, topic, monkeypatch):
    now = [time.time()]
    monkeypatch.setattr(time, "time", lambda: now[0])
    for idle_s in 0, 9, 11:
        now[0] += idle_s
        topic.write("a")

    first, second, third = (request.port for request in api.requests)
    assert first == second != third


def signing(api, monkeypatch):
    monkeypatch.setenv("AWS_REGION", "us-east-1")
    keys = SimpleNamespace(access_key="AKID", secret_key="secret", token=None)
    return Tidemark(api.url, credentials=SimpleNamespace(get_frozen_credentials=lambda: keys))


def test_expired_signature_names_the_clock(api, monkeypatch):
    api.answers.append((403, {"message": "Signature expired: 20260520T160000Z is now earlier than 20260520T161000Z"}))

    with pytest.raises(TidemarkError, match="clock") as caught:
        signing(api, monkeypatch).request("GET", "/topics")

    assert "IAM" not in str(caught.value)


def test_query_is_signed_in_the_canonical_form(api, monkeypatch, caplog):
    api.answers.append({})
    caplog.set_level("DEBUG", "botocore.auth")

    signing(api, monkeypatch).request("GET", "/topics/t/records?to=16:00,b&from=%2B é&key=")

    assert "\nfrom=%2B%20%C3%A9&key=&to=16%3A00%2Cb\n" in caplog.text


def test_token_that_is_refused_is_replaced_once(api):
    api.answers += [(401, {})] * 3
    topic = Tidemark(api.url, token=iter("abcdef").__next__).topic("t")
    with pytest.raises(WriteError, match="401"):
        topic.write("x")

    topic.write("y")

    assert len(api.requests) == 4


def test_failed_write_of_a_list_gives_back_each_record_that_is_not_stored(api, topic):
    api.answers += [[{"error_code": 200}] * 5000, (403, {"error_code": 40301})]

    with pytest.raises(WriteError, match=r"5000 stored, 11000 refused, 0 unknown.\) Fix the cause") as caught:
        topic.write_all([f"v{n}" for n in range(16_000)])

    assert [record.value for record in caught.value.records.values()] == [f"v{n}" for n in range(5000, 16_000)]


@pytest.mark.parametrize("options", [{}, {"idempotency_key": "job"}, {"unless_changed": -1}])
def test_records_behind_a_bad_one_are_listed_or_stay_in_their_generator(topic, options):
    values = [float("nan"), "b", "c"]
    generator = (value for value in values)

    with pytest.raises(WriteError, match="0 stored, 3 refused"):
        topic.write_all(values, **options)
    with pytest.raises(WriteError, match="after the first 1 were not taken"):
        topic.write_all(generator, **options)

    assert list(generator) == ["b", "c"]


class SizedStream:
    def __init__(self, values):
        self.rest = iter(values)

    def __len__(self):
        return 3

    def __iter__(self):
        return self.rest


@pytest.mark.parametrize("options", [{}, {"unless_changed": -1}])
@pytest.mark.parametrize("stream", [iter, SizedStream])
def test_failed_write_leaves_the_rest_in_a_stream_that_knows_its_length(api, topic, stream, options):
    def write_in_asyncio(records, **options):
        asyncio.run(aio.Tidemark(api.url).topic("t").write_all(records, **options))

    for write in topic.write_all, write_in_asyncio:
        records = stream([float("nan"), "b", "c"])
        with pytest.raises(WriteError, match="after the first 1 were not taken"):
            write(records, **options)
        assert list(records) == ["b", "c"]


def test_record_that_cannot_be_copied_does_not_hide_an_earlier_failure(api):
    fields = {"partition_id": 0, "offset": 0, "timestamp": 1, "headers": [], "key": None}
    unreadable = TopicRecord("t", fields | {"value": {"type": "STRING", "data": "{"}}, "json")

    with pytest.raises(WriteError, match="0 stored, 3 refused") as caught:
        Tidemark(api.url).topic("t", subject="s").write_all([float("nan"), unreadable, "c"])

    assert caught.value.records[1].value is unreadable


def test_failed_write_of_a_list_in_asyncio_lists_each_record(api):
    with pytest.raises(WriteError, match="0 stored, 3 refused"):
        asyncio.run(aio.Tidemark(api.url).topic("t").write_all([float("nan"), "b", "c"]))
