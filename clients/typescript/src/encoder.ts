/** Turns what a program gives into the body of a request. */

import { binaryBody, type BinaryRecord, canExpress, type Data, type Others } from "./binary-records.ts";
import { byteLength, fromBase64, kindOf, parseExactly, requireWellFormed, toBase64, toJson } from "./encoding.ts";
import type { Body } from "./exchange.ts";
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
  /** A string is the JSON of a record that the binary body cannot express. */
  content: BinaryRecord | string;
  size: number;
  encoding: Encoding;
}

/** A key or value that the API encodes with a schema. */
class WithSchema {
  readonly json: string;

  constructor(json: string) {
    this.json = json;
  }
}

type Part = Data | WithSchema;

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
  const valuePart = partOf(value, form, subject);
  const keyPart = partOf(key ?? null, "auto", keySubject);
  const isText = subject === undefined && (value instanceof StoredText || needsTextHeader(value, form));
  let size = RECORD_FRAME_BYTES + sizeOfPart(valuePart) + sizeOfPart(keyPart);
  let others: Others | undefined;
  if (isText || headers !== undefined || time !== undefined || partition !== undefined) {
    others = { headers: encodedHeaders(headers), timestamp: forApi(time), partition_id: partition };
    // The frame has room for the header of a text.
    size += headers ? othersJson(others).length : 0;
    if (isText) {
      others.headers.push(TEXT_HEADER);
    }
  }
  const needsJson = keyPart instanceof WithSchema || valuePart instanceof WithSchema || (others && !canExpress(others));
  const content = needsJson ? toLine(keyPart, valuePart, others) : { key: keyPart, value: valuePart, others };
  return { number, record, content, size, encoding };
}

/** Returns the record as JSON. */
export const lineOf = ({ content }: Entry): string =>
  typeof content === "string" ? content : toLine(content.key, content.value, content.others);

/** Returns the body of a request. It is binary, unless one of the records needs JSON. */
export function bodyOf(batch: Entry[]): Body {
  const contents = batch.map((entry) => entry.content);
  return contents.every((content) => typeof content !== "string") ? binaryBody(contents) : batch.map(lineOf).join("");
}

function toLine(key: Part, value: Part, others: Others | undefined): string {
  const keyField = key === null ? "" : `,"key":${partJson(key)}`;
  return `{"value":${partJson(value)}${keyField}${others ? othersJson(others) : ""}}`;
}

const othersJson = (others: Others): string => `,${toJson(others).slice(1, -1)}`;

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
export function asSent(entry: Entry): NewRecord {
  const { number, record, encoding } = entry;
  const line = lineOf(entry);
  try {
    const copy = structuredClone(record);
    if (lineOf(entryOf(number, copy, encoding)) === line) {
      return copy;
    }
  } catch {
    // The line has all that is needed.
  }
  type Sent = { subject?: string; data: string } | null | undefined;
  type Line = { value: Sent; key: Sent; headers?: Fields["headers"]; timestamp?: Time; partition_id?: number };
  const sent = parseExactly(line) as Line;
  const dataOf = (part: Sent): unknown =>
    part && (part.subject === undefined ? new Stored(fromBase64(part.data)) : part.data);
  return {
    value: dataOf(sent.value),
    key: dataOf(sent.key),
    headers: sent.headers?.map(({ name, value }) => [name, value && fromBase64(value)] as const),
    time: sent.timestamp,
    partition: sent.partition_id,
  };
}

function partOf(data: unknown, form: Form, subject: string | undefined): Part {
  if (data === null) {
    return null;
  }
  if (subject !== undefined) {
    return new WithSchema(toJson({ subject, data }));
  }
  const stored = data instanceof Stored ? data : toStored(data, form);
  // The program may use its array for the next record.
  return typeof stored === "string" ? requireWellFormed(stored) : stored.slice();
}

/** Bytes count with the padding of base64. */
const sizeOfPart = (part: Part): number =>
  part instanceof WithSchema ? byteLength(part.json) : Math.ceil(byteLength(part ?? "") / 3) * 3;

function partJson(part: Part): string {
  if (part === null) {
    return "null";
  }
  return part instanceof WithSchema ? part.json : `{"type":"BINARY","data":"${toBase64(part)}"}`;
}

export const sizeOf = (entries: Entry[]): number => entries.reduce((sum, entry) => sum + entry.size, 0);
