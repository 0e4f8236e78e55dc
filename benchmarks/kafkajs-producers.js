// Producers for aws-bill.sh that use KafkaJS, which that script installs. They send until standard input closes.
// Workload.java describes the habits, and librdkafka-producers.py the output.
const { randomBytes } = require("crypto");
const { setTimeout: sleep } = require("timers/promises");
const { CompressionTypes, Kafka, Partitioners, logLevel } = require("kafkajs");

const WORK_MS = 30;
const LIST_RECORDS = 1000;
const BACKLOG_BYTES = 512 << 10;
const BATCH_BYTES = 16 << 10;

const options = Object.fromEntries(process.argv.slice(2).map((option) => option.slice(2).split("=")));
const slowMotion = Number(options["slow-motion"]);
const value = Buffer.alloc(Number(options["record-bytes"]));
const compression = options.codec === "gzip" ? CompressionTypes.GZIP : CompressionTypes.None;
let isStopped = false;

function report(event, realMs, times = 1) {
  process.stdout.write(`${event} ${Math.max(0, Math.round((realMs * 1e6) / slowMotion))}\n`.repeat(times));
}

async function wait(ms) {
  const end = performance.now() + ms * slowMotion;
  await sleep(ms * slowMotion);
  report("late", performance.now() - end);
}

async function send(sender, records, key = () => randomBytes(8)) {
  const start = performance.now();
  report("sent", 0, records);
  const messages = Array.from({ length: records }, () => ({ key: key(), value }));
  await sender.send({ topic: options.topic, compression, messages });
  report("acknowledged", performance.now() - start, records);
}

async function stream(producer, rate, ms) {
  const answers = [];
  for (const end = performance.now() + ms * slowMotion; performance.now() < end; ) {
    answers.push(send(producer, 1));
    await wait((-Math.log(1 - Math.random()) * 1000) / rate);
  }
  await Promise.all(answers);
}

async function inParallel(count, step) {
  const loop = async () => {
    for (let number = 1; !isStopped; number++) await step(number);
  };
  await Promise.all(Array.from({ length: count }, loop));
}

const habits = {
  callers: (producer) =>
    inParallel(Number(options.threads), async (number) => {
      await send(producer, 1);
      if (number % Number(options["work-every"]) === 0) await wait(WORK_MS);
    }),
  lists: (producer) => inParallel(1, () => send(producer, LIST_RECORDS)),
  // KafkaJS does not collect records, so the application sends batches.
  backlog: (producer) =>
    inParallel(BACKLOG_BYTES / BATCH_BYTES, () => send(producer, Math.floor(BATCH_BYTES / value.length), () => null)),
  commits: (producer) =>
    inParallel(1, async () => {
      const transaction = await producer.transaction();
      await send(transaction, 1);
      await transaction.commit();
    }),
};

async function produce() {
  const kafka = new Kafka({
    brokers: [options.address],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 60_000,
    requestTimeout: 30_000 * slowMotion,
  });
  const producer = kafka.producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    ...(options["in-flight"] === "1" && { maxInFlightRequests: 1 }),
    ...(options.habit === "commits" && { transactionalId: "producer", idempotent: true, maxInFlightRequests: 1 }),
  });
  await producer.connect();
  await stream(producer, Number(options["earlier-rate"]), Number(options["earlier-ms"]));
  await habits[options.habit](producer);
  await producer.disconnect();
}

process.stdin.on("end", () => (isStopped = true)).resume();
for (let i = 0; i < Number(options.producers); i++) produce();
