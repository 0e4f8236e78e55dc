import assert from "node:assert/strict";
import { test } from "node:test";
import { fields, page, refusal, start } from "./api.js";

const tokens = (api) => api.requests.map(({ documents }) => documents[0].page_token);

test("latest is fixed when the follower is ready", async (t) => {
  const api = await start(t, page([], "end"), page([fields(7)], "next"));

  const records = api.topic.follow({ start: "latest" });
  await records.ready;

  assert.deepEqual(tokens(api), ["latest"]);
  assert.deepEqual([(await records.next()).value.offset, tokens(api)], [7, ["latest", "end"]]);
});

test("a follower whose start fails throws in its loop", async (t) => {
  const api = await start(t, refusal(404, { error_code: 40403, message: "No such topic." }));

  await assert.rejects(api.topic.follow({ start: "latest" }).next(), /No such topic/);
});

test("a cursor inside a page skips what was seen", async (t) => {
  const first = page([fields(1), fields(2)], "c", { page_token: "b" });
  const api = await start(t, first, first);
  const { cursor } = (await api.topic.follow({ search: "v" }).next()).value;

  assert.equal((await api.topic.follow({ cursor }).next()).value.offset, 2);
  assert.deepEqual([tokens(api), api.requests[1].documents[0].search], [[undefined, "b"], "v"]);
});

const caught_up = true;

async function offsetsOf(records) {
  const offsets = [];
  for await (const record of records) offsets.push(record.offset);
  return offsets;
}

test("a read ends when it has caught up, and goes on from its cursor", async (t) => {
  const api = await start(t, ...[[fields(0)], [], []].map((data, n) => page(data, `t${n}`, { caught_up })));
  const found = [];
  for (let run = 0, cursor = null; run < 3; run++) {
    const records = api.topic.read({ cursor });
    found.push(...(await offsetsOf(records)));
    cursor = records.cursor;
  }

  assert.deepEqual([found, tokens(api)], [[0], [undefined, "t0", "t1"]]);
});

test("a read from a cursor inside an earlier read goes to the present end", async (t) => {
  const first = page([fields(0), fields(1)], "b", { caught_up });
  const api = await start(t, { ...first, page_token: "a" }, first, page([fields(2)], "c", { caught_up }));
  const records = api.topic.read();
  await records.next();

  assert.deepEqual(await offsetsOf(api.topic.read({ cursor: records.cursor })), [1, 2]);
  assert.deepEqual(tokens(api), [undefined, "a", "b"]);
});

test("a cursor does not pass a loss that has ended the read", async (t) => {
  const api = await start(t, page([], "b", { lost: [{ partition_id: 0, from_offset: 0, to_offset: 5 }] }));
  const records = api.topic.read();
  const before = records.cursor;

  await assert.rejects(records.next(), /were deleted/);

  assert.equal(records.cursor, before);
  assert.throws(() => api.topic.read({ end: "now" }).cursor, /no end/);
});

test("the third page is fetched ahead until the reader is closed", async (t) => {
  const api = await start(t, page([fields(0)], "b"), page([fields(1)], "c"));
  const records = api.topic.read();
  await records.next();
  assert.deepEqual(tokens(api), [undefined]);
  await records.next();
  const [ended] = await api.hanging;

  await records.return();

  await ended;
  assert.deepEqual(tokens(api), [undefined, "b", "c"]);
});

test("a page ahead is fetched once, and obeys the limit", async (t) => {
  const api = await start(t, ...[0, 1, 2, 3].map((n) => page([fields(n)], `t${n}`)));

  assert.deepEqual(await offsetsOf(api.topic.read({ limit: 4 })), [0, 1, 2, 3]);
  assert.deepEqual(
    api.requests.map(({ documents }) => documents[0].limit),
    [4, 3, 2, 1],
  );
});

test("an option that contradicts the cursor gets a warning", async (t) => {
  const api = await start(t);
  const { cursor } = api.topic.read({ start: "-1h", partition: 0, filters: [{ key: ["a"] }] });

  api.topic.read({ start: "now", cursor, partition: 0, filters: [{ key: ["a"] }] });
  api.topic.follow({ cursor: Buffer.from(cursor), partition: 1, search: "k" });

  assert.deepEqual(
    api.warnings.calls.map((call) => call.arguments[1]),
    ["A cursor keeps the selection of its first read, so this call ignores: partition, search."],
  );
});

test("an explicit null for a key warns once", async (t) => {
  const { topic, warnings } = await start(t);
  [{}, { exactKey: "" }, { key: "k", exactKey: null }].forEach((options) => topic.read(options));
  assert.equal(warnings.callCount(), 0);

  topic.read({ exactKey: null });
  topic.read({ exactKey: null });
  topic.follow({ key: null });

  assert.deepEqual(
    warnings.calls.map((call) => /\w+: null/.exec(call.arguments.join())[0]),
    ["exactKey: null", "key: null"],
  );
});
