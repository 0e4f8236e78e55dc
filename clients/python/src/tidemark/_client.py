from __future__ import annotations

import os
from base64 import b64encode
from collections.abc import Iterable, Mapping, Sequence
from datetime import timedelta
from typing import TYPE_CHECKING, Any, Literal
from urllib.parse import quote

from . import _login, _write
from ._conditional_write import ConditionalWriter, UnlessChanged
from ._cursor import OPTIONS, Cursor, parse_cursor
from ._encoder import Encoder, require_many
from ._errors import TidemarkError
from ._http import Http, segment
from ._login import Secret
from ._pages import Pages
from ._producer import Producer
from ._queue import Queue
from ._read import OnLost, Records
from ._records import Form, Headers, NewRecord, Position, checked_form, to_base64, to_bytes
from ._settings import compare_settings
from ._splits import Splits, find_splits, parse_split
from ._stats import Aggregation, Stats, StatsRead, fields_of, local_range, percents_of
from ._times import Time, duration_ms, for_api, moves, time_ms
from ._write import Writer

if TYPE_CHECKING:
    from uuid import UUID

Filters = Sequence[Mapping[str, Any]]

_NO_CONDITION: Any = object()
_COMMITTED = ("isolation_level", "read_committed")
# The default of keys, searches and filters. None is refused, because a missing variable would select more records.
_ALL: Any = type("All", (), {"__repr__": lambda _: "ALL"})()
_DEFAULT_PARTITIONS = type("Default", (int,), {})(1)


class Tidemark:
    """A connection to a server or an API Gateway. Thread-safe. Create one, and reuse it.

    Arguments default to TIDEMARK_URL, TIDEMARK_TOKEN, TIDEMARK_USER, TIDEMARK_PASSWORD and TIDEMARK_CA. Requests to an
    API Gateway are signed with the default AWS credentials, or with botocore's `credentials`. For a custom domain, set
    `sign`.

    A token, a password and credentials can be functions, which are called for each request. `timeout_ms` limits a
    request, including all its retries.
    """

    def __init__(
        self,
        url: str | None = None,
        *,
        token: Secret | None = None,
        user: str | None = None,
        password: Secret | None = None,
        ca: str | None = None,
        sign: bool = False,
        credentials: Any = None,
        timeout_ms: int = 60_000,
    ) -> None:
        ca = ca or _login.variable("TIDEMARK_CA")
        if ca and not os.access(ca, os.R_OK):
            raise TidemarkError(f"The file {ca} cannot be read. Correct TIDEMARK_CA.")
        url = _login.checked_url(url, bool(ca or user or _login.variable("TIDEMARK_USER")))
        self._http = Http(url, _login.choose(url, token, user, password, sign, credentials), ca, timeout_ms / 1000)

    def topic(
        self, name: str, *, form: Form = "auto", subject: str | None = None, key_subject: str | None = None
    ) -> Topic:
        """Returns a topic, without sending a request.

        `form` sets the type of all values that are written and read. With a subject, the server encodes each value or
        key with the subject's latest schema.
        """
        return Topic(self._http, name, Encoder(checked_form(form), subject, key_subject))

    def request(self, method: str, path: str, body: Any = None, *, root: bool = False) -> Any:
        """Calls any route of the HTTP API, and returns its JSON response.

        The path is relative to the cluster. With `root`, which the schema registry needs, it is relative to the API's
        root.
        """
        if not path.startswith("/"):
            raise ValueError("The path must begin with a slash, such as /topics.")
        # The signature must cover the path as it is sent.
        path = quote(path, safe="%/?&=:,;+@!$'()*")
        return self._http.json(method.upper(), path, body, repeatable=method.upper() in ("GET", "PUT"), root=root)


