import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { onRecords, Reject, TopicRecord } from "../src/index.ts";
import { deliveries, fields, start } from "./api.js";

const event = TopicRecord.event(TopicRecord.of("", { topic: "t", offset: 7, deliveryCount: 1 }));
const failuresOf = async (handler, options) => (await onRecords(handler, options)(event)).batchItemFailures;
// Each request that hangs would end after 35 seconds, and be sent again.
const patience = { timeout: 120_000 };

function* yields() {
  yield;
}

async function* awaitsAndYields() {
  yield;
}

test("a handler that would not run is refused before the first record", async (t) => {
  const { topic } = await start(t);
  for (const handler of [yields, awaitsAndYields, undefined]) {
    assert.throws(() => onRecords(handler), /The handler must/);
    await assert.rejects(topic.queue("q").work(handler), /The handler must/);
  }
});

test("a result that is not finished does not count as handled", async (t) => {
  await start(t);
  const late = () => setTimeout(10).then(() => assert.fail("late"));

  assert.match((await failuresOf(() => yields()))[0].reason, /generator/);
  assert.equal((await failuresOf(() => [1, 2].map(late)))[0].reason, "late");
});

test("Reject needs its option", async (t) => {
  await start(t);
  const reject = () => Promise.reject(new Reject("no such item"));
  const entry = { itemIdentifier: { partition: "t-0", offset: 7 }, reason: "no such item" };

  assert.deepEqual(await failuresOf(reject), [entry]);
  assert.deepEqual(await failuresOf(reject, { deadLetters: true }), [{ ...entry, reject: true }]);
});

test("a worker releases a record whose result has the status of an error", patience, async (t) => {
  const api = await start(t, deliveries(fields(0)));
  const queue = api.topic.queue("q");

  await queue.work(() => (queue.stop(), { statusCode: 500 }));

  assert.equal(api.requests.at(-1).documents[0].acknowledgements[0].type, "RELEASE");
});

test("stop ends a long poll, and sends its acknowledgement again", patience, async (t) => {
  const api = await start(t, deliveries(fields(0)));
  const queue = api.topic.queue("q");
  const working = queue.work(String, { maxWaitMs: 20_000 });
  await api.hanging;

  queue.stop();
  await working;

  assert.deepEqual(
    api.requests.map(({ path, documents }) => [path.split(":")[1], documents[0].acknowledgements.length]),
    [
      ["receive", 0],
      ["receive", 1],
      ["acknowledge", 1],
    ],
  );
});

for (const [name, beside, end] of [
  ["a worker alone ends by itself", "", [0, null]],
  ["a web server beside a worker ends too", "http.createServer().listen(0, '127.0.0.1');", [null, "SIGTERM"]],
  ["a program with a listener decides", "process.once('SIGTERM', () => setTimeout(process.exit, 5000, 7));", [7, null]],
]) {
  test(`after SIGTERM, ${name}`, patience, async (t) => {
    const api = await start(t);
    const { child, ended } = api.program(`
      import http from "node:http";
      import { Tidemark } from "./src/index.ts";
      ${beside}
      await new Tidemark().topic("t").queue("q").work(String, { maxWaitMs: 20_000 });
      console.log("cleaned up");`);
    await api.hanging;

    child.kill();

    assert.deepEqual(await ended, ["cleaned up\n", ...end]);
  });
}

test("after SIGTERM, what handlers have given to a producer is stored", patience, async (t) => {
  const api = await start(t, deliveries(fields(0)));
  const { child, ended } = api.program(`
    import { Tidemark } from "./src/index.ts";
    const topic = new Tidemark().topic("t");
    const producer = topic.producer({ lingerMs: 600_000 });
    await topic.queue("q").work((record) => producer.send(record), { maxWaitMs: 20_000 });`);
  await api.hanging;

  child.kill();

  await ended;
  assert.deepEqual(api.values(), ["v"]);
});
