/** Writes records in the background. */

/// <reference lib="esnext.disposable" preserve="true" />

import { type Encoding, type Entry, entryOf, recordOf, sizeOf } from "./encoder.ts";
import { messageOf, TidemarkError, warn } from "./errors.ts";
import { sleep } from "./http.ts";
import type { NewRecord, TopicRecord } from "./records.ts";
import { BATCH_BYTES, MAX_RECORDS, type Writer } from "./write.ts";

const BUFFER_BYTES = 8 << 20;
/** What a record needs in the buffer beside its content. */
const OBJECT_BYTES = 200;

/** The producers that have records in their buffer. */
const busy = new Set<Pick<Producer, "flush">>();

/** How many producers have failed, while no call has thrown their error. */
let unreported = 0;

function failProcess(status: number): void {
  if (unreported && !status) process.exitCode = 1;
}

/** Resolves when each producer has stored or failed what it has now. One that fails has logged that. */
export const flushAll = (): Promise<unknown> => Promise.allSettled([...busy].map((producer) => producer.flush()));

/**
 * Writes records in the background, many in each request.
 *
 * It stops at the first record that is not stored. Each later call then throws a `WriteError`.
 */
export class Producer<V = unknown> {
  readonly #writer: Writer;
  readonly #encoding: Encoding;
  readonly #lingerMs: number;
  readonly #waiting: Entry[] = [];
  #bufferedBytes = 0;
  #taken = 0;
  #finished = 0;
  #flushUpTo = 0;
  #isClosed = false;
  #isUnreported = false;
  /** Resolves when the running request has ended; undefined while the buffer is empty. */
  #round: Promise<void> | undefined;
  #lingering: AbortController | undefined;

  /** @internal */
  constructor(writer: Writer, encoding: Encoding, lingerMs: number) {
    this.#writer = writer;
    this.#encoding = encoding;
    this.#lingerMs = lingerMs;
  }

  /** Adds a record to the buffer. Await it: it waits while the buffer is full. The record is stored after `flush`. */
  async send(value: V | null | TopicRecord, options: Omit<NewRecord, "value"> = {}): Promise<void> {
    if (this.#writer.cause) {
      await this.flush();
    }
    if (this.#isClosed) {
      throw new TidemarkError("The producer is closed.");
    }
    // The record joins the buffer before any wait, so that the calls keep their order.
    const entry = entryOf(this.#taken, recordOf(value, options, this.#encoding), this.#encoding);
    this.#waiting.push(entry);
    this.#taken++;
    this.#bufferedBytes += entry.size + OBJECT_BYTES;
    this.#round ??= this.#sendBatch();
    this.#wakeIfDue();
    while (this.#bufferedBytes >= BUFFER_BYTES) {
      await this.#round;
    }
  }

  /** Resolves when each record that was sent before is stored. */
  async flush(): Promise<void> {
    const end = (this.#flushUpTo = this.#taken);
    this.#wakeIfDue();
    while (this.#finished < (this.#writer.cause ? this.#taken : end)) {
      await this.#round;
    }
    unreported -= Number(this.#isUnreported);
    this.#isUnreported = false;
    this.#writer.throwFailure(this.#taken);
  }

  /** Flushes, and refuses further records. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.flush();
  }

  /** Lets `await using` close the producer. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #wakeIfDue(): void {
    if (this.#flushUpTo > this.#finished || this.#bufferedBytes >= BATCH_BYTES + MAX_RECORDS * OBJECT_BYTES) {
      this.#lingering?.abort();
      this.#lingering = undefined;
    }
  }

  async #sendBatch(): Promise<void> {
    busy.add(this);
    this.#lingering = new AbortController();
    const lingered = sleep(this.#lingerMs, this.#lingering.signal);
    this.#wakeIfDue();
    await lingered;
    const batch = this.#writer.take(this.#waiting);
    const wasSound = !this.#writer.cause;
    await this.#writer.store(batch);
    if (wasSound && this.#writer.cause) {
      warn(`The producer has stopped: ${messageOf(this.#writer.cause)}`);
      this.#isUnreported = true;
      if (!unreported++ && typeof process !== "undefined") process.off?.("exit", failProcess).on("exit", failProcess);
    }
    busy.delete(this);
    this.#finished += batch.length;
    this.#bufferedBytes -= sizeOf(batch) + batch.length * OBJECT_BYTES;
    this.#round = this.#waiting.length ? this.#sendBatch() : undefined;
  }
}
