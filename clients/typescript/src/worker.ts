/** Works on a queue: receives what free handlers can begin, renews the locks, and acknowledges. */

import type * as Api from "./api-types.ts";
import { Reject, type TidemarkError, warn, warnOnce } from "./errors.ts";
import { call, type Handler, report } from "./handlers.ts";
import { type Http, isOutage, OUTAGE_PAUSE_MS, sleep } from "./http.ts";
import { type Fields, type Form, FORMATS, TopicRecord } from "./records.ts";
import { throwForError } from "./results.ts";

/** The limits of one request. */
const MAX_RECORDS = 500;
const MAX_LOCKS = 20;

const SHORTEST_TIMEOUT_MS = 2000;
const FAILURES_BEFORE_PAUSE = 3;
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 10_000;
/** After a stop, an answer that is on its way gets this time. Its records would stay locked otherwise. */
const LAST_ANSWER_MS = 1000;
/** A promise cannot be ended from outside. With so many handlers that hang, the worker takes no further records. */
const MAX_HANGING = 100;

export interface WorkOptions {
  /** The most handlers that run at the same time; 1 by default. */
  concurrency?: number;
  /** How long the records of a crashed worker stay locked; 30,000 by default. Locks are renewed while handlers run. */
  lockMs?: number;
  /** Enables long polling, which is free on a server, but billed on Lambda. */
  maxWaitMs?: number;
  /** A handler that takes longer loses its lock, and the worker continues without it. */
  handlerTimeoutMs?: number;
}

type Delivery = Fields & Pick<Api.Delivery, "lock">;

interface Source {
  http: Http;
  path: string;
  topic: string;
  group: string;
  form: Form;
  create: () => Promise<void>;
}

/** Makes one request at a time. Handlers leave their outcomes for the next one. */
export class Worker<V> {
  readonly #source: Source;
  readonly #handler: Handler<V>;
  readonly #options: Required<WorkOptions>;
  /** The locks with running handlers. */
  readonly #locks = new Map<string, { running: number; renewAt: number }>();
  #running = 0;
  #hanging = 0;
  #unsent: Api.Acknowledgement[] = [];
  #receiveAt = 0;
  #slowUntil = 0;
  #outageUntil = 0;
  #failures = 0;
  #mayCreate = true;
  #isEnding = false;
  #fatal: TidemarkError | undefined;
  #wakeUp = new AbortController();
  readonly #endOfPolls = new AbortController();
  #lastAnswer: ReturnType<typeof setTimeout> | undefined;

  constructor(source: Source, handler: Handler<V>, options: Required<WorkOptions>) {
    this.#source = source;
    this.#handler = handler;
    this.#options = options;
  }

  run(): Promise<void> {
    return this.#work().finally(() => clearTimeout(this.#lastAnswer));
  }

