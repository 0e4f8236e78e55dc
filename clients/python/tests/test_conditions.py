import asyncio
import pickle

import pytest
from conftest import fields, page

from tidemark import Conflict, Position, TopicRecord, WriteError, aio

STORED = (207, {"successes": [{"id": "0", "partition_id": 1, "offset": 9}], "failures": []})
CONFLICT = (412, {"error_code": 41200, "message": "Changed.", "partition_id": 1, "offset": 8})
UNFINISHED = (409, {"error_code": 40901, "message": "Go on.", "partition_id": 1, "offset": 6})
ENDS = [{"partition_id": 0, "offset": 3}, {"partition_id": 1, "offset": 5}]


def history(key="k"):
    record = fields(2, partition_id=1, key={"type": "STRING", "data": key})
    return page(record, token="next", caught_up=True, end_offsets=ENDS, topic_id="id")


def conditions(api):
    return [each.documents[0]["condition"] for each in api.requests if each.path.endswith(":batch")]


@pytest.mark.parametrize("key", ["k", b"k"])
def test_write_goes_on_after_an_unfinished_check(api, topic, key):
    api.answers = [history(), UNFINISHED, STORED]
    read = topic.read(key=key)
    list(read)

    assert topic.write("v", "k", unless_changed=read, idempotency_key=False) == (1, 9)

    assert conditions(api) == [
        {"scope": "key", "topic_id": "id", "end_offsets": [{"partition_id": 1, "offset": offset}]} for offset in (5, 6)
    ]
    assert api.keys()[1] == api.keys()[2] is not None


def test_generator_may_finish_the_read(api, topic):
    api.answers = [history(), STORED]
    read = topic.read(key="k")

    assert topic.write_all((record for record in read), unless_changed=read) == 1


def test_conflict_after_a_lost_reply_is_certain(api, topic):
    api.answers = [(504, {}), CONFLICT]

    with pytest.raises(Conflict) as raised:
        topic.write("v", "k", unless_changed=4)

    conflict = pickle.loads(pickle.dumps(raised.value))
    assert (conflict.partition, conflict.offset, list(conflict.refused), conflict.unknown) == (1, 8, [0], [])


@pytest.mark.parametrize("last", [(403, {"message": "Forbidden"}), (412, {"message": "of a gateway"})])
def test_lost_reply_stays_unknown_after_an_unfinished_check(api, topic, last):
    api.answers = [(504, {}), UNFINISHED, last]

    with pytest.raises(WriteError) as raised:
        topic.write("v", "k", unless_changed=4)

    assert (type(raised.value), raised.value.unknown) == (WriteError, [0])


def test_unknown_outcome_names_the_key_that_repeats_the_call(api, topic):
    api.answers = [(504, {}), (403, {}), STORED]

    with pytest.raises(WriteError, match="Do not read and decide again") as raised:
        topic.write("v", "k", unless_changed=4)
    topic.write("v", "k", unless_changed=4, idempotency_key=str(raised.value).split()[-1].rstrip("."))

    assert len(set(api.keys())) == 1


def test_open_transaction_leaves_no_doubt(api, topic):
    api.answers = [(503, {"error_code": 50301}), (403, {})]

    with pytest.raises(WriteError, match="1 refused"):
        topic.write("v", "k", unless_changed=4)


@pytest.mark.parametrize("version", [None, "4", True, 4.0, -2, [], TopicRecord.of("v"), Position(0, 4)])
def test_what_is_no_version_is_refused(api, topic, version):
    with pytest.raises(ValueError, match="unless_changed"):
        topic.write("v", "k", unless_changed=version)

    assert api.requests == []


def test_read_that_has_lost_records_vouches_for_nothing(api, topic):
    api.answers = [history() | {"lost": [{"partition_id": 1, "from_offset": 0, "to_offset": 2}]}]
    read = topic.read(key="k", on_lost=print)
    list(read)

    with pytest.raises(ValueError, match="has lost records"):
        topic.write("v", "k", unless_changed=read)


def test_read_of_asyncio_vouches_too(api):
    api.answers = [history(), CONFLICT]

    async def withdraw(topic):
        read = topic.read(key="k")
        await topic.write([record.value async for record in read], "k", unless_changed=read)

    with pytest.raises(Conflict):
        asyncio.run(withdraw(aio.Tidemark(api.url).topic("t")))