class Topic:
    """A topic, which need not exist yet. Thread-safe."""

    def __init__(self, http: Http, name: str, encoder: Encoder) -> None:
        self.name = name
        self._http = http
        self._path = "/topics/" + segment(name)
        self._encoder = encoder

    def create(
        self,
        partitions: int = 1,
        retention: str | timedelta | None = None,
        configs: Mapping[str, str] | None = None,
    ) -> None:
        """Creates the topic, unless it exists. `retention` is a duration such as "30d", or "forever".

        An existing topic is never changed. If it retains less data than requested, this raises an error. Other
        differences cause a warning.
        """
        settings = {**(configs or {}), **({} if retention is None else {"retention.ms": _retention_ms(retention)})}
        entries = [{"name": name, "value": str(value)} for name, value in settings.items()]
        try:
            self._http.json(
                "POST", "/topics", {"topic_name": self.name, "partitions_count": partitions, "configs": entries}
            )
        except TidemarkError as error:
            if error.kafka_error != "TOPIC_ALREADY_EXISTS" and not (error.status == 403 and self._is_visible()):
                raise
            compare_settings(self._http, self.name, -1 if partitions is _DEFAULT_PARTITIONS else partitions, settings)

    # The default stays 1, but is told from a 1 that the caller has given.
    create.__defaults__ = (_DEFAULT_PARTITIONS, None, None)

    def write(
        self,
        value: Any,
        key: Any = None,
        *,
        headers: Headers | None = None,
        time: Time | None = None,
        partition: int | None = None,
        idempotency_key: str | UUID | int = True,
        unless_changed: UnlessChanged = _NO_CONDITION,
    ) -> Position:
        """Stores one record, or raises a `WriteError`.

        Bytes and strings are stored as they are, None is a tombstone, and everything else is stored as JSON. You can
        also pass a `NewRecord`, or a record from a read, which is copied.

        With your own `idempotency_key`, repeating the call within 24 hours stores nothing, even from another process,
        and the result has `repeated`. False sends no key, which is cheaper, but leaves the outcome unknown if a
        response is lost.

        `unless_changed` accepts a read of this topic, or the last offset that you have seen. The write then raises a
        `Conflict` if there is a later record with its key. For a write without a key, any later record in its partition
        is a conflict.
        """
        writer, _ = self._write(
            [NewRecord(value, key, headers, time, partition)], idempotency_key, None, unless_changed
        )
        return writer.position()

    def write_all(
        self,
        records: Iterable[Any],
        *,
        idempotency_key: str | UUID | int = True,
        batch_bytes: int | None = None,
        unless_changed: UnlessChanged = _NO_CONDITION,
    ) -> int:
        """Stores any number of values or records, and returns their count. Stops at the first failure.

        `batch_bytes` sets the size of the requests. Set it if you use your own idempotency key and the topic's size
        limit is below 1 MiB. With `unless_changed`, the write is atomic, and is limited to 1,000 records in one
        partition.
        """
        require_many(records)
        return self._write(records, idempotency_key, batch_bytes, unless_changed)[1]

    def producer(self, *, linger_ms: int = 20, idempotency_key: bool = True) -> Producer:
        """Returns a producer, whose records wait up to `linger_ms` for others. Close it, or use it in `with`."""
        if not isinstance(idempotency_key, bool):
            raise TypeError(
                "A producer does not accept an idempotency key, because its requests differ from run to run."
            )
        return Producer(Writer(self._http, self._path, idempotency_key), self._encoder, linger_ms)

    def read(
        self,
        start: Time | None = None,
        end: Time | None = None,
        *,
        cursor: str | bytes | None = None,
        search: str = _ALL,
        regex: str = _ALL,
        exclude: str | Sequence[str] = _ALL,
        key: Any = _ALL,
        exact_key: Any = _ALL,
        where: str = _ALL,
        filters: Filters = _ALL,
        decimal_mark: Literal["point", "comma"] | None = None,
        parse: str | Sequence[str] | None = None,
        fields: str | Sequence[str] | None = None,
        partition: int = _ALL,
        newest_first: bool = False,
        limit: int | None = None,
        read_committed: bool = True,
        on_lost: OnLost | None = None,
        split: str = _ALL,
    ) -> Records:
        """Yields each record from `start` (inclusive) to `end` (exclusive) once, and fetches pages as needed.

        If `start` or `end` is None, the range is open on that side. `newest_first` reads each partition backward in
        write order, and does not sort by timestamp.

        `exact_key` matches only the bytes that `write` stores for that key, while `key` also matches other encodings.
        `where` has conditions in the syntax of the CLI, such as "city=Oslo and sum>100". `regex` works like `search`,
        in the syntax of RE2. `exclude` omits the records that `search` would find.

        `parse` lists the formats of values that are not JSON, such as "json" or "<_> job <name> took <ms> ms". `fields`
        selects what each record has in its `fields`, such as ["level", "lambda.request_id"], or "*" for all.
        `decimal_mark` is the decimal separator of numbers in strings: "point" for 1,200.5, or "comma" for 1.200,5.

        If retention deletes records before the read reaches them, it raises `RecordsLost`, or calls `on_lost` and
        continues.

        With the `cursor` of an earlier read, it resumes there and reads to the current end. Pass the same selection as
        in that read, or none. If both reads are `newest_first`, it continues with the older records.

        With a string from `splits` as `split`, it reads only that split, and accepts no other option than `limit` and
        `on_lost`.
        """
        if limit is not None and limit < 0:
            raise ValueError("limit must be 0 or more. For all records, omit it.")
        keys = self._keys(key, exact_key)
        query = _query(start, search, keys, where, filters, decimal_mark, partition, read_committed)
        query |= _text_options(regex, exclude, parse, fields)
        query |= _end_and_order(end, newest_first)
        if _is_given(split=split):
            _refuse_beside_a_split(query, cursor)
            pages = Pages(self._http, self._path, is_split=True)
            return Records(pages, parse_split(self.name, split), self._encoder.form, on_lost, False, limit)
        if cursor and "to" in query and not newest_first:
            raise ValueError(
                "A read with a cursor cannot have an end, unless it is newest first."
                " To page through a range, read it newest first."
            )
        first = Cursor(self.name, query, None, {}, True)
        if cursor:
            first = parse_cursor(self.name, cursor, _fixed(query, start, end))
        return Records(Pages(self._http, self._path), first, self._encoder.form, on_lost, False, limit)

    def splits(
        self,
        start: Time | None = None,
        end: Time | None = None,
        *,
        search: str = _ALL,
        regex: str = _ALL,
        exclude: str | Sequence[str] = _ALL,
        key: Any = _ALL,
        exact_key: Any = _ALL,
        where: str = _ALL,
        filters: Filters = _ALL,
        decimal_mark: Literal["point", "comma"] | None = None,
        parse: str | Sequence[str] | None = None,
        fields: str | Sequence[str] | None = None,
        partition: int = _ALL,
        newest_first: bool = False,
        read_committed: bool = True,
    ) -> Splits:
        """Divides a read into splits. Each is a string for `read(split=…)`, which any thread or process can use."""
        keys = self._keys(key, exact_key)
        query = _query(start, search, keys, where, filters, decimal_mark, partition, read_committed)
        query |= _text_options(regex, exclude, parse, fields)
        return find_splits(Pages(self._http, self._path), self.name, query | _end_and_order(end, newest_first))

    def stats(
        self,
        start: Time | None = None,
        end: Time | None = None,
        *,
        by: str | None = None,
        zone: str | None = None,
        group_by: str | Sequence[str] = (),
        numbers: str | Sequence[str] = (),
        last: str | Sequence[str] = (),
        percentiles: Mapping[str, float | Sequence[float]] | None = None,
        digits: int | None = None,
        distinct: str | Sequence[str] = (),
        max_groups: int = 100_000,
        max_parallel: int | None = None,
        search: str = _ALL,
        regex: str = _ALL,
        exclude: str | Sequence[str] = _ALL,
        key: Any = _ALL,
        exact_key: Any = _ALL,
        where: str = _ALL,
        filters: Filters = _ALL,
        decimal_mark: Literal["point", "comma"] | None = None,
        parse: str | Sequence[str] | None = None,
        partition: int = _ALL,
        read_committed: bool = True,
        on_lost: OnLost | None = None,
    ) -> Stats:
        """Aggregates the records that `read` would return, grouped by time bucket and by the fields in `group_by`.

        `by` is "minute", "hour", "day", "week", "month", "year", or a duration of less than a day, such as "10s" or
        "5m". `zone` is the time zone for `by`, and for a `start` or `end` without one. The default is UTC.

        `numbers` names the fields to aggregate, and `last` the fields to take from the record with the greatest
        timestamp. `percentiles`, such as `{"ms": [50, 99.9]}`, are exact, unless `digits` rounds them to that many
        significant digits. `distinct` names the fields whose distinct values are counted.

        A large range is read with as many threads as the API allows, up to `max_parallel`. A result with more than
        `max_groups` groups is an error.
        """
        keys = self._keys(key, exact_key)
        local = local_range(start, end) if zone else {}
        start, end = None if "from" in local else start, None if "to" in local else end
        query = _query(start, search, keys, where, filters, decimal_mark, partition, read_committed) | local
        query |= _text_options(regex, exclude, parse)
        query |= _end_and_order(end, False)
        asked = Aggregation(
            by or None,
            str(zone) if zone else None,
            fields_of(group_by),
            fields_of(numbers),
            fields_of(last),
            percents_of(percentiles),
            fields_of(distinct),
            digits,
        )
        return StatsRead(self._http, self._path, self.name, query, asked, max_groups, on_lost).read(max_parallel)

    def follow(
        self,
        start: Time | None = None,
        *,
        cursor: str | bytes | None = None,
        search: str = _ALL,
        regex: str = _ALL,
        exclude: str | Sequence[str] = _ALL,
        key: Any = _ALL,
        exact_key: Any = _ALL,
        where: str = _ALL,
        filters: Filters = _ALL,
        decimal_mark: Literal["point", "comma"] | None = None,
        parse: str | Sequence[str] | None = None,
        fields: str | Sequence[str] | None = None,
        partition: int = _ALL,
        read_committed: bool = True,
        on_lost: OnLost | None = None,
        max_wait_ms: int = 0,
        keep_trying: bool = False,
    ) -> Records:
        """Works like `read`, and then waits for new records.

        With `start="latest"`, it yields only the records that are appended after this call. With a record's `cursor`,
        it resumes after that record. Pass the same selection as in the first call, or none.

        `max_wait_ms` enables long polling, which is free on a server, but billed on Lambda. With `keep_trying`, an
        outage of any length only causes warnings.
        """
        keys = self._keys(key, exact_key)
        token = "latest" if start == "latest" else None
        query = _query(None if token else start, search, keys, where, filters, decimal_mark, partition, read_committed)
        query |= _text_options(regex, exclude, parse, fields)
        first = Cursor(self.name, query, token, {}, True)
        if cursor:
            first = parse_cursor(self.name, cursor, _fixed(query, start, None))
        pages = Pages(self._http, self._path, max_wait_ms, keep_trying)
        records = Records(pages, first, self._encoder.form, on_lost, True)
        records._fix_start()
        return records

    def offsets_at(self, time: Time) -> dict[int, int | None]:
        """Returns for each partition the first offset at or after the time, or None if it has none."""
        moment = for_api(time)
        ms = time_ms(moment)
        partitions = range(self._http.json("GET", self._path)["partitions_count"])
        try:
            lookups = [{"partition_id": each, "timestamp": ms} for each in partitions]
            body = {"isolation_level": "read_committed", "partitions": lookups}
            found = self._http.json("POST", f"{self._path}/offsets:list", body)["data"]
        except TidemarkError as error:
            # A request for one partition then gives the offset, or the exact error.
            if error.status not in range(400, 500):
                raise
            found = []
        offsets = {each["partition_id"]: each["offset"] for each in found if not each["kafka_error_code"]}
        query = f"offset_type=timestamp&isolation_level=read_committed&timestamp={segment(str(moment))}"
        for each in set(partitions) - offsets.keys():
            offsets[each] = self._http.json("GET", f"{self._path}/partitions/{each}/offset?{query}")["offset"]
        return {each: None if offsets[each] < 0 else offsets[each] for each in partitions}

    def queue(self, group: str) -> Queue:
        """Returns the queue of a group on this topic, without sending a request."""
        return Queue(self._http, self.name, group, self._encoder.form)

    def _write(
        self, records: Iterable[Any], key: str | UUID | int, batch_bytes: int | None, unless_changed: UnlessChanged
    ) -> tuple[Writer, int]:
        if unless_changed is _NO_CONDITION:
            writer = Writer(self._http, self._path, key, batch_bytes)
            return writer, _write.write_all(writer, self._encoder, records)
        writer = ConditionalWriter(self._http, self._path, key)
        return writer, writer.write_unless_changed(self.name, self._encoder, records, unless_changed)

    def _keys(self, key: Any, exact_key: Any) -> dict[str, str | None]:
        has_key = _is_given(key=key)
        if not _is_given(exact_key=exact_key):
            return {"key": _key_text(key)} if has_key else {}
        if has_key or self._encoder.key_subject is not None:
            raise ValueError("exact_key cannot be combined with key, or used for keys that have a schema.")
        return {"exact_key": to_base64(exact_key)}

    def _is_visible(self) -> bool:
        try:
            return bool(self._http.json("GET", self._path))
        except TidemarkError:
            return False


