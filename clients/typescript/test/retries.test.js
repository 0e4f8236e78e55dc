import assert from "node:assert/strict";
import { test } from "node:test";
import { Tidemark } from "../src/index.ts";
import { refusal, start } from "./api.js";

const twice = (error_code, error_name) => Array(2).fill({ error_code, error_name });
const failureOf = (promise) => promise.then(assert.fail, (error) => error);
const job = { idempotencyKey: "job" };

test("only Tidemark's own 503 is repeated without a key", async (t) => {
  const api = await start(t, refusal(503, { error_code: 50300 }), refusal(503, { message: "Service Unavailable" }));

  const error = await failureOf(api.topic.write("a", { idempotencyKey: false }));

  assert.deepEqual([api.requests.length, error.unknown], [2, [0]]);
});

test("a producer makes each key when it sends the request", async (t) => {
  const api = await start(t);
  const producer = api.topic.producer();
  t.mock.method(crypto, "getRandomValues", (numbers) => numbers.fill(7));

  await producer.send("a");
  await producer.close();

  assert.deepEqual(api.keys(), ["7-7-7-7-1"]);
});

test("the caller's key halves records that fit alone", async (t) => {
  for (const answer of [twice(41300, "TOO_MANY_RECORDS"), refusal(413, { message: "Request Too Long" })]) {
    const api = await start(t, answer);

    assert.equal(await api.topic.writeAll([{ value: "a" }, { value: "b" }], job), 2);
    assert.deepEqual(api.keys(), ["job-1", "job-2", "job-3"]);
  }
});

test("the caller's key does not halve around a bad record", async (t) => {
  for (const answer of [
    twice(41300, "TOO_LARGE"),
    twice(42200),
    refusal(400, { error_code: 40000, message: "Record 2: value: data does not fit" }),
  ]) {
    const api = await start(t, answer);

    const error = await failureOf(api.topic.writeAll([{ value: "a" }, { value: "x".repeat(200) }], job));

    assert.deepEqual([api.keys(), [...error.refused.keys()]], [["job-1"], [0, 1]]);
  }
});

test("a failure after a repeated request is unknown", async (t) => {
  const api = await start(t, { error_code: 200, repeated: true }, refusal(403, { error_code: 40301 }));

  const error = await failureOf(api.topic.writeAll(Array(3).fill({ value: "x".repeat(600_000) }), job));

  assert.deepEqual([error.stored, error.refused.size, error.unknown], [[0], 0, [1, 2]]);
});

test("a token function may fail once", async (t) => {
  const api = await start(t);
  const token = t.mock.fn(() => "t0ken", assert.fail, { times: 1 });

  await new Tidemark(api.url, { token }).topic("t").write("a");

  assert.equal(api.requests[0].headers.authorization, "Bearer t0ken");
});

test("an expired signature names the clock", async (t) => {
  const api = await start(t, refusal(403, { message: "Signature expired: 20260520T160000Z is now earlier than …" }));

  await assert.rejects(new Tidemark(api.url).request("GET", "/topics"), /\)\. The clock of this machine/);
});

test("a connection is not used again after the process was frozen", async (t) => {
  const api = await start(t);

  await api.program(`
    import { Tidemark } from "./src/index.ts";
    const topic = new Tidemark().topic("t");
    await topic.write("before");
    await new Promise((resolve) => setTimeout(resolve, 50));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5000);
    await topic.write("after");`).ended;

  assert.deepEqual(api.values(), ["before", "after"]);
  assert.notEqual(api.requests[0].port, api.requests[1].port);
});

test("a token that is refused is replaced once", async (t) => {
  const api = await start(t, ...Array(3).fill(refusal(401, {})));
  const topic = new Tidemark(api.url, { token: () => crypto.randomUUID() }).topic("t");
  await assert.rejects(topic.write("x"), /401/);

  await topic.write("y");

  assert.equal(api.requests.length, 4);
});

test("the timeout also ends a token function that hangs", async (t) => {
  const api = await start(t);
  const client = new Tidemark(api.url, { token: () => new Promise(() => {}), timeoutMs: 50 });

  await assert.rejects(client.topic("t").write("a"), /credentials .* in time/);
});

test("a failed write of an array gives back each record that is not stored", async (t) => {
  const api = await start(t, Array(5000).fill({ error_code: 200 }), refusal(403, { error_code: 40301 }));
  const records = Array.from({ length: 16_000 }, (_, n) => ({ value: `v${n}` }));

  const error = await failureOf(api.topic.writeAll(records));

  assert.match(error.message, /5000 stored, 11000 refused, 0 unknown.\) Fix the cause/);
  assert.equal(await api.topic.writeAll(error.records.values()), 11_000);
  assert.deepEqual(
    api.values().slice(10_000),
    records.slice(5000).map(({ value }) => value),
  );
});

test("the records behind a bad one are listed, or are said to be not taken", async (t) => {
  const { topic } = await start(t);
  const records = [{ value: NaN }, { value: "b" }, { value: "c" }];

  for (const options of [{}, job, { unlessChanged: -1 }]) {
    await assert.rejects(topic.writeAll(records, options), /0 stored, 3 refused/);
    await assert.rejects(topic.writeAll(new Set(records), options), /0 stored, 3 refused/);
    await assert.rejects(topic.writeAll(records.values(), options), /after the first 1 were not taken/);
    const stream = Object.assign(records.values(), { size: 3 });
    await assert.rejects(topic.writeAll(stream, options), /after the first 1 were not taken/);
    assert.deepEqual([...stream], records.slice(1));
  }
});

test("a producer whose failure no call has thrown fails the process", async (t) => {
  for (const [end, status] of [
    ["", 1],
    ["await new Promise((done) => setTimeout(done, 200)); await producer.close().catch(() => {});", 0],
  ]) {
    const api = await start(t, refusal(404, { error_code: 40403 }));

    const { ended } = api.program(`import { Tidemark } from "./src/index.ts";
      const producer = new Tidemark().topic("t").producer();
      await producer.send("a"); ${end}`);

    assert.equal((await ended)[1], status);
  }
});
