/** The queue of a group: its creation, and the start and stop of its worker. */

import { textOrBytes } from "./encoding.js";
import { TidemarkError, warn, warnOnce } from "./errors.js";
import { checkHandler, type Handler } from "./handlers.js";
import { type Http, isDenied, segment } from "./http.js";
import { checkedOptions } from "./options.js";
import type { Form } from "./records.js";
import { stoppingOnSignals } from "./signals.js";
import { Worker, type WorkOptions } from "./worker.js";

const BACKOFF_MS = 10_000;

interface Address {
  http: Http;
  topic: string;
  group: string;
  form: Form;
  /** The topic whose dead letters the program has asked for. */
  lettersOf?: string;
}

const pathOf = ({ topic, group }: Address): string => `/topics/${segment(topic)}/queues/${segment(group)}`;

/** The records of a topic, shared by all workers of one group. */
export class Queue<V = unknown> {
  readonly #address: Address;
  #worker: Worker<V> | undefined;

  /** @internal */
  constructor(address: Address) {
    this.#address = address;
  }

  /**
   * Calls the handler for each record, until `stop`, Ctrl-C or SIGTERM. Creates the queue if it is missing.
   *
   * A handler that returns accepts its record. An exception releases it for another try, and `Reject` gives it up.
   */
  async work(handler: Handler<V>, options: WorkOptions = {}): Promise<void> {
    checkHandler(handler);
    const given = checkedOptions("work", options, ["concurrency", "lockMs", "maxWaitMs", "handlerTimeoutMs"]);
    const { concurrency = 1, lockMs = 30_000, maxWaitMs = 0, handlerTimeoutMs = Infinity } = given;
    if (!(handlerTimeoutMs > 0)) {
      throw new RangeError("handlerTimeoutMs must be above 0. For no limit, leave it out.");
    }
    if (!Number.isInteger(concurrency) || concurrency < 1) {
      throw new RangeError("concurrency must be a whole number of at least 1.");
    }
    if (this.#worker) {
      throw new TidemarkError("This queue object is at work already. Raise concurrency, or get another one.");
    }
    const source = { ...this.#address, path: pathOf(this.#address), create: () => createQueue(this.#address) };
    const handle = source.lettersOf ? checkingLetters(handler, source) : handler;
    const worker = (this.#worker = new Worker(source, handle, { concurrency, lockMs, maxWaitMs, handlerTimeoutMs }));
    try {
      await stoppingOnSignals(
        () => worker.stop(),
        () => worker.run(),
      );
    } finally {
      this.#worker = undefined;
    }
  }

  /** Lets `work` resolve when its running handlers have ended, and are acknowledged. */
  stop(): void {
    this.#worker?.stop();
  }

  /** Returns the queue of this group on its dead-letter topic. That topic serves all queues of the group. */
  async deadLetters(): Promise<Queue<V>> {
    const { http, group } = this.#address;
    const { dead_letter_topic: topic } = await http.json<{ dead_letter_topic: string | null }>(
      "GET",
      pathOf(this.#address),
    );
    if (!topic) {
      throw new TidemarkError(`The group ${group} has no dead-letter topic.`);
    }
    return new Queue({ lettersOf: this.#address.topic, ...this.#address, topic });
  }
}

function checkingLetters<V>(handler: Handler<V>, { lettersOf, group }: Address): Handler<V> {
  return (letter) => {
    const origin = String(textOrBytes(new Map(letter.headers).get("__dlq.errors.topic") ?? ""));
    if (origin && origin !== lettersOf) {
      warnOnce(
        `The worker for the dead letters of ${lettersOf} also finishes those of other topics with the group ${group}`,
        `, such as ${origin}. Give each topic its own group.`,
      );
    }
    return handler(letter);
  };
}

async function createQueue(address: Address): Promise<void> {
  const { http, group } = address;
  // The config comes first, so that no worker gets a record of an open transaction.
  const configs = `/groups/${segment(group)}/configs`;
  const isolation = { name: "share.isolation.level", value: "read_committed" };
  try {
    const { data } = await http.json<{ data: { name: string; is_default: boolean }[] }>("GET", configs);
    if (data.some((config) => config.name === isolation.name && config.is_default)) {
      await http.json("POST", `${configs}:alter`, { data: [isolation] });
    }
  } catch (error) {
    if (!isDenied(error)) {
      throw error;
    }
    warn(`The queue may also deliver aborted records, because read_committed cannot be set: ${error.message}`);
  }
  await http.json("PUT", pathOf(address), { start: "earliest", retry_backoff_ms: BACKOFF_MS });
}
