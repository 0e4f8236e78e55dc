"""A client for Tidemark, a serverless event log and queue. Start with `Tidemark`."""

from ._client import Tidemark, Topic
from ._conditional_write import Conflict
from ._errors import RecordsLost, Reject, TidemarkError
from ._events import on_records
from ._producer import Producer
from ._queue import Queue
from ._read import Records
from ._records import NewRecord, Position, TopicRecord
from ._splits import Splits
from ._stats import Group, Numbers, Stats
from ._write import IdempotencyKeyReused, WriteError

__all__ = [
    "Conflict",
    "Group",
    "IdempotencyKeyReused",
    "NewRecord",
    "Numbers",
    "Position",
    "Producer",
    "Queue",
    "Records",
    "RecordsLost",
    "Reject",
    "Splits",
    "Stats",
    "Tidemark",
    "TidemarkError",
    "Topic",
    "TopicRecord",
    "WriteError",
    "on_records",
]
