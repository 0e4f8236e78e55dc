import assert from "node:assert/strict";
import { test } from "node:test";
import { onRecords, TopicRecord } from "../src/index.ts";

const pause = { statusCode: 503, headers: { "Retry-After": "30" } };
const event = (value) => TopicRecord.event(...[0, 1, 2].map((offset) => TopicRecord.of(value, { offset })));

test("a handler can ask for a pause", async () => {
  for (const headers of [{ headers: { "retry-after": 30 } }, { multiValueHeaders: { "Retry-After": ["30"] } }]) {
    const { batchItemFailures, ...rest } = await onRecords(async () => ({ statusCode: 503, ...headers }))(
      event(Uint8Array.of(255)),
    );

    assert.deepEqual([batchItemFailures.map((each) => each.itemIdentifier.offset), rest], [[0], pause]);
  }
});

test("another status of an error fails its record, unless the result equals the value", async (t) => {
  t.mock.method(console, "warn", () => {});
  for (const form of ["auto", "text", "bytes"]) {
    assert.deepEqual(await onRecords((record) => JSON.parse(record.text), { form })(event(pause)), {
      batchItemFailures: [],
    });
  }
  assert.deepEqual(await onRecords(() => ({ statusCode: 200 }))(event(null)), { batchItemFailures: [] });

  for (const result of [{ statusCode: 429 }, { ...pause, statusCode: 500 }]) {
    const reason = `The handler has returned the statusCode ${result.statusCode}.`;

    assert.deepEqual(await onRecords(() => result)(event(null)), {
      batchItemFailures: [{ itemIdentifier: { partition: "test-0", offset: 0 }, reason }],
    });
  }
});

test("a handler sees the mark of a replay", async () => {
  const seen = [];
  const records = [{}, { "tidemark-replay": "17" }, { "tidemark-replay": "soon" }].map((headers) =>
    TopicRecord.of(1, { headers }),
  );

  await onRecords((record) => void seen.push(record.replay))(TopicRecord.event(...records));

  assert.deepEqual(seen, [undefined, 17, undefined]);
});

test("the headers of a pause can be Headers or a Map", async () => {
  for (const headers of [new globalThis.Headers(pause.headers), new Map([["Retry-After", 30]])]) {
    assert.deepEqual((await onRecords(() => ({ statusCode: 429, headers }))(event(null))).headers, pause.headers);
  }
});

test("a value that lacks its form is no echo", async (t) => {
  t.mock.method(console, "warn", () => {});
  for (const form of ["json", "text"]) {
    const given = event(Uint8Array.of(255));

    assert.equal((await onRecords(() => ({ statusCode: 400 }), { form })(given)).batchItemFailures.length, 1);
    assert.equal((await onRecords(() => pause, { form })(given)).statusCode, 503);
  }
});

test("a value that the handler has changed is no echo", async () => {
  assert.equal((await onRecords((record) => Object.assign(record.value, pause))(event({ a: 1 }))).statusCode, 503);
});

test("a result fails its record only if its statusCode can be read", async (t) => {
  t.mock.method(console, "warn", () => {});
  for (const [name, failures] of Object.entries({ statusCode: 0, headers: 1 })) {
    const result = Object.defineProperty({ statusCode: 429 }, name, { get: () => assert.fail("unreadable") });

    assert.equal((await onRecords(() => result)(event(null))).batchItemFailures.length, failures);
  }
});
