/** Turns what a program gives into the lines of a request. */

import { fromBase64, kindOf, parseExactly, toBase64, toJson, utf8 } from "./encoding.ts";
import { nearestName } from "./options.ts";
import {
  encodedHeaders,
  type Fields,
  type Form,
  needsTextHeader,
  type NewRecord,
  TEXT_HEADER,
  TopicRecord,
  toStored,
} from "./records.ts";
import { forApi, type Time } from "./times.ts";

/** At most what a record needs in a batch beside its content. The sizes cut a call into requests, so they never change. */
const RECORD_FRAME_BYTES = 24;
const OPTIONS = ["key", "headers", "time", "partition"];
const FIELDS = new Set(["value", ...OPTIONS]);

export interface Encoding {
  form: Form;
  subject: string | undefined;
  keySubject: string | undefined;
  /** The call whose options have become the fields of the record. Without one, the program has made the record. */
  call?: "write" | "send";
}

export interface Entry {
  number: number;
  record: NewRecord;
  line: string;
  size: number;
  encoding: Encoding;
}

/** The value of a record that was read. A copy has these bytes, in a topic of any form. */
class Stored extends Uint8Array {}

/** Such a value that has the header of a text. */
class StoredText extends Stored {}

/** The records that a `WriteError` has given back. As values, they would look like any other object. */
export const givenBack = new WeakSet<object>();

/** Returns the record that `write` or `send` means. An option beside a record replaces that part of the record. */
export function recordOf(value: unknown, options: Omit<NewRecord, "value"> | null, encoding: Encoding): NewRecord {
  if (options && kindOf(options) !== "Object") {
    throw new TypeError('The key is an option, as in write(value, { key: "o-17" }).');
  }
  if (!(value instanceof TopicRecord || givenBack.has(value as object))) {
    return { ...options, value };
  }
  const given = Object.entries(options ?? {}).filter(([, part]) => part !== undefined);
  return {
    ...(value instanceof TopicRecord ? copyOf(value, encoding) : (value as NewRecord)),
    ...Object.fromEntries(given),
  };
}

export function copyOf(read: TopicRecord, { subject, keySubject }: Encoding): NewRecord {
  const { bytes, time } = read;
  return {
    value:
      bytes && subject === undefined && !read.isChanged
        ? new (read.isText ? StoredText : Stored)(bytes)
        : read.valueWithDigits,
    key: keySubject === undefined && !read.hasNewKey ? read.keyBytes : read.key,
    headers: read.headers,
    time: time.getTime() < 0 ? undefined : time,
  };
}

/** Throws if the record cannot be written. */
export function entryOf(number: number, record: NewRecord, encoding: Encoding): Entry {
  const { form, subject, keySubject } = encoding;
  if (
    typeof record !== "object" ||
    record?.value === undefined ||
    !Object.keys(record).every((name) => FIELDS.has(name))
  ) {
    throw new TypeError(whyNoRecord(record, encoding));
  }
  const { value, key, headers, time, partition } = record;
  const [valueJson, valueSize] = payload(value, form, subject);
  const [keyJson, keySize] = payload(key ?? null, "auto", keySubject);
  const isText = subject === undefined && (value instanceof StoredText || needsTextHeader(value, form));
  const own = encodedHeaders(headers);
  const othersWith = (all: Fields["headers"]): string =>
    `,${toJson({ headers: all, timestamp: forApi(time), partition_id: partition }).slice(1, -1)}`;
  const plain = headers !== undefined || time !== undefined || partition !== undefined ? othersWith(own) : "";
  const others = isText ? othersWith([...own, TEXT_HEADER]) : plain;
  // The frame has room for the header of a text.
  const size = RECORD_FRAME_BYTES + valueSize + keySize + (headers ? plain.length : 0);
  return {
    number,
    record,
    line: `{"value":${valueJson}${keyJson === "null" ? "" : `,"key":${keyJson}`}${others}}`,
    size,
    encoding,
  };
}

function whyNoRecord(given: unknown, { call }: Encoding): string {
  const record = (typeof given === "object" && given && !(Symbol.iterator in given) ? given : {}) as Record<
    string,
    unknown
  >;
  const names = call ? [...OPTIONS, ...(call === "write" ? ["idempotencyKey", "unlessChanged"] : [])] : [...FIELDS];
  const [owner, kind] = call ? [call, "option"] : ["A record", "field"];
  const sentences = Object.keys(record)
    .filter((name) => !FIELDS.has(name))
    .map((name) => [name, nearestName(name, names)])
    // Without a value, the object is probably a row that was not wrapped, and its fields are no mistakes.
    .filter(([, meant]) => call || record.value !== undefined || meant === "value")
    .slice(0, 5)
    .map(
      ([name, meant]) => `${owner} has no ${kind} ${name}. ${meant ? `Write ${meant}` : `It has ${names.join(", ")}`}.`,
    );
  return (
    sentences.join(" ") ||
    `A record has a value, which is null for a tombstone, and no fields but ${[...FIELDS].join(", ")}.` +
      " Check their spelling. In writeAll, wrap each value, as in rows.map((value) => ({ value }))."
  );
}

/** Returns the record as it was when the client took it. The program may use its objects for the next one. */
export function asSent({ number, record, line, encoding }: Entry): NewRecord {
  try {
    const copy = structuredClone(record);
    if (entryOf(number, copy, encoding).line === line) {
      return copy;
    }
  } catch {
    // The line has all that is needed.
  }
  type Part = { subject?: string; data: string } | null | undefined;
  type Line = { value: Part; key: Part; headers?: Fields["headers"]; timestamp?: Time; partition_id?: number };
  const sent = parseExactly(line) as Line;
  const dataOf = (part: Part): unknown =>
    part && (part.subject === undefined ? new Stored(fromBase64(part.data)) : part.data);
  return {
    value: dataOf(sent.value),
    key: dataOf(sent.key),
    headers: sent.headers?.map(({ name, value }) => [name, value && fromBase64(value)] as const),
    time: sent.timestamp,
    partition: sent.partition_id,
  };
}

function payload(data: unknown, form: Form, subject: string | undefined): [string, number] {
  if (data === null) {
    return ["null", 0];
  }
  if (subject !== undefined) {
    const json = toJson({ subject, data });
    return [json, utf8(json).length];
  }
  const base64 = toBase64(data instanceof Stored ? data : toStored(data, form));
  return [`{"type":"BINARY","data":"${base64}"}`, (base64.length / 4) * 3];
}

export const sizeOf = (entries: Entry[]): number => entries.reduce((sum, entry) => sum + entry.size, 0);
