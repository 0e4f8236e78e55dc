// kafkajs does not skip an empty batch, so it asks for a gap at the end again and again. Each of these fetches must wait.
// usage: gaps.js HOST:PORT TOPIC; gaps.py prepares the topic.
const assert = require("assert");
const { Kafka, logLevel } = require("kafkajs");

const [address, topic] = process.argv.slice(2);
const maxWaitTimeInMs = 200;
const fetches = 10;

async function main() {
  const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING, connectionTimeout: 300_000 });
  const consumer = kafka.consumer({ groupId: "gaps-kafkajs", maxWaitTimeInMs });
  const keys = [];
  const times = [];
  const fetched = new Promise((resolve) =>
    consumer.on(consumer.events.FETCH, () => keys.length >= 2 && times.push(performance.now()) > fetches && resolve()),
  );
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => keys.push(`${message.key}`) });
  await fetched;
  await consumer.disconnect();
  assert.deepStrictEqual(keys, ["a", "c"]);
  const tookMs = times[fetches] - times[0];
  assert(tookMs > (fetches * maxWaitTimeInMs) / 2, `${fetches} fetches took only ${tookMs} ms`);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
