"""Draws topics and reads, and compares each read with a plain list of what was written.

CASES_SEEDS is the number of topics, and CASES_SEED the seed of the first.
"""

import json
import os
import random
from datetime import datetime, timezone
from typing import Any, NamedTuple

from proxy import CUT_REPLY, LOSE_REPLY, PASS, Request
from rig import LANGUAGES, URL, Case, base64, binary, only_on, text

FIRST_SEED = int(os.environ.get("CASES_SEED") or 1)
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("CASES_SEEDS") or 4))
READS_OF_A_TOPIC = 12
FIRST_SECOND = 1_779_292_800
BINARY_FORM = "application/octet-stream"

KEYS = [b"tea", b"tea", b'"tea"', b"base64:dGVh", b"", b"\xfe", None]
VALUES = [b'{"colour":"red"}', b'{"colour":"green"}', "red 🍵".encode(), b"green and red", b"\xff", b"", None]
# The stored keys that the option "key" finds.
SPELLINGS = {"tea": [b"tea", b'"tea"'], "base64:dGVh": [b"tea", b"base64:dGVh"], "": [b""]}

Json = dict[str, Any]


class Written(NamedTuple):
    partition: int
    offset: int
    second: int
    key: bytes | None
    value: bytes | None

    def to_write(self) -> Json:
        key, value = (None if part is None else binary(part) for part in (self.key, self.value))
        headers = [["n", text(str(self.offset))]]
        return {"partition": self.partition, "time": iso(self.second), "key": key, "value": value, "headers": headers}

    def as_read(self) -> list[Any]:
        parts = (None if part is None else base64(part) for part in (self.key, self.value))
        return [self.partition, self.offset, self.second * 1000, *parts, [["n", base64(str(self.offset))]]]

    def meets(self, query: Json) -> bool:
        tests = {
            "start": lambda time: iso(self.second) >= time,
            "end": lambda time: iso(self.second) < time,
            "partition": lambda partition: self.partition == partition,
            "key": lambda key: self.key in SPELLINGS[key],
            "exact_key": lambda key: self.key is not None and binary(self.key) == key,
            "search": lambda word: word.encode() in (self.value or b""),
            "filters": lambda _: self.value in VALUES[:2],
        }
        return all(test(query[name]) for name, test in tests.items() if name in query)


