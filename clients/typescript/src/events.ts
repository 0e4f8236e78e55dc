/** Turns a handler of single records into the function of a subscription or a queue. */

import { fromBase64, fromJson, textOrBytes, toBase64 } from "./encoding.ts";
import { Reject, TidemarkError } from "./errors.ts";
import { call, checkHandler, type Handler, report } from "./handlers.ts";
import { checkedOptions } from "./options.ts";
import { checkedForm, type Fields, type Form, TopicRecord } from "./records.ts";
import { pauseIn, throwForError } from "./results.ts";

interface EventRecord {
  topic: string;
  partition: number;
  offset: number;
  timestamp: number;
  key?: string;
  value?: string;
  headers?: Record<string, number[]>[];
  keySchemaMetadata?: unknown;
  valueSchemaMetadata?: unknown;
  deliveryCount?: number;
}

interface EventAnswer {
  batchItemFailures: {
    itemIdentifier: { partition: string; offset: number };
    reason: string;
    reject?: true;
    tried?: true;
  }[];
  othersHandled?: true;
  statusCode?: number;
  headers?: Record<string, string>;
}

/**
 * Returns a Lambda handler that calls `handler` for each record of an event, and reports the records that fail.
 *
 * For a subscription, it stops at the first failure to preserve the order. For a queue, it continues. With
 * `deadLetters`, `Reject` makes the record a dead letter at once. A result with the `statusCode` 429 or 503 and the
 * header Retry-After stops the batch, and pauses the invocations. Any other `statusCode` of 400 or more is a failure.
 */
export function onRecords<V = unknown>(
  handler: Handler<V>,
  options: { form?: Form; deadLetters?: boolean } = {},
): (event: unknown) => Promise<EventAnswer> {
  checkHandler(handler);
  const { form: given, deadLetters } = checkedOptions("onRecords", options, ["form", "deadLetters"]);
  const form = checkedForm(given);
  return async (event) => {
    const sources = (event as { records?: Record<string, EventRecord[]> } | undefined)?.records;
    if (!sources || Array.isArray(sources)) {
      throw new TidemarkError("The event has no records, so it does not come from a subscription or a queue.");
    }
    const batchItemFailures: EventAnswer["batchItemFailures"] = [];
    const batch = Object.entries(sources).flatMap(([partition, records]) =>
      records.map((fields) => ({ fields, itemIdentifier: { partition, offset: fields.offset } })),
    );
    for (const [index, { fields, itemIdentifier }] of batch.entries()) {
      const record = new TopicRecord<V>(fields.topic, asInTheApi(fields), form);
      let pause: ReturnType<typeof pauseIn>;
      try {
        const result = await call(handler, record);
        pause = pauseIn(result, record);
        if (!pause) {
          throwForError(result, record);
        }
      } catch (failure) {
        batchItemFailures.push({
          itemIdentifier,
          reason: report(record, failure),
          ...(deadLetters && failure instanceof Reject ? { reject: true } : {}),
        });
        if (record.deliveryCount === undefined) {
          return { batchItemFailures };
        }
      }
      if (pause) {
        const left = batch
          .slice(index)
          .map((each) => ({ itemIdentifier: each.itemIdentifier, reason: "not handled yet" }));
        batchItemFailures.forEach((failed) => (failed.tried = true));
        return batchItemFailures.length
          ? { ...pause, batchItemFailures: [...batchItemFailures, ...left], othersHandled: true }
          : { ...pause, batchItemFailures: left.slice(0, 1) };
      }
    }
    return batchItemFailures.length ? { batchItemFailures, othersHandled: true } : { batchItemFailures };
  };
}

function asInTheApi(record: EventRecord): Fields {
  const decoded = (metadata: unknown, base64 = ""): { data?: unknown } =>
    metadata ? { data: fromJson(textOrBytes(fromBase64(base64)) as string) } : {};
  return {
    partition_id: record.partition,
    offset: record.offset,
    timestamp: record.timestamp,
    delivery_count: record.deliveryCount,
    headers: (record.headers ?? []).flatMap((header) =>
      Object.entries(header).map(([name, signed]) => ({ name, value: toBase64(Uint8Array.from(signed)) })),
    ),
    key: { type: "BINARY", data: record.key ?? null },
    value: { type: "BINARY", data: record.value ?? null },
    decoded_key: decoded(record.keySchemaMetadata, record.key),
    decoded_value: decoded(record.valueSchemaMetadata, record.value),
  };
}
