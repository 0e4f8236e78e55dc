from __future__ import annotations

from typing import Any


class TidemarkError(Exception):
    """A call has failed. The message says why, and what to do."""

    def __init__(self, message: str, status: int | None = None, kafka_error: str | None = None) -> None:
        super().__init__(message)
        self.status = status
        """The HTTP status; None if there was no answer."""
        self.kafka_error = kafka_error
        """Kafka's name for the error, such as UNKNOWN_TOPIC_OR_PARTITION."""
        self._may_have_applied = False
        self._is_temporary = False
        self._fields: dict[str, Any] = {}
        self._answer = b""

    def __reduce__(self) -> tuple[Any, ...]:
        """Lets pickle, and so a pool of processes, pass on the subclasses, which have other constructors."""
        return _without_fields, (type(self), self.args), self.__dict__


def _without_fields(kind: type[TidemarkError], arguments: tuple[Any, ...]) -> TidemarkError:
    return kind.__new__(kind, *arguments)


class RecordsLost(TidemarkError):
    """A read cannot return the offsets of one partition from `from_offset` up to but not including `to_offset`."""

    def __init__(self, topic: str, partition: int, from_offset: int, to_offset: int, reason: str) -> None:
        super().__init__(
            f"The offsets {from_offset} to {to_offset - 1} of partition {partition} of {topic} {reason}."
            " To continue without them, pass on_lost."
        )
        self.partition = partition
        self.from_offset = from_offset
        self.to_offset = to_offset


class Reject(Exception):
    """Raise it in a handler to make the record a dead letter at once."""
