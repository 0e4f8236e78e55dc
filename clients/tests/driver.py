"""Does the jobs of cases.py with the Python client: one JSON line in, one out. The other drivers do the same."""

import json
import sys
import threading
import time
from base64 import b64decode, b64encode
from itertools import islice

from tidemark import (
    IdempotencyKeyReused,
    NewRecord,
    RecordsLost,
    Reject,
    Tidemark,
    TidemarkError,
    TopicRecord,
    WriteError,
    on_records,
)


def native(tagged):
    ((kind, data),) = (tagged or {"text": None}).items()
    return {"text": lambda text: text, "bytes": b64decode, "json": json.loads}[kind](data)


def base64(data):
    return None if data is None else b64encode(data).decode()


def tagged(data):
    if isinstance(data, bytes):
        return {"bytes": base64(data)}
    return None if data is None else {"text": data} if isinstance(data, str) else {"json": json.dumps(data)}


def shown(record, job):
    if job.get("brief"):
        return [record.partition, record.key, record.text]
    if job.get("only_fields"):
        return record.fields
    return {
        "partition": record.partition,
        "offset": record.offset,
        "key": tagged(record.key),
        "value": tagged(record.value),
        "key_bytes": base64(record.key_bytes),
        "bytes": base64(record.bytes),
        "time": round(record.time.timestamp() * 1000),
        "headers": [[name, base64(data)] for name, data in record.headers],
        "cursor": record.cursor if job["do"] == "follow" or job.get("with_cursor") else None,
    }


def shown_group(group):
    numbers = [
        each and [each.count, *(f"{n:f}" for n in each[1:4]), float(each.average)] for each in group.numbers.values()
    ]
    time_ms = group.time and round(group.time.timestamp() * 1000)
    percentiles = [each and [f"{n:f}" for n in each.values()] for each in group.percentiles.values()]
    values = [*group.last.values(), *percentiles, *group.distinct.values()]
    return [time_ms, *group.names.values(), group.count, *numbers, *values]


def new_record(given):
    headers = [(name, native(data)) for name, data in given.get("headers", ())]
    return NewRecord(
        native(given["value"]), native(given.get("key")), headers, given.get("time"), given.get("partition")
    )


def records_of(job):
    yield from map(new_record, job.get("records", ()))
    for n in range(job.get("count", 0)):
        if n == job.get("breaks_at"):
            raise ValueError("the source broke")
        yield NewRecord(str(n).ljust(job["size"], "x"), f"k{n % 50}")


def handle(record):
    if record.text == "fail":
        raise ValueError("it has failed")
    if record.text == "reject":
        raise Reject("it is refused")


def work(queue, job, producer):
    lock, calls, seen = threading.Lock(), [], []

    def note(event, record):
        with lock, open(job["log"], "a") as log:
            log.write(f"{event} {record.text} {record.delivery_count}\n")

    def handler(record):
        note("begin", record)
        seen.append(shown(record, job))
        if record.text == "hang" and record.delivery_count == 1:
            threading.Event().wait()
        time.sleep(job.get("sleep_ms", 0) / 1000)
        if job.get("forwards"):
            producer.send("forwarded")
        note("end", record)
        calls.append(1)
        if len(calls) == job.get("stop_after"):
            queue.stop()
        if job.get("rejects"):
            raise Reject("it is refused")
        handle(record)

    queue.work(
        handler,
        **{name: job[name] for name in ("concurrency", "lock_ms", "max_wait_ms", "handler_timeout_ms") if name in job},
    )
    return seen if job.get("with_records") else None


