/** Calls the handlers of programs. A record counts as handled only when the handler's work has run. */

import { kindOf } from "./encoding.ts";
import { messageOf, warn } from "./errors.ts";
import type { TopicRecord } from "./records.ts";

export type Handler<V> = (record: TopicRecord<V>) => unknown;

/** The API's limit. */
const MAX_REASON = 1000;
const NOT_RUN = "The handler must not be a generator, because calling it would not run it.";

export function checkHandler(handler: unknown): void {
  if (typeof handler !== "function") {
    throw new TypeError(`The handler must be a function that takes a record, not ${kindOf(handler)}.`);
  }
  if (kindOf(handler).endsWith("GeneratorFunction")) {
    throw new TypeError(NOT_RUN);
  }
}

export async function call<V>(handler: Handler<V>, record: TopicRecord<V>): Promise<unknown> {
  const result = await handler(record);
  if (kindOf(result).endsWith("Generator")) {
    throw new TypeError(NOT_RUN);
  }
  if (Array.isArray(result)) {
    // This is what items.map(async (item) => …) returns. No part may still run when the record comes again.
    await Promise.allSettled(result);
    await Promise.all(result);
  }
  return result;
}

/** Logs the failure of a handler, and returns the reason for the record's dead letter. */
export function report(record: TopicRecord<unknown>, failure: unknown): string {
  warn(`The handler has failed for ${record.place}.`, failure);
  return messageOf(failure).slice(0, MAX_REASON).toWellFormed();
}
