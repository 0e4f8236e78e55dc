/** The queue of a group: its creation, and the start and stop of its worker. */

import type * as Api from "./api-types.ts";
import { textOrBytes } from "./encoding.ts";
import { TidemarkError, warnOnce } from "./errors.ts";
import { checkHandler, type Handler } from "./handlers.ts";
import { type Http, segment } from "./http.ts";
import { checkedOptions } from "./options.ts";
import type { Form } from "./records.ts";
import { stoppingOnSignals } from "./signals.ts";
import { Worker, type WorkOptions } from "./worker.ts";

interface Address {
  http: Http;
  topic: string;
  group: string;
  form: Form;
  /** The topic whose dead letters the program has asked for. */
  deadLettersOf?: string;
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
   * A handler that returns accepts its record. An exception releases it for another delivery, and `Reject` rejects it.
   */
  async work(handler: Handler<V>, options: WorkOptions = {}): Promise<void> {
    checkHandler(handler);
    const given = checkedOptions("work", options, ["concurrency", "lockMs", "maxWaitMs", "handlerTimeoutMs"]);
    const { concurrency = 1, lockMs = 30_000, maxWaitMs = 0, handlerTimeoutMs = Infinity } = given;
    if (!(handlerTimeoutMs > 0)) {
      throw new RangeError("handlerTimeoutMs must be greater than 0. For no limit, omit it.");
    }
    if (!Number.isInteger(concurrency) || concurrency < 1) {
      throw new RangeError("concurrency must be a whole number of at least 1.");
    }
    if (this.#worker) {
      throw new TidemarkError(
        "work is already running on this queue object. Increase the concurrency, or create another queue object.",
      );
    }
    const path = pathOf(this.#address);
    const create = async (): Promise<void> => {
      await this.#address.http.json("PUT", path, { start: "earliest" } satisfies Api.NewQueue);
    };
    const source = { ...this.#address, path, create };
    const handle = source.deadLettersOf ? checkingDeadLetters(handler, source) : handler;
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

  /** Makes `work` resolve once the running handlers have finished and are acknowledged. */
  stop(): void {
    this.#worker?.stop();
  }

  /** Returns the queue of this group on the dead-letter topic of this queue. */
  async deadLetters(): Promise<Queue<V>> {
    const { http, group } = this.#address;
    const { dead_letter_topic: topic } = await http.json<Api.Queue>("GET", pathOf(this.#address));
    if (!topic) {
      throw new TidemarkError(`The group ${group} has no dead-letter topic.`);
    }
    return new Queue({ deadLettersOf: this.#address.topic, ...this.#address, topic });
  }
}

function checkingDeadLetters<V>(handler: Handler<V>, { deadLettersOf, group }: Address): Handler<V> {
  return (deadLetter) => {
    const origin = String(textOrBytes(new Map(deadLetter.headers).get("__dlq.errors.topic") ?? ""));
    if (origin && origin !== deadLettersOf) {
      warnOnce(
        `The worker for the dead letters of ${deadLettersOf} also finishes those of other topics with the group ${group}`,
        `, such as ${origin}. Give each topic its own group.`,
      );
    }
    return handler(deadLetter);
  };
}
