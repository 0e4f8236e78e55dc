// Receives the events of a subscription, and reads them with the parser of Powertools for AWS Lambda (TypeScript).
// usage: powertools.js URL
const assert = require("assert");
const { on, once } = require("events");
const http = require("http");
const { json } = require("stream/consumers");
const { KafkaRecordSchema, KafkaSelfManagedEventSchema } = require("@aws-lambda-powertools/parser/schemas/kafka");

const topics = `${process.argv[2]}/v3/clusters/local/topics`;
const text = (data) => ({ type: "STRING", data });

async function call(method, url, body) {
  const response = await fetch(url, {
    method,
    headers: { "Content-Type": "application/json" },
    body: body && JSON.stringify(body),
  });
  assert.ok(response.ok, `${method} ${url}: ${response.status} ${await response.text()}`);
}

async function main() {
  const server = http.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const requests = on(server, "request");
  await call("POST", topics, { topic_name: "powertools", partitions_count: 1, configs: [{ name: "retention.ms", value: "-1" }] });
  await call("PUT", `${topics}/powertools/subscriptions/parser`, {
    function: `http://127.0.0.1:${server.address().port}/`,
  });

  // Writes one record, and returns the event that delivers it.
  async function eventOf(record) {
    await call("POST", `${topics}/powertools/records`, record);
    const [request, response] = (await requests.next()).value;
    const event = await json(request);
    response.end("{}");
    return event;
  }
  const parsed = (event) => KafkaSelfManagedEventSchema.parse(event).records["powertools-0"][0];

  const headers = [{ name: "trace", value: Buffer.from("abc").toString("base64") }, { name: "flag" }];
  const complete = parsed(await eventOf({ key: text("k"), value: text("tea"), headers, timestamp: 1700000000000 }));
  assert.deepStrictEqual(complete, {
    topic: "powertools",
    partition: 0,
    offset: 0,
    timestamp: 1700000000000,
    timestampType: "CREATE_TIME",
    key: "k",
    value: "tea",
    headers: [{ trace: "abc" }, { flag: "" }],
  });

  const withoutKey = parsed(await eventOf({ value: text("milk") }));
  assert.deepStrictEqual([withoutKey.key, withoutKey.value], [undefined, "milk"]);

  // The parser's own schema requires a value. A function that expects tombstones makes it optional.
  const tombstone = (await eventOf({ key: text("k") })).records["powertools-0"][0];
  const withoutValue = KafkaRecordSchema.partial({ value: true }).parse(tombstone);
  assert.deepStrictEqual([withoutValue.key, withoutValue.value], ["k", undefined]);

  await call("DELETE", `${topics}/powertools`);
  server.close();
  server.closeAllConnections();
  console.log("powertools: the parser reads records with and without key, value and header value");
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
