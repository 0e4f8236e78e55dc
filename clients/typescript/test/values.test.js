import assert from "node:assert/strict";
import { test } from "node:test";
import { Tidemark, TopicRecord } from "../src/index.ts";
import { fields, page, refusal, start } from "./api.js";

const SPACED = '{"price": 1.10, "tags": []}';
const headers = [
  { name: "h", value: "/w==" },
  { name: "h", value: null },
];
const WAYS = {
  write: (topic, record) => topic.write(record),
  writeAll: (topic, record) => topic.writeAll([record]),
  async send(topic, record) {
    const producer = topic.producer();
    await producer.send(record);
    await producer.close();
  },
};

async function readOne(api, value = SPACED, others = {}) {
  api.answers.push(page([fields(0, value, { key: { type: "BINARY", data: "/g==" }, headers, ...others })]));
  return (await api.topic.read().next()).value;
}

for (const [name, write] of Object.entries(WAYS)) {
  test(`${name} copies a record that was read exactly, in each form`, async (t) => {
    const api = await start(t);
    for (const form of ["auto", "json", "text", "bytes"]) {
      await write(new Tidemark(api.url).topic("t", { form }), await readOne(api));

      const { key, headers: copied, timestamp } = api.written().at(-1);
      assert.deepEqual([api.values().at(-1), key.data, copied, timestamp], [SPACED, "/g==", headers, 1e12]);
    }
  });

  test(`${name} takes the record of an error as that record`, async (t) => {
    const api = await start(t, refusal(403, { error_code: 40301 }));
    const error = await api.topic.write("tea", { key: "k", partition: 2 }).catch((each) => each);

    await write(api.topic, error.records.get(0));

    assert.deepEqual(api.written()[1], api.written()[0]);
  });
}

test("a copy keeps what the value cannot tell apart", async (t) => {
  const api = await start(t);
  const values = [null, "null", "", '"a"', "1e400", "12345678901234567890"];
  for (const value of values) {
    await api.topic.write(await readOne(api, value));
  }

  assert.deepEqual(api.values(), values);
});

test("a copy keeps a large integer beside a number that is too large for a double", async (t) => {
  const api = await start(t);
  const value = '{"n":9007199254740993,"f":1e400}';

  await api.topic.write(await readOne(api, value));

  assert.deepEqual(api.values(), [value]);
});

test("a read record that can no longer be encoded is refused like any other", async (t) => {
  const api = await start(t);
  const circular = await readOne(api);
  circular.value.tags.push(circular.value);

  const error = await api.topic.writeAll([{ value: "a" }, circular]).catch((thrown) => thrown);

  assert.deepEqual([error.name, error.stored, [...(error.refused?.keys() ?? [])]], ["WriteError", [0], [1]]);
});

test("a change of a value is stored", async (t) => {
  const api = await start(t);
  for (const others of [{}, { decoded_value: { data: { price: 1.1, tags: [] } } }]) {
    const record = await readOne(api, SPACED, others);
    record.value.tags.push("new");
    record.headers.push(["seen", "1"]);

    await api.topic.write(record);

    assert.deepEqual([JSON.parse(api.values().at(-1)).tags, api.written().at(-1).headers.length], [["new"], 3]);
  }
});

test("a subject encodes the value of a copy", async (t) => {
  const api = await start(t);

  await new Tidemark(api.url).topic("t", { subject: "s" }).write(await readOne(api), { key: "other" });

  const [{ value, key }] = api.written();
  assert.deepEqual([value, atob(key.data)], [{ subject: "s", data: { price: 1.1, tags: [] } }, "other"]);
});

test("an option that is null is absent, unless it selects records", async (t) => {
  const api = await start(t, page([fields(0)]), page([fields(0)]));
  const names = ["cursor", "limit", "decimalMark", "readCommitted", "signal"];

  await api.topic.read().next();
  await api.topic.read(Object.fromEntries(names.map((name) => [name, null]))).next();
  await api.topic.write("a", { time: null, headers: null, idempotencyKey: null });

  assert.deepEqual(api.requests[1].documents, api.requests[0].documents);
  assert.equal(api.written()[0].timestamp, undefined);
  assert.ok(api.keys()[2]);
});

test("an unknown option is refused, with the name that is probably meant", async (t) => {
  const { topic, url } = await start(t);
  for (const name of ["newest_first", "NewestFirst", "limt", "limits", "lmiit", "filter", "readCommited"]) {
    assert.throws(() => topic.read({ [name]: 1 }), /read has no option \w+\. Write/, name);
  }
  assert.throws(() => new Tidemark(url, { timeout: 5 }), /Write timeoutMs/);
  assert.throws(() => topic.read("-1h"), /are an object/);
  await assert.rejects(topic.create(6), /are an object/);
  await assert.rejects(topic.write("a", 42), /key is an option/);
  await assert.rejects(topic.writeAll([], { idempotency_key: "job" }), /Write idempotencyKey/);
  await assert.rejects(topic.queue("q").work(String, { lock_ms: 1 }), /Write lockMs/);
  assert.throws(() => topic.read({ from: "-1h" }), /read has no option from. It has start/);
});

