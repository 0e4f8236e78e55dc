// Does the jobs of cases.py with the TypeScript client, as driver.py does.
import { appendFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { IdempotencyKeyReused, onRecords, RecordsLost, Reject, Tidemark, TidemarkError, TopicRecord, WriteError } from "tidemark";

const camel = (options) =>
  Object.fromEntries(
    Object.entries(options).map(([name, value]) => [name.replace(/_(.)/g, (_, c) => c.toUpperCase()), value]),
  );
const base64 = (bytes) => bytes && Buffer.from(bytes).toString("base64");

const placeOf = ({ partition, offset }) => [partition, offset];

function native(tagged) {
  if (tagged?.json !== undefined) {
    // The cases have large numbers only in this place.
    const big = /^\{"big": ?(\d+)\}$/.exec(tagged.json);
    return big ? { big: BigInt(big[1]) } : JSON.parse(tagged.json);
  }
  return tagged?.bytes === undefined ? (tagged?.text ?? null) : Buffer.from(tagged.bytes, "base64");
}

function tagged(data) {
  if (data instanceof Uint8Array) {
    return { bytes: base64(data) };
  }
  if (typeof data?.big === "bigint") {
    return { json: `{"big":${data.big}}` };
  }
  return data === null ? null : typeof data === "string" ? { text: data } : { json: JSON.stringify(data) };
}

function shown(record, job) {
  if (job.only_fields) return record.fields;
  if (job.brief) {
    return [record.partition, record.key, record.text];
  }
  return {
    partition: record.partition,
    offset: record.offset,
    key: tagged(record.key),
    value: tagged(record.value),
    key_bytes: base64(record.keyBytes),
    bytes: base64(record.bytes),
    time: record.time.getTime(),
    headers: record.headers.map(([name, data]) => [name, base64(data)]),
    cursor: job.do === "follow" || job.with_cursor ? record.cursor : null,
  };
}

const shownGroup = ({ time, names, count, numbers, last, exactPercentiles, distinct }) => [
  time && time.getTime(),
  ...Object.values(names),
  count,
  ...Object.values(numbers).map((each) => each && [each.count, ...Object.values(each.exact), each.average]),
  ...Object.values(last),
  ...Object.values(exactPercentiles).map((each) => each && Object.values(each)),
  ...Object.values(distinct),
];

const newRecord = (given) => ({
  ...given,
  value: native(given.value),
  key: native(given.key),
  headers: given.headers?.map(([name, data]) => [name, native(data)]),
});

function* recordsOf(job) {
  yield* job.records?.map(newRecord) ?? [];
  for (let n = 0; n < job.count; n++) {
    if (n === job.breaks_at) throw new RangeError("the source broke");
    yield { value: String(n).padEnd(job.size, "x"), key: `k${n % 50}` };
  }
}

function handle(record) {
  if (record.text === "fail") throw new Error("it has failed");
  if (record.text === "reject") throw new Reject("it is refused");
}

async function work(queue, job, topic) {
  const producer = topic.producer({ lingerMs: 600_000 });
  let calls = 0;
  const seen = [];
  const note = (event, record) => appendFileSync(job.log, `${event} ${record.text} ${record.deliveryCount}\n`);
  const handler = async (record) => {
    note("begin", record);
    seen.push(shown(record, job));
    if (record.text === "hang" && record.deliveryCount === 1) await new Promise(() => {});
    await setTimeout(job.sleep_ms ?? 0);
    if (job.forwards) await producer.send("forwarded");
    note("end", record);
    if (++calls === job.stop_after) queue.stop();
    if (job.rejects) throw new Reject("it is refused");
    handle(record);
  };
  await queue.work(handler, { concurrency: job.concurrency, lockMs: job.lock_ms, maxWaitMs: job.max_wait_ms, handlerTimeoutMs: job.handler_timeout_ms });
  return job.with_records ? seen : null;
}

async function read(topic, job) {
  const [found, lost] = [[], []];
  const onLost = job.on_lost ? (e) => lost.push([e.partition, e.fromOffset, e.toOffset]) : undefined;
  const records = topic[job.do]({ ...camel(job.query ?? {}), onLost });
  for await (const record of records) {
    if (found.push(shown(record, job)) === job.take) break;
  }
  if (job.with_uncompared) return [found, records.uncompared];
  if (job.with_held_back) return [found, Object.fromEntries(records.heldBack)];
  return job.with_cursor ? [found.concat(lost), records.cursor] : found.concat(lost);
}

async function run(job) {
  const log = new Tidemark(job.url, camel(job.connect));
  const topic = log.topic(job.topic, { form: job.form, subject: job.subject });
  const idempotencyKey = job.idempotency_key;
  if (job.query?.exact_key && typeof job.query.exact_key === "object") job.query.exact_key = native(job.query.exact_key);
  switch (job.do) {
    case "create":
      return topic.create({ partitions: job.partitions, retention: job.retention, configs: job.configs });
    case "write": {
      const { value, ...others } = newRecord(job.record);
      return placeOf(await topic.write(value, { ...others, idempotencyKey }));
    }
    case "is_repeated": {
      const { value, ...others } = newRecord(job.record);
      const condition = "version" in job ? { unlessChanged: job.version } : {};
      return (await topic.write(value, { ...others, idempotencyKey, ...condition })).repeated ?? false;
    }
    case "write_all":
      return topic.writeAll(recordsOf(job), { idempotencyKey, batchBytes: job.batch_bytes });
    case "produce": {
      const producer = topic.producer();
      for (const { value, ...others } of recordsOf(job)) {
        await producer.send(value, others);
      }
      return producer.close();
    }
    case "read":
    case "follow":
      return read(topic, job);
    case "loop_twice": {
      const [records, loops] = [topic.read(camel(job.query ?? {})), [[], []]];
      for await (const record of records) if (loops[0].push(record.text) === job.take) break;
      for await (const record of records) loops[1].push(record.text);
      return loops;
    }
    case "splits": {
      const splits = await topic.splits(camel(job.query ?? {}));
      return { max_parallel: splits.maxParallel, texts: splits, held_back: Object.fromEntries(splits.heldBack) };
    }
    case "stats": {
      const lost = [];
      const onLost = job.on_lost ? (e) => lost.push([e.partition, e.fromOffset, e.toOffset]) : undefined;
      const stats = await topic.stats({ ...camel(job.query ?? {}), onLost });
      return { groups: stats.map(shownGroup), uncompared: stats.uncompared, lost };
    }
    case "write_unless": {
      const unlessChanged = job.query ? topic.read(camel(job.query)) : job.version;
      let left = job.take;
      for await (const record of job.query ? unlessChanged : []) {
        if (record && --left === 0) break;
      }
      await topic.writeAll(job.meanwhile?.map(newRecord) ?? []);
      for await (const record of job.loops_again ? unlessChanged : []) void record;
      if (!job.record) return topic.writeAll(recordsOf(job), { idempotencyKey, unlessChanged });
      const { value, ...others } = newRecord(job.record);
      return placeOf(await topic.write(value, { ...others, idempotencyKey, unlessChanged }));
    }
    case "copy":
      return log.topic(job.to).writeAll(topic.read());
    case "ask": {
      const replies = topic.follow({ start: "latest" });
      await replies.ready;
      await topic.write("request");
      for await (const reply of replies) return reply.text;
      return undefined;
    }
    case "write_twice":
      await topic.write("before");
      await setTimeout(job.sleep_ms);
      return (await topic.write("after")).offset;
    case "offsets_at":
      return [...(await topic.offsetsAt(job.time)).values()];
    case "work":
      return work(job.letters ? await topic.queue(job.group).deadLetters() : topic.queue(job.group), job, topic);
    case "event": {
      const seen = [];
      const handler = (record) => seen.push(shown(record, job)) && (handle(record) ?? job.results?.[record.text]);
      return { answer: await onRecords(handler)(job.event), seen };
    }
    case "make_event":
      return TopicRecord.event(...[...recordsOf(job)].map(({ value, ...rest }, offset) => TopicRecord.of(value, { ...rest, offset })));
    case "request":
      return log.request(job.method, job.path, job.body ?? undefined, { root: job.root });
  }
}

function failure(e) {
  if (e instanceof WriteError) {
    return {
      error: e.message,
      stored: e.stored,
      refused: [...e.refused.keys()].sort((a, b) => a - b),
      unknown: e.unknown,
      key: e.idempotencyKey ?? null,
      reused: e instanceof IdempotencyKeyReused,
      conflict: e.name === "Conflict" ? [e.partition, e.offset] : null,
    };
  }
  if (e instanceof TidemarkError || e instanceof RangeError) {
    return { error: e.message, lost: e instanceof RecordsLost ? [e.partition, e.fromOffset, e.toOffset] : undefined };
  }
  throw e;
}

for await (const line of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await run(JSON.parse(line)).then((result) => ({ result: result ?? null }), failure)));
}