def _retention_ms(retention: str | timedelta) -> int:
    if isinstance(retention, timedelta):
        return retention // timedelta(milliseconds=1)
    ms = -1 if str(retention).lower() == "forever" else duration_ms(str(retention))
    if ms is None:
        raise ValueError(f"{retention!r} is not a valid retention. Pass a duration such as '30d', or 'forever'.")
    return ms


def _key_text(key: Any) -> str:
    """Returns the text with which a read finds what `write` has stored for this key."""
    if isinstance(key, (bytes, bytearray, memoryview)):
        return f"base64:{b64encode(key).decode()}"
    return to_bytes(key).decode()


def _is_given(**option: Any) -> bool:
    ((name, value),) = option.items()
    if value is None:
        raise ValueError(f"{name} is None. To read without it, omit it.")
    return value is not _ALL


def _end_and_order(end: Time | None, newest_first: bool) -> dict[str, Any]:
    return ({} if end is None else {"to": for_api(end)}) | ({"order": "newest"} if newest_first else {})


def _fixed(query: dict[str, Any], start: Time | None, end: Time | None) -> dict[str, Any]:
    """Leaves out the times that count from now, and so differ in each run."""
    return {name: value for name, value in query.items() if not moves({"from": start, "to": end}.get(name))}


def _refuse_beside_a_split(query: dict[str, Any], cursor: str | bytes | None) -> None:
    if cursor:
        raise ValueError("A split cannot be combined with a cursor. Omit one of them.")
    given = [OPTIONS.get(name, name) for name, value in query.items() if (name, value) != _COMMITTED]
    if given:
        raise ValueError(f"A split already selects its records. Pass {', '.join(given)} to splits, and not to read.")


