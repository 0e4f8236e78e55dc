import json

import pytest

from tidemark import TopicRecord, aio, on_records

PAUSE = {"statusCode": 503, "headers": {"Retry-After": "30"}}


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
def test_result_that_equals_the_value_neither_pauses_nor_fails(form):
    assert on_records(lambda record: json.loads(record.text), form=form)(event(PAUSE)) == {"batchItemFailures": []}


@pytest.mark.parametrize("result", [{"statusCode": 429}, {**PAUSE, "statusCode": 500}, {"statusCode": 400}])
def test_other_status_of_an_error_fails_its_record(result):
    async def handler(_):
        return result

    for function in on_records(lambda _: result), aio.on_records(handler):
        (failure,) = function(event(None))["batchItemFailures"]

        assert failure["itemIdentifier"]["offset"] == 0
        assert f"statusCode {result['statusCode']}" in failure["reason"]


def test_status_of_a_success_finishes_its_record():
    assert on_records(lambda _: {"statusCode": 200})(event(None)) == {"batchItemFailures": []}


@pytest.mark.parametrize(
    ("headers", "mark"), [({}, None), ({"tidemark-replay": "17"}, 17), ({"tidemark-replay": "soon"}, None)]
)
def test_handler_sees_the_mark_of_a_replay(headers, mark):
    seen = []

    on_records(lambda record: seen.append(record.replay))(TopicRecord.event(TopicRecord.of(1, headers=headers)))

    assert seen == [mark]


class Incomparable:
    __hash__ = None

    def __eq__(self, other):
        raise TypeError


@pytest.mark.parametrize(
    ("form", "value"), [("json", "oops"), ("text", b"\xff"), ("auto", {"statusCode": 400, "a": 1})]
)
def test_value_that_cannot_be_compared_is_no_echo(form, value):
    result = {"statusCode": 400, "a": Incomparable()}

    assert len(on_records(lambda _: result, form=form)(event(value))["batchItemFailures"]) == 1
    assert on_records(lambda _: PAUSE, form=form)(event(value))["statusCode"] == 503


@pytest.mark.parametrize("schema", [{}, {"valueSchemaMetadata": {}}])
def test_value_that_the_handler_has_changed_is_no_echo(schema):
    def handler(record):
        record.value.update(PAUSE)
        return record.value

    given = event({"a": 1})
    next(iter(given["records"].values()))[0].update(schema)

    assert [each["itemIdentifier"]["offset"] for each in on_records(handler)(given)["batchItemFailures"]] == [0]
