// Runs the commands of cases.py with kafkajs.
const readline = require("readline");
const { Kafka, logLevel } = require("kafkajs");

const kafka = new Kafka({ brokers: [process.argv[2]], logLevel: logLevel.NOTHING, connectionTimeout: 300_000 });
const producers = {};
const transactions = {};

const commands = {
  init: (name, transactionalId, timeoutMs) => {
    const transactionTimeout = Number(timeoutMs);
    producers[name] = kafka.producer({ transactionalId, transactionTimeout, idempotent: true, maxInFlightRequests: 1 });
    return producers[name].connect();
  },
  begin: async (name) => {
    transactions[name] = await producers[name].transaction();
  },
  send: (name, topic, partition, value) =>
    transactions[name].send({ topic, messages: [{ value, partition: Number(partition) }] }),
  offset: (name, consumerGroupId, topic, offset) =>
    transactions[name].sendOffsets({ consumerGroupId, topics: [{ topic, partitions: [{ partition: 0, offset }] }] }),
  commit: (name) => transactions[name].commit(),
  abort: (name) => transactions[name].abort(),
};

async function main() {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [name, command, ...words] = line.split(" ");
    try {
      await commands[command](name, ...words);
      console.log("ok");
    } catch (error) {
      console.log(`error ${error}`);
    }
  }
  process.exit();
}

main();
