import assert from "node:assert/strict";
import { test } from "node:test";
import { onRecords, TopicRecord } from "tidemark";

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

test("another status of an error warns once, unless the result equals the value", async (t) => {
  const warnings = t.mock.method(console, "warn", () => {}).mock;
  for (const form of ["auto", "text", "bytes"]) {
    assert.deepEqual(await onRecords((record) => JSON.parse(record.text), { form })(event(pause)), {
      batchItemFailures: [],
    });
  }
  await onRecords(() => ({ statusCode: 200 }))(event(null));
  assert.equal(warnings.callCount(), 0);

  for (const result of [{ statusCode: 429 }, { ...pause, statusCode: 500 }]) {
    assert.deepEqual(await onRecords(() => result)(event(null)), { batchItemFailures: [] });
    assert.equal(warnings.callCount(), 1);
  }
});
