import json

import pytest

from tidemark import TopicRecord, _log, aio, on_records

PAUSE = {"statusCode": 503, "headers": {"Retry-After": "30"}}


@pytest.fixture(autouse=True)
def no_earlier_warnings(monkeypatch):
    monkeypatch.setattr(_log, "_warned", {})


def event(value):
    return TopicRecord.event(*(TopicRecord.of(value, offset=n) for n in range(3)))


@pytest.mark.parametrize("headers", [{"headers": {"retry-after": 30}}, {"multiValueHeaders": {"Retry-After": ["30"]}}])
def test_plain_and_async_handlers_can_ask_for_a_pause(headers):
    result = {"statusCode": 503, **headers}

    async def handler(_):
        return result

    for function in on_records(lambda _: result), aio.on_records(handler):
        answer = function(event(b"\xff"))

        assert [each["itemIdentifier"]["offset"] for each in answer.pop("batchItemFailures")] == [0]
        assert answer == PAUSE


@pytest.mark.parametrize("form", ["auto", "text", "bytes"])
def test_result_that_equals_the_value_neither_pauses_nor_warns(form, caplog):
    assert on_records(lambda record: json.loads(record.text), form=form)(event(PAUSE)) == {"batchItemFailures": []}
    assert caplog.messages == []


@pytest.mark.parametrize(
    ("result", "warnings"), [({"statusCode": 429}, 1), ({**PAUSE, "statusCode": 500}, 1), ({"statusCode": 200}, 0)]
)
def test_other_status_of_an_error_warns_once(result, warnings, caplog):
    assert on_records(lambda _: result)(event(None)) == {"batchItemFailures": []}
    assert len(caplog.messages) == warnings
