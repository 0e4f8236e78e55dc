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
  assert.throws(() => api.topic.read({ end: "now" }).cursor, /without an end/);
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

test("the second page comes as JSON if its binary form is rejected", async (t) => {
  const api = await start(t, page([fields(0)], "b"), refusal(406, {}), page([fields(1)], null));

  assert.deepEqual(await offsetsOf(api.topic.read()), [0, 1]);
  assert.deepEqual(tokens(api), [undefined, "b", "b"]);
});

test("a page ahead is fetched once, and obeys the limit", async (t) => {
  const api = await start(t, ...[0, 1, 2, 3].map((n) => page([fields(n)], `t${n}`)));

  assert.deepEqual(await offsetsOf(api.topic.read({ limit: 4 })), [0, 1, 2, 3]);
  assert.deepEqual(
    api.requests.map(({ documents }) => documents[0].limit),
    [4, 3, 2, 1],
  );
});

test("options that contradict the cursor are named", async (t) => {
  const { topic } = await start(t);
  const { cursor } = topic.read({ start: "-1h", partition: 0, filters: [{ key: ["a"], value: [1] }] });

  topic.read({ start: "now", cursor, partition: 0, filters: [{ value: [1], key: ["a"] }] });

  const other = { cursor: Buffer.from(cursor), partition: 1, search: "k" };
  assert.throws(() => topic.follow(other), /differs in: filters, partition, search\./);
});

test("undefined selects nothing more, also inside a pattern", async (t) => {
  const { topic, requests } = await start(t);

  for (const name of ["search", "key", "exactKey", "filters", "partition", "split"]) {
    assert.throws(() => topic.read({ [name]: undefined }), new RegExp(`${name} is undefined`));
  }
  assert.throws(() => topic.read({ search: "" }), /search is empty/);
  const filters = [{ value: { tenant: undefined, state: ["open"] } }];
  assert.throws(() => topic.follow({ filters }), /filters\.0\.value\.tenant is undefined/);
  await assert.rejects(topic.splits({ key: undefined }), /key is undefined/);
  assert.equal(requests.length, 0);
});

test("undefined and null are open ends", async (t) => {
  const { topic, requests } = await start(t, page([fields(0)]), page([fields(0)]));

  await topic.read().next();
  await topic.read({ start: undefined, end: null }).next();

  assert.deepEqual(requests[1].documents, requests[0].documents);
});

for (const offsets of [[], [0], [0, 1, 2]]) {
  test(`iterated only once continues after next() in a read of ${offsets.length} records`, async (t) => {
    const { topic } = await start(t, page(offsets.map((offset) => fields(offset))));
    const records = topic.read({ end: "now" });

    await records.next();

    assert.deepEqual(await offsetsOf(records), offsets.slice(1));
    await assert.rejects(offsetsOf(records), /iterated only once/);
  });
}

test("a loop continues on the next page after a loop that was left with break", async (t) => {
  const second = page([fields(2)]);
  const { topic } = await start(t, page([fields(0), fields(1)], "b"), second, second);
  const records = topic.read({ end: "now" });

  for await (const record of records) {
    assert.equal(record.offset, 0);
    break;
  }

  assert.deepEqual(await offsetsOf(records), [1, 2]);
  await assert.rejects(offsetsOf(records), /iterated only once/);
});

test("a loop continues after the next() of a follower, but not after return()", async (t) => {
  const api = await start(t, page([fields(0), fields(1), fields(2)], "b"));
  const replies = api.topic.follow();
  await replies.next();

  for await (const reply of replies) {
    assert.equal(reply.offset, 1);
    break;
  }
  await replies.return();

  await assert.rejects(offsetsOf(replies), /iterated only once/);
});
