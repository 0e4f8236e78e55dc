import assert from "node:assert/strict";
import { test } from "node:test";
import { Conflict, TopicRecord, WriteError } from "../src/index.ts";
import { fields, page, refusal, start } from "./api.js";

const STORED = { successes: [{ id: "0", partition_id: 1, offset: 9 }], failures: [] };
const CONFLICT = refusal(412, { error_code: 41200, message: "Changed.", partition_id: 1, offset: 8 });
const UNFINISHED = refusal(409, { error_code: 40901, message: "Go on.", partition_id: 1, offset: 6 });

const end = (offset, partition_id = 1) => ({ partition_id, offset });
const history = (others) =>
  page([fields(2, "v", { partition_id: 1, key: { type: "STRING", data: "k" } })], "next", {
    caught_up: true,
    end_offsets: [end(3, 0), end(5)],
    topic_id: "id",
    ...others,
  });
const conditions = (api) => api.requests.flatMap(({ documents }) => documents[0].condition ?? []);

async function finished(read) {
  for await (const record of read) assert.ok(record);
  return read;
}

test("a write goes on after an unfinished check", async (t) => {
  const api = await start(t, history(), UNFINISHED, STORED);
  const unlessChanged = await finished(api.topic.read({ key: Buffer.from("k") }));

  const position = await api.topic.write("v", { key: "k", unlessChanged, idempotencyKey: false });

  assert.deepEqual(position, { partition: 1, offset: 9 });
  const expected = [5, 6].map((offset) => ({ scope: "key", topic_id: "id", end_offsets: [end(offset)] }));
  assert.deepEqual(conditions(api), expected);
  assert.ok(api.keys()[1] && api.keys()[1] === api.keys()[2]);
});

test("a conflict after a lost reply is certain", async (t) => {
  const api = await start(t, refusal(504, {}), CONFLICT);

  const error = await api.topic.write("v", { key: "k", unlessChanged: 4 }).catch((thrown) => thrown);

  assert.ok(error instanceof Conflict && error instanceof WriteError);
  assert.deepEqual([error.partition, error.offset, [...error.refused.keys()], error.unknown], [1, 8, [0], []]);
});

test("a lost reply stays unknown after an unfinished check", async (t) => {
  const api = await start(t, refusal(504, {}), UNFINISHED, refusal(412, { message: "of a gateway" }));

  await assert.rejects(api.topic.write("v", { key: "k", unlessChanged: 4 }), { name: "WriteError", unknown: [0] });
});

test("an unknown outcome names the key that repeats the call", async (t) => {
  const api = await start(t, refusal(504, {}), refusal(403, {}), STORED);

  const { message } = await api.topic.write("v", { key: "k", unlessChanged: 4 }).catch((thrown) => thrown);
  const [, idempotencyKey] = /Do not read and decide again\. .* key (\S+)\.$/.exec(message);
  await api.topic.write("v", { key: "k", unlessChanged: 4, idempotencyKey });

  assert.equal(new Set(api.keys()).size, 1);
});

test("an open transaction leaves no doubt", async (t) => {
  const api = await start(t, refusal(503, { error_code: 50301 }), refusal(403, {}));

  await assert.rejects(api.topic.write("v", { key: "k", unlessChanged: 4 }), /1 refused/);
});

test("what is no version is refused", async (t) => {
  const api = await start(t);

  for (const unlessChanged of [undefined, null, "4", true, 4.5, NaN, -2, [], TopicRecord.of("v")]) {
    await assert.rejects(api.topic.write("v", { key: "k", unlessChanged }), /unlessChanged/);
    await assert.rejects(api.topic.writeAll([{ value: "v", key: "k" }], { unlessChanged }), /unlessChanged/);
  }
  await assert.rejects(api.topic.write("v", { key: "k", unless_changed: 4 }));
  await assert.rejects(api.topic.writeAll([{ value: "v", key: "k", unlessChanged: 4 }]));
  assert.throws(() => api.topic.producer({ unlessChanged: 4 }), /does not accept a condition/);

  assert.deepEqual(api.requests, []);
});

test("a read that has lost records vouches for nothing", async (t) => {
  const api = await start(t, history({ lost: [{ partition_id: 1, from_offset: 0, to_offset: 2 }] }));
  const unlessChanged = await finished(api.topic.read({ key: "k", onLost() {} }));

  await assert.rejects(api.topic.write("v", { key: "k", unlessChanged }), /has lost records/);
});
