// kafkajs logs in with each mechanism, produces, and consumes in a group. logins.sh sets CA, PASSWORD and TOKEN.
// usage: logins.js HOST:PORT
const assert = require("assert");
const fs = require("fs");
const { Kafka, logLevel } = require("kafkajs");

const user = { username: "admin", password: process.env.PASSWORD };
const logins = [
  { mechanism: "scram-sha-512", ...user },
  { mechanism: "plain", ...user },
  { mechanism: "oauthbearer", oauthBearerProvider: async () => ({ value: process.env.TOKEN }) },
];

async function produceAndConsume(sasl) {
  const topic = `kafkajs-${sasl.mechanism}`;
  const kafka = new Kafka({
    brokers: [process.argv[2]],
    ssl: { ca: [fs.readFileSync(process.env.CA, "utf8")] },
    sasl,
    logLevel: logLevel.NOTHING,
    connectionTimeout: 300_000,
  });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value: topic }] });
  await producer.disconnect();

  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const value = await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error));
    consumer.run({ eachMessage: async ({ message }) => resolve(message.value.toString()) }).catch(reject);
  });
  assert.strictEqual(value, topic);
  await consumer.disconnect();
}

Promise.all(logins.map(produceAndConsume)).then(
  () => console.log(`kafkajs over TLS: ${logins.map((login) => login.mechanism.toUpperCase()).join(", ")}`),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
