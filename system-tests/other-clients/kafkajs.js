// Uses kafkajs, a client for Node.js: topics, every codec and kind of acks, idempotent writing, lookup by time,
// transactions, and consumer groups.
// usage: kafkajs.js HOST:PORT
const assert = require("assert");
const zstd = require("@bokuweb/zstd-wasm");
const { CompressionCodecs, CompressionTypes, Kafka, logLevel } = require("kafkajs");
const lz4 = require("lz4-napi");

// kafkajs itself has only gzip. These packages need no compiler.
const codecOf = (compress, decompress) => () => ({
  compress: async (encoder) => Buffer.from(await compress(encoder.buffer)),
  decompress: async (buffer) => Buffer.from(await decompress(buffer)),
});
CompressionCodecs[CompressionTypes.Snappy] = require("kafkajs-snappy");
CompressionCodecs[CompressionTypes.LZ4] = codecOf(lz4.compressFrame, lz4.decompressFrame);
CompressionCodecs[CompressionTypes.ZSTD] = codecOf(zstd.compress, zstd.decompress);

const topic = "kafkajs";
const waitMs = 300_000;
// kafkajs logs each rebalance of a group as an error. Real errors end this script.
const kafka = new Kafka({ brokers: [process.argv[2]], logLevel: logLevel.NOTHING, connectionTimeout: waitMs });

// Writes one record with each codec and kind of acks. Returns the values.
async function writeWithEachCodec() {
  await zstd.init();
  const producer = kafka.producer();
  await producer.connect();
  const values = [];
  for (const [name, compression] of Object.entries(CompressionTypes)) {
    for (const acks of [0, 1, -1]) {
      const value = `${name} ${acks} `.repeat(50);
      await producer.send({ topic, acks, compression, messages: [{ value, partition: 0 }] });
      values.push(value);
    }
  }
  await producer.disconnect();
  return values;
}

// Writes 20 transactions, and aborts every third one. Returns the committed values.
async function writeTransactions() {
  const producer = kafka.producer({ transactionalId: "kafkajs", idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  const expected = [];
  for (let i = 0; i < 20; i++) {
    const transaction = await producer.transaction();
    for (const part of ["a", "b"]) {
      await transaction.send({ topic, messages: [{ value: `${i}${part}`, partition: 2 }] });
    }
    if (i % 3 === 2) {
      await transaction.abort();
    } else {
      await transaction.commit();
      expected.push(`${i}a`, `${i}b`);
    }
  }
  await producer.disconnect();
  return expected;
}

// Starts a member of a group. It adds what it reads to the maps, one for each partition, from offsets to values.
async function join(records) {
  const consumer = kafka.consumer({ groupId: topic, heartbeatInterval: 500, maxWaitTimeInMs: 100 });
  const member = { consumer, partitions: 0 };
  consumer.on(consumer.events.GROUP_JOIN, (event) => {
    member.partitions = (event.payload.memberAssignment[topic] || []).length;
  });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ partition, message }) => {
      records[partition].set(Number(message.offset), message.value.toString());
    },
  });
  return member;
}

async function until(what, condition) {
  const end = Date.now() + waitMs;
  while (!(await condition())) {
    assert(Date.now() < end, `not yet true: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

// A group of three: one member comes later, and one goes.
async function useGroup(admin, compressed, committed) {
  const records = [new Map(), new Map(), new Map()];
  const members = [await join(records), await join(records)];
  const share = (...counts) =>
    until(`the members have ${counts} partitions`, () => `${members.map((each) => each.partitions).sort()}` === `${counts}`);
  await share(1, 2);
  members.push(await join(records));
  await share(1, 1, 1);
  await members.shift().consumer.disconnect();
  await share(1, 2);

  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: Array.from({ length: 20 }, () => ({ value: "new", partition: 0 })) });
  await producer.disconnect();
  const ends = `${compressed.length + 20},10`;
  await until("all records are read", () => `${records.map((each) => each.size)}` === `${ends},${committed.length}`);
  const valuesOf = (partition) => [...records[partition]].sort(([a], [b]) => a - b).map(([, value]) => value);
  assert.deepStrictEqual(valuesOf(0).slice(0, compressed.length), compressed);
  assert.deepStrictEqual(valuesOf(2), committed);

  await until("the offsets are committed", async () => {
    const [{ partitions }] = await admin.fetchOffsets({ groupId: topic, topics: [topic] });
    const offsetOf = (partition) => partitions.find((each) => each.partition === partition).offset;
    return `${offsetOf(0)},${offsetOf(1)}` === ends;
  });
  for (const member of members) {
    await member.consumer.disconnect();
  }
}

async function main() {
  const admin = kafka.admin();
  await admin.connect();
  const configEntries = [{ name: "retention.ms", value: "-1" }];
  await admin.createTopics({ topics: [{ topic, numPartitions: 2, replicationFactor: 1, configEntries }] });
  await admin.createPartitions({ topicPartitions: [{ topic, count: 3 }] });
  const metadata = await admin.fetchTopicMetadata({ topics: [topic] });
  assert.strictEqual(metadata.topics[0].partitions.length, 3);

  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  for (let i = 0; i < 10; i++) {
    await producer.send({ topic, messages: [{ value: `${i}`, partition: 1, timestamp: `${1000 + i}` }] });
  }
  const offsets = await admin.fetchTopicOffsets(topic);
  assert.strictEqual(offsets.find((each) => each.partition === 1).offset, "10");
  const found = await admin.fetchTopicOffsetsByTimestamp(topic, 1003);
  assert.strictEqual(found.find((each) => each.partition === 1).offset, "3");
  await producer.disconnect();
  await useGroup(admin, await writeWithEachCodec(), await writeTransactions());
  await admin.disconnect();
  console.log(`kafkajs ${require("kafkajs/package.json").version}`);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