def _text_options(
    regex: str,
    exclude: str | Sequence[str],
    parse: str | Sequence[str] | None,
    fields: str | Sequence[str] | None = None,
) -> dict[str, Any]:
    options: dict[str, Any] = {"regex": regex} if _is_given(regex=regex) else {}
    lists = {
        "exclude": exclude if _is_given(exclude=exclude) else (),
        "parse": () if parse is None else parse,
        "fields": () if fields is None else fields,
    }
    for name, given in lists.items():
        if texts := [given] if isinstance(given, str) else list(given):
            options[name] = texts
    return options


def _query(
    start: Time | None,
    search: str,
    keys: dict[str, str | None],
    where: str,
    filters: Filters,
    decimal_mark: str | None,
    partition: int,
    read_committed: bool,
) -> dict[str, Any]:
    if _is_given(filters=filters) and not filters:
        raise ValueError("filters has no list of patterns. To read without it, omit it.")
    if _is_given(where=where) and not str(where).strip():
        raise ValueError("where has no condition. To read without it, omit it.")
    if search == "":
        raise ValueError("search is empty. To read without it, omit it.")
    _is_given(read_committed=read_committed)
    query = {
        "from": None if start is None else for_api(start),
        "search": search if _is_given(search=search) else None,
        **keys,
        "where": None if where is _ALL else where,
        "filters": None if filters is _ALL else filters,
        "decimal_mark": decimal_mark,
        "partition": partition if _is_given(partition=partition) else None,
        "isolation_level": "read_committed" if read_committed else "read_uncommitted",
    }
    return {name: value for name, value in query.items() if value is not None}