def run(job):
    log = Tidemark(job.get("url"), **job["connect"])
    topic = log.topic(job["topic"], form=job.get("form", "auto"), subject=job.get("subject"))
    key = job.get("idempotency_key", True)
    lost = []
    if isinstance(job.get("query", {}).get("exact_key"), dict):
        job["query"]["exact_key"] = native(job["query"]["exact_key"])
    match job["do"]:
        case "create":
            return topic.create(**{name: job[name] for name in ("partitions", "retention", "configs") if name in job})
        case "write":
            return list(topic.write(**new_record(job["record"])._asdict(), idempotency_key=key))
        case "is_repeated":
            condition = {"unless_changed": job["version"]} if "version" in job else {}
            return topic.write(new_record(job["record"]), idempotency_key=key, **condition).repeated
        case "write_all":
            return topic.write_all(records_of(job), idempotency_key=key, batch_bytes=job.get("batch_bytes"))
        case "produce":
            with topic.producer() as producer:
                for record in records_of(job):
                    producer.send(**record._asdict())
            return None
        case "read" | "follow":
            on_lost = (lambda e: lost.append([e.partition, e.from_offset, e.to_offset])) if job.get("on_lost") else None
            records = getattr(topic, job["do"])(**job.get("query", {}), on_lost=on_lost)
            found = [shown(record, job) for record in islice(records, job.get("take"))] + lost
            if job.get("with_uncompared"):
                return [found, records.uncompared]
            if job.get("with_held_back"):
                return [found, records.held_back]
            return [found, records.cursor] if job.get("with_cursor") else found
        case "loop_twice":
            records = topic.read(**job.get("query", {}))
            return [[record.text for record in islice(records, take)] for take in (job.get("take"), None)]
        case "splits":
            splits = topic.splits(**job.get("query", {}))
            return {"max_parallel": splits.max_parallel, "texts": splits, "held_back": splits.held_back}
        case "stats":
            on_lost = (lambda e: lost.append([e.partition, e.from_offset, e.to_offset])) if job.get("on_lost") else None
            stats = topic.stats(**job.get("query", {}), on_lost=on_lost)
            return {"groups": [shown_group(group) for group in stats], "uncompared": stats.uncompared, "lost": lost}
        case "write_unless":
            seen = job.get("version")
            if "query" in job:
                seen = topic.read(**job["query"])
                list(islice(seen, job.get("take")))
            topic.write_all(map(new_record, job.get("meanwhile", ())))
            list(seen if job.get("loops_again") else ())
            if "record" in job:
                return list(topic.write(new_record(job["record"]), idempotency_key=key, unless_changed=seen))
            return topic.write_all(records_of(job), idempotency_key=key, unless_changed=seen)
        case "copy":
            return log.topic(job["to"]).write_all(topic.read())
        case "ask":
            replies = topic.follow("latest")
            topic.write("request")
            return next(replies).text
        case "write_twice":
            topic.write("before")
            time.sleep(job["sleep_ms"] / 1000)
            return topic.write("after").offset
        case "offsets_at":
            return list(topic.offsets_at(job["time"]).values())
        case "work":
            queue = topic.queue(job["group"])
            with topic.producer(linger_ms=600_000) as producer:
                return work(queue.dead_letters() if job.get("letters") else queue, job, producer)
        case "event":
            seen = []
            results = job.get("results", {})
            function = on_records(lambda r: seen.append(shown(r, job)) or handle(r) or results.get(r.text))
            return {"answer": function(job["event"], None), "seen": seen}
        case "make_event":
            records = [new_record(each) for each in job["records"]]
            return TopicRecord.event(
                *(TopicRecord.of(*r[:2], headers=r.headers, time=r.time, offset=n) for n, r in enumerate(records))
            )
        case "request":
            return log.request(job["method"], job["path"], job.get("body"), root=job.get("root", False))


for line in sys.stdin:
    try:
        answer = {"result": run(json.loads(line))}
    except WriteError as e:
        answer = {"error": str(e), "stored": e.stored, "refused": sorted(e.refused), "unknown": e.unknown}
        answer["conflict"] = [e.partition, e.offset] if hasattr(e, "offset") else None
        answer |= {"key": e.idempotency_key, "reused": isinstance(e, IdempotencyKeyReused)}
    except RecordsLost as e:
        answer = {"error": str(e), "lost": [e.partition, e.from_offset, e.to_offset]}
    except (TidemarkError, ValueError, TypeError) as e:
        answer = {"error": str(e)}
    print(json.dumps(answer), flush=True)