  async #work(): Promise<void> {
    while (!this.#isEnding || this.#running || this.#unsent.length) {
      const waitMs = Math.max(this.#outageUntil, this.#nextRequestAt()) - performance.now();
      if (waitMs > 0) {
        this.#wakeUp = new AbortController();
        await sleep(Math.min(waitMs, LONGEST_PAUSE_MS), this.#wakeUp.signal);
      } else {
        (await this.#request()).forEach((delivery) => void this.#handle(delivery));
        // Quick handlers end meanwhile, and so share the next request.
        await sleep(0);
      }
    }
    if (this.#fatal) {
      throw this.#fatal;
    }
  }

  stop(): void {
    this.#isEnding = true;
    this.#lastAnswer ??= setTimeout(() => this.#endOfPolls.abort(), LAST_ANSWER_MS);
    this.#wakeUp.abort();
  }

  #free(): number {
    const free =
      this.#isEnding || this.#hanging >= MAX_HANGING
        ? 0
        : Math.min(MAX_RECORDS, this.#options.concurrency - this.#running);
    return this.#slowUntil ? Math.min(free, 1) : free;
  }

  #nextRequestAt(): number {
    const receiveAt = this.#free() ? Math.max(this.#receiveAt, this.#slowUntil) : Infinity;
    return this.#unsent.length ? 0 : Math.min(receiveAt, ...Array.from(this.#locks.values(), (lock) => lock.renewAt));
  }

  /** Sends what is due, and returns the records that it has received. */
  async #request(): Promise<Delivery[]> {
    const { lockMs, maxWaitMs } = this.#options;
    const began = performance.now();
    const due = [...this.#locks].filter(([, held]) => held.renewAt <= began + lockMs / 6).map(([lock]) => lock);
    const locks = [...new Set([...due, ...this.#unsent.map((outcome) => outcome.lock)])].slice(0, MAX_LOCKS);
    const renewed = due.filter((lock) => locks.includes(lock));
    const sent = this.#unsent.filter((outcome) => locks.includes(outcome.lock)).slice(0, MAX_RECORDS - MAX_LOCKS);
    const acknowledgements = [...renewed.map((lock) => ({ lock, type: "RENEW" })), ...sent];
    const receives = this.#free() > 0 && began >= this.#slowUntil && (sent.length > 0 || began >= this.#receiveAt);
    const isIdle = !this.#running && sent.length === this.#unsent.length;
    const waitMs = receives && isIdle ? maxWaitMs : 0;
    const wanted = receives ? { limit: this.#free(), max_wait_ms: waitMs, ...FORMATS } : {};
    const signal = waitMs ? this.#endOfPolls.signal : undefined;
    // While handlers run, a request that hangs must leave time to renew their locks.
    const isBusy = this.#running > 0;
    const deadline = isBusy ? began + Math.max(SHORTEST_TIMEOUT_MS, lockMs / 3) : this.#source.http.deadline(waitMs);
    let answer: Pick<Api.DeliveryList, "results"> & Partial<Omit<Api.DeliveryList, "data">> & { data?: Delivery[] };
    try {
      const path = `${this.#source.path}/deliveries:${receives ? "receive" : "acknowledge"}`;
      const body = { acknowledgements, lock_ms: lockMs, ...wanted };
      answer = await this.#source.http.json("POST", path, body, { deadline, signal });
    } catch (error) {
      if (!signal?.aborted) {
        await this.#recover(error as TidemarkError, renewed, isBusy);
      }
      return [];
    }
    this.#mayCreate = false;
    if (answer.retry_backoff_unset) {
      warnOnce(
        `The group ${this.#source.group} has no retry backoff, so a short outage can use up all deliveries of a` +
          ' record. Set tidemark.retry.backoff.ms with "tidemark groups configure", to 10s or 0.' +
          " Without share.isolation.level=read_committed, it also receives aborted records.",
      );
    }
    this.#unsent = this.#unsent.filter((outcome) => !sent.includes(outcome));
    if (answer.results.slice(0, renewed.length).includes("LOCK_LOST")) {
      warn("A lock expired while its handler was running, so another worker may handle the same record.");
    }
    const records = answer.data ?? [];
    for (const { lock } of records) {
      this.#running++;
      this.#locks.set(lock, { running: (this.#locks.get(lock)?.running ?? 0) + 1, renewAt: began + lockMs / 3 });
    }
    this.#renewAt(renewed, began + lockMs / 3);
    if (receives) {
      this.#receiveAt = performance.now() + (answer.retry_after_ms ?? 0);
    }
    return records;
  }

  #renewAt(locks: string[], time: number): void {
    locks.flatMap((lock) => this.#locks.get(lock) ?? []).forEach((held) => (held.renewAt = time));
  }

  async #recover(error: TidemarkError, renewed: string[], wasBusy: boolean): Promise<void> {
    const mayGoOn = wasBusy || !(this.#mayCreate || this.#isEnding);
    if (this.#mayCreate && error.kafkaError === "RESOURCE_NOT_FOUND") {
      this.#mayCreate = false;
      await this.#source.create();
    } else if (isOutage(error) && mayGoOn) {
      warn(`The worker continues after this error: ${error.message}`);
      this.#outageUntil = performance.now() + (wasBusy ? FIRST_PAUSE_MS : OUTAGE_PAUSE_MS);
    } else {
      // The records that cannot be acknowledged come again when their locks end.
      this.#fatal ??= error;
      this.#isEnding = true;
      this.#unsent = [];
      this.#renewAt(renewed, Infinity);
    }
  }

  async #handle(delivery: Delivery): Promise<void> {
    const record = new TopicRecord<V>(this.#source.topic, delivery, this.#source.form);
    const outcome: Api.Acknowledgement = { lock: delivery.lock, offsets: [delivery.offset], type: "ACCEPT" };
    const limitMs = this.#options.handlerTimeoutMs;
    let isLate = false;
    const giveUp = (): void => {
      isLate = true;
      this.#letGo(delivery.lock);
      warn(`The handler for ${record.place} has run for more than ${limitMs} ms. Its lock is no longer renewed.`);
      if (++this.#hanging === MAX_HANGING) {
        warn(`${MAX_HANGING} handlers are hanging. The worker receives no records until one of them returns.`);
      }
    };
    // A longer time would overflow, and end at once.
    const timer = limitMs < 2 ** 31 ? setTimeout(giveUp, limitMs) : undefined;
    try {
      if (delivery.too_large) {
        throw new Reject("The record is too large for HTTP.");
      }
      throwForError(await call(this.#handler, record), record);
    } catch (failure) {
      outcome.type = failure instanceof Reject ? "REJECT" : "RELEASE";
      outcome.reason = report(record, failure);
    }
    clearTimeout(timer);
    if (isLate) {
      this.#hanging--;
    } else {
      this.#letGo(delivery.lock);
    }
    this.#note(outcome);
  }

  #letGo(lock: string): void {
    this.#running--;
    const held = this.#locks.get(lock);
    if (held && !--held.running) {
      this.#locks.delete(lock);
    }
    this.#wakeUp.abort();
  }

  #note(outcome: Api.Acknowledgement): void {
    this.#unsent.push(outcome);
    // While everything fails, the fault is probably not in the records. Each further try would use up a delivery.
    this.#failures = outcome.type === "RELEASE" ? this.#failures + 1 : 0;
    const excess = this.#failures - Math.max(FAILURES_BEFORE_PAUSE, this.#options.concurrency);
    this.#slowUntil = excess < 0 ? 0 : performance.now() + Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** excess);
    this.#wakeUp.abort();
  }
}