test("a write names each unknown option, and the nearest right one", async (t) => {
  const { topic } = await start(t);
  const meant = {
    timestamp: "time",
    timestampMs: "time",
    partition_id: "partition",
    partitionKey: "key",
    header: "headers",
    idempotency_key: "idempotencyKey",
    unless_changed: "unlessChanged",
  };
  for (const [name, right] of Object.entries(meant)) {
    const message = new RegExp(`write has no option ${name}\\. Write ${right}\\.(?!.*tombstone)`);
    await assert.rejects(topic.write("a", { [name]: 1 }), { name: "WriteError", message });
  }
  await assert.rejects(
    topic.write("a", { timestamp: 1, ttl: 1 }),
    /Write time\. write has no option ttl\. It has key, /,
  );
  await assert.rejects(
    topic.producer().send("a", { timestamp: 1 }),
    /^TypeError: send has no option timestamp\. Write time\.$/,
  );
  await assert.rejects(topic.writeAll([{ value: 1, timestamp: 1 }]), /A record has no field timestamp\. Write time\./);
  await assert.rejects(topic.writeAll([{ vaule: 1 }]), /A record has no field vaule\. Write value\./);
  await assert.rejects(topic.writeAll([{ city: "Oslo", timestamp: 1 }]), /wrap each value/);
  await assert.rejects(topic.write(undefined), /null for a tombstone/);
});

test("the JSON of a record has its time and its headers", () => {
  const headers = [
    ["trace", "a"],
    ["trace", Uint8Array.of(255)],
    ["empty", null],
  ];
  const record = TopicRecord.of({ ids: [2n ** 60n] }, { key: Uint8Array.of(254), headers, time: "2026-05-20" });

  assert.equal(
    JSON.stringify(record),
    '{"topic":"test","partition":0,"offset":0,"time":"2026-05-20T00:00:00.000Z","key":"base64:/g==",' +
      '"value":{"ids":[1152921504606846976]},"headers":[["trace","a"],["trace","base64:/w=="],["empty",null]]}',
  );
});

test("await using closes a producer", async (t) => {
  const api = await start(t);
  {
    await using producer = api.topic.producer({ lingerMs: 600_000 });
    await producer.send("a", { time: Temporal.Instant.from("2026-05-20T00:00Z") });
  }

  assert.deepEqual(api.values(), ["a"]);
  assert.equal(api.written()[0].timestamp, Date.parse("2026-05-20"));
});

test("what is no time or limit is refused", async (t) => {
  const { topic } = await start(t);
  for (const value of [new Date("no"), { at: new Date("no") }]) {
    await assert.rejects(topic.write(value), /invalid Date/);
  }
  for (const time of [new Date("no"), null, true, [], 5n]) {
    await assert.rejects(topic.offsetsAt(time), /not an unambiguous time/);
  }
  assert.throws(() => topic.read({ limit: -1 }), /omit it/);
});

test("read takes each key that write takes", async (t) => {
  const api = await start(t, page([]), page([]), page([]));
  for (const key of [42, Uint8Array.of(0xfe), { id: 1 }]) {
    await api.topic.read({ key }).next();
  }

  assert.deepEqual(
    api.requests.map(({ documents }) => documents[0].key),
    ["42", "base64:/g==", '{"id":1}'],
  );
});

test("a change of one part keeps the others, with their digits", async (t) => {
  const api = await start(t);
  const record = await readOne(api, '{"a":[1.10,1e400],"b":0.1234567890123456789,"c":2.50,"d":"1.0"}');
  record.value.c = 3.5;
  record.key = "new";

  await api.topic.write(record);

  assert.deepEqual(api.values(), ['{"a":[1.10,1e400],"b":0.1234567890123456789,"c":3.5,"d":"1.0"}']);
  assert.equal(atob(api.written()[0].key.data), "new");
});

test("an error has each record as it was sent", async (t) => {
  function* reused() {
    const record = { value: {}, headers: {}, time: "-1h" };
    for (let n = 0; n < 3; n++) {
      record.value.n = record.headers.n = String(n);
      yield record;
    }
  }
  for (const subject of [undefined, "s"]) {
    const api = await start(t, refusal(403, { error_code: 40301 }));
    const topic = new Tidemark(api.url).topic("t", { form: "json", subject });
    const error = await topic.writeAll(reused()).catch((each) => each);

    await topic.writeAll(error.records.values());

    assert.deepEqual(api.written().slice(3), api.written().slice(0, 3));
  }
});
