// Writes records with Confluent's serializers for Node.js and with those of kafkajs. Then both read the records of all
// writers. ./run sets the environment.
// usage: exchange.js DESCRIPTOR_SET
const assert = require("assert");
const fs = require("fs");
const path = require("path");
const { create, createFileRegistry, createMutableRegistry, fromBinary } = require("@bufbuild/protobuf");
const { FileDescriptorSetSchema } = require("@bufbuild/protobuf/wkt");
const confluent = require("@confluentinc/schemaregistry");
const { SchemaRegistry } = require("@kafkajs/confluent-schema-registry");
const { Kafka, logLevel } = require("kafkajs");

const { CLUSTER, KAFKA, CA, PASSWORD } = process.env;
const host = CLUSTER.split("/v3/")[0];
const login = CA && { username: "admin", password: PASSWORD };
const text = (name) => fs.readFileSync(path.join(__dirname, name), "utf8");
const order = (writer) => ({ writer, total: { cents: 250 } });
const plain = (value) => ({ writer: value.writer, total: { cents: value.total.cents } });

const kafka = KAFKA && new Kafka({
  brokers: [KAFKA],
  ssl: Boolean(CA),
  sasl: login && { mechanism: "plain", ...login },
  logLevel: logLevel.NOTHING,
  connectionTimeout: 300_000,
});

// Uses Kafka's protocol if there is a server, and HTTP behind the gateway.
async function send(topic, value) {
  if (!kafka) {
    const body = JSON.stringify({ value: { type: "BINARY", data: value.toString("base64") } });
    const answer = await fetch(`${CLUSTER}/topics/${topic}/records`, { method: "POST", headers: { "Content-Type": "application/json" }, body });
    assert.equal((await answer.json()).error_code, 200);
    return;
  }
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value }] });
  await producer.disconnect();
}

async function receive(topic, count) {
  if (!kafka) {
    const answer = await fetch(`${CLUSTER}/topics/${topic}/partitions/0/records?offset=0&value_format=binary`);
    return (await answer.json()).data.map(({ value, headers }) => ({
      value: Buffer.from(value.data, "base64"),
      headers: Object.fromEntries(headers.map((header) => [header.name, Buffer.from(header.value, "base64")])),
    }));
  }
  const consumer = kafka.consumer({ groupId: `node-${topic}`, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const messages = [];
  await new Promise((done) => consumer.run({ eachMessage: async ({ message }) => messages.push(message) === count && done() }));
  await consumer.disconnect();
  return messages;
}

const client = new confluent.SchemaRegistryClient({
  baseURLs: [host],
  basicAuthCredentials: login && { credentialsSource: "USER_INFO", userInfo: `admin:${PASSWORD}` },
});
const community = new SchemaRegistry({ host, auth: login });
const { VALUE } = confluent.SerdeType;

async function write() {
  const latest = { useLatestVersion: true };
  await send("avro", await new confluent.AvroSerializer(client, VALUE, latest).serialize("avro", order("node")));
  await send("json", await new confluent.JsonSerializer(client, VALUE, latest).serialize("json", order("node")));
  const Order = createFileRegistry(fromBinary(FileDescriptorSetSchema, fs.readFileSync(process.argv[2]))).getMessage("shop.Order");
  const protobuf = new confluent.ProtobufSerializer(client, VALUE, { autoRegisterSchemas: true, registry: createMutableRegistry(Order) });
  await send("proto", await protobuf.serialize("proto", create(Order, order("node"))));

  const selfContained = 'syntax = "proto3"; package shop; message Order { string writer = 1; Money total = 2; } message Money { int32 cents = 1; }';
  for (const [topic, type, schema] of [
    ["avro", "AVRO", text("order.avsc")], ["json", "JSON", text("order.json")], ["kafkajs-proto", "PROTOBUF", selfContained],
  ]) {
    const { id } = await community.register({ type, schema }, { subject: `${topic}-value` });
    assert.equal(await community.getRegistryId(`${topic}-value`, 1), id);
    await send(topic, await community.encode(id, order("kafkajs")));
  }
}

async function read(topic, writers, Deserializer) {
  const messages = await receive(topic, writers.length);
  assert.equal(messages.length, writers.length);
  const fresh = new SchemaRegistry({ host, auth: login });
  for (const [i, { value, headers }] of messages.entries()) {
    if (Deserializer) {
      assert.deepEqual(plain(await new Deserializer(client, VALUE, {}).deserialize(topic, value, headers)), order(writers[i]));
    }
    // kafkajs knows neither the header with a GUID nor Protobuf's message indexes.
    if (topic !== "proto" && writers[i] !== "python-header") {
      assert.deepEqual(plain(await fresh.decode(value)), order(writers[i]));
    }
  }
}

async function main() {
  await write();
  await read("avro", ["python", "python-header", "http", "node", "kafkajs"], confluent.AvroDeserializer);
  await read("json", ["python", "http", "node", "kafkajs"], confluent.JsonDeserializer);
  await read("proto", ["python", "python-lookup", "http", "node"], confluent.ProtobufDeserializer);
  await read("kafkajs-proto", ["kafkajs"]);
  console.log("@confluentinc/schemaregistry and kafkajs: Avro, JSON Schema and Protobuf of all writers");
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