def iso(second: int) -> str:
    return datetime.fromtimestamp(second, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def has_cursor(query: Json) -> bool:
    return "newest_first" in query or "end" not in query


# A gateway refuses a signed request that the proxy has changed.
@only_on("server")
class Model(Case):
    def test_reads_give_what_was_written(self) -> None:
        pages = []
        for seed in SEEDS:
            with self.subTest(CASES_SEED=seed):
                self.draw_topic(seed)
                pages += [self.read_in_parts(self.draw_query()) for _ in range(READS_OF_A_TOPIC)]

        self.assertGreater(sum(count > 3 for count in pages), len(pages) / 2, "most reads have more than three pages")
        if self.language != "python":
            self.assertIn(BINARY_FORM, [request.headers.get("accept") for request in self.proxy.requests])

    def draw_topic(self, seed: int) -> None:
        self.chance = random.Random(seed)
        self.topic = f"{self.topic.partition('.')[0]}.{seed}"
        self.partitions, self.is_sorted = self.chance.randint(1, 4), seed % 2 == 0
        self.log: list[Written] = []
        self.create(self.partitions)
        while len(self.log) < 150:
            self.append(self.chance.randint(1, 60))

    def append(self, count: int) -> None:
        for _ in range(count):
            partition = self.chance.randrange(self.partitions)
            offset = sum(each.partition == partition for each in self.log)
            second = FIRST_SECOND + (len(self.log) if self.is_sorted else self.chance.randrange(150))
            self.log.append(Written(partition, offset, second, self.chance.choice(KEYS), self.chance.choice(VALUES)))
        self.do("write_all", url=URL, records=[each.to_write() for each in self.log[-count:]])

    def draw_query(self) -> Json:
        keys: list[Json] = [{"key": key} for key in SPELLINGS] + [{"exact_key": binary(key)} for key in KEYS[1:-1]]
        options = {
            "start": iso(FIRST_SECOND + self.chance.randrange(75)),
            "end": iso(FIRST_SECOND + self.chance.randrange(75, 150)),
            "partition": self.chance.randrange(self.partitions),
            **self.chance.choice(keys),
            "search": self.chance.choice(["red", "green"]),
            "filters": [{"value": {"colour": ["red", "green"]}}],
        }
        order = {"newest_first": True} if self.chance.random() < 0.4 else {}
        return dict(self.chance.sample(list(options.items()), self.chance.randint(0, 3))) | order

    def read_in_parts(self, query: Json) -> int:
        """Stops up to three times, and goes on from the cursor, or else begins again. Returns the number of pages."""
        before = len(self.proxy.requests)
        got: list[list[Any]] = []
        job: Json = {"query": query}
        order = {"newest_first": True} if "newest_first" in query else {}
        stops = ["limit", "break", "record" if order else "follow"]
        log = self.log
        for stop in [*self.chance.choices(stops, k=self.chance.randint(0, 3)), "end"]:
            matches = [each.as_read() for each in log if each.meets(query)]
            left = [each for each in matches if each not in got][:: -1 if order else 1]
            count = len(left) if stop == "end" else self.chance.randint(0, len(left) + 1)
            if order and not got and stop in ("break", "record"):
                count = count // 5 + 1  # mostly inside the first page, which may have no token
            self.shrink_pages(len(left) // 5 + 1)
            rows, cursor = self.read_part(job, has_cursor(query), stop, count, len(left))

            self.assert_first_of(left, count, rows, f"{query}, after {len(got)} records, stop by {stop}")
            if cursor:
                got += rows
                # Backwards, nothing comes that is appended after the first request.
                if order and count:
                    log = list(log)
                repeated = self.chance.choice([query, order])
                language = LANGUAGES[int(self.chance.random() * len(LANGUAGES))]
                job = {"query": repeated | {"cursor": cursor}, "language": language}
                self.append(self.chance.randint(1, 4))
        return len(self.proxy.requests) - before

    def read_part(self, job: Json, resumes: bool, stop: str, count: int, left: int) -> tuple[list[Any], str | None]:
        if stop == "follow" and resumes and 0 < count <= left:
            records = self.do("follow", take=count, **job)
            cursor = records[-1]["cursor"]
        elif stop == "record" and 0 < count <= left:
            records = self.do("read", with_cursor=True, **job)[0][:count]
            cursor = records[-1]["cursor"]
        else:
            if stop != "end":
                job = job | (
                    {"take": count} if stop == "break" and count else {"query": job["query"] | {"limit": count}}
                )
            records, cursor = self.do("read", with_cursor=True, **job) if resumes else (self.do("read", **job), None)
        names = "partition", "offset", "time", "key_bytes", "bytes", "headers"
        return [[record[name] for name in names] for record in records], cursor

    def assert_first_of(self, left: list[Any], count: int, rows: list[Any], read: str) -> None:
        """Only records that are sorted by time have an order across partitions."""
        self.assertEqual(len(rows), min(count, len(left)), read)
        if self.is_sorted:
            self.assertEqual(rows, left[:count], read)
        for partition in range(self.partitions):
            own, wanted = ([row for row in each if row[0] == partition] for each in (rows, left))
            self.assertEqual(own, wanted[: len(own)], read)

    def shrink_pages(self, most: int) -> None:
        """A page that is fetched again gets another size. Some replies are lost, and some reads get only JSON."""
        chance = random.Random(self.chance.random())
        drops_accept = chance.random() < 0.3
        last_request = len(self.proxy.requests) + 100

        def fate(request: Request) -> Any:
            if len(self.proxy.requests) > last_request:
                return 400, {"error_code": 40000, "message": "The read does not end."}, {}
            body = json.loads(request.body)
            limit = min(body.get("limit", most), chance.randint((most + 1) // 2, most))
            request.body = json.dumps(body | {"limit": limit}).encode()
            if drops_accept:
                request.headers.pop("accept", None)
            return chance.choices([PASS, LOSE_REPLY, CUT_REPLY], [60, 1, 1])[0]

        self.proxy.fate = fate
