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
  const second = page([fields(1), fields(2)], "c");
  const api = await start(t, page([fields(0)], "b"), second, second);
  const records = api.topic.follow({ search: "v" });
  await records.next();
  const { cursor } = (await records.next()).value;

  assert.equal((await api.topic.follow({ cursor }).next()).value.offset, 2);
  assert.deepEqual([tokens(api), api.requests[2].documents[0].search], [[undefined, "b", "b"], "v"]);
});
