// A worker of a queue. usage: node worker.mts QUEUE_URL [--sign]
import { setTimeout as sleep } from "node:timers/promises";
import { AwsClient } from "aws4fetch";

type Order = { item: string };
type Answer = { data: { offset: number; lock: string; value: { data: Order } }[]; retry_after_ms: number };

/** The record can never be handled. It becomes a dead letter at once. */
class Reject extends Error {}

/** Your work. A record can come twice. After any other exception it waits, and comes again. */
async function handle(order: Order): Promise<void> {
  if (!order.item) throw new Reject("the order has no item");
  console.log("one", order.item);
}

const { argv, env } = process;
const client = argv.includes("--sign")
  ? new AwsClient({ accessKeyId: env.AWS_ACCESS_KEY_ID!, secretAccessKey: env.AWS_SECRET_ACCESS_KEY!,
      sessionToken: env.AWS_SESSION_TOKEN, region: env.AWS_REGION, service: "execute-api", retries: 0 })
  : globalThis;

/** Tries until there is an answer. It is safe to send acknowledgements again. */
async function receive(query: object): Promise<Answer> {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(query) };
  for (let pauseMs = 200; ; pauseMs = Math.min(2 * pauseMs, 20_000)) {
    try {
      const answer = await client.fetch(`${argv[2]}/deliveries:receive`, { ...request, signal: AbortSignal.timeout(35_000) });
      if (answer.ok) return (await answer.json()) as Answer;
      console.error(`status ${answer.status}: ${await answer.text()}`);
      if (answer.status < 500 && answer.status !== 429) process.exit(1);
    } catch (problem) {
      console.error(`trying again: ${problem}`);
    }
    await sleep(Math.random() * pauseMs);
  }
}

let acknowledgements: object[] = [];
for (;;) {
  // The lock must last until all records of an answer are handled.
  const answer = await receive({ limit: 10, lock_ms: 30_000, value_format: "json", acknowledgements });
  acknowledgements = [];
  for (const { offset, lock, value } of answer.data) {
    let outcome: object = { type: "ACCEPT" };
    try {
      await handle(value.data);
    } catch (problem) {
      console.error(`offset ${offset} has failed: ${problem}`);
      // Buffer replaces half a surrogate pair, which the API would refuse.
      outcome = { type: problem instanceof Reject ? "REJECT" : "RELEASE", reason: Buffer.from(`${problem}`).toString() };
    }
    acknowledgements.push({ lock, offsets: [offset], ...outcome });
  }
  await sleep(answer.retry_after_ms);
}
