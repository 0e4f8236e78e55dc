/** Records, and how their keys and values become bytes and come back. */

import type * as Api from "./api-types.ts";
import { NO_CURSOR, type PageCursors, textOf } from "./cursor.ts";
import {
  fromBase64,
  fromJson,
  isJson,
  kindOf,
  parseExactly,
  textOrBytes,
  toBase64,
  toJson,
  utf8,
  withDigits,
} from "./encoding.ts";
import { TidemarkError } from "./errors.ts";
import { checkedOptions } from "./options.ts";
import { type Time, timeMs } from "./times.ts";

/** The type in which values are written and read. */
export type Form = "auto" | "json" | "text" | "bytes";

type HeaderValue = string | Uint8Array | null;

/** A record to write. Without a partition, the key determines it, as in Kafka's Java client. */
export interface NewRecord<V = unknown> {
  /** Bytes and strings are stored as they are, null is a tombstone, and everything else is stored as JSON. */
  value: V | null;
  key?: unknown;
  /** An object, or pairs if a name repeats. */
  headers?: Readonly<Record<string, HeaderValue>> | Iterable<readonly [string, HeaderValue]>;
  time?: Time;
  partition?: number;
}

export interface RecordOptions extends Omit<NewRecord, "value"> {
  topic?: string;
  offset?: number;
  deliveryCount?: number;
  form?: Form;
}

/** Where a record is stored. */
export interface Position {
  partition: number;
  offset: number;
  /**
   * Present if an earlier request with your idempotency key had already stored the record. That request can be an
   * earlier attempt of this call whose response was lost.
   */
  repeated?: true;
}

/** A record of a page, a delivery or an event. With `FORMATS`, its key and value are strings. */
export interface Fields
  extends
    Pick<Api.RangeRecord, "partition_id" | "offset" | "timestamp" | "fields" | "too_large">,
    Partial<Pick<Api.Delivery, "delivery_count">> {
  headers: Required<Pick<Api.Header, "name" | "value">>[];
  key: Payload;
  value: Payload;
  decoded_key?: Pick<Api.Decoded, "data">;
  decoded_value?: Pick<Api.Decoded, "data">;
}

interface Payload {
  type: string;
  data: string | null;
}

/** Text comes as it is, and all else as base64. So the stored bytes are known, and records with a schema are decoded too. */
export const FORMATS = { key_format: "string", value_format: "string" };

export function checkedForm(form: Form = "auto"): Form {
  if (!["auto", "json", "text", "bytes"].includes(form)) {
    throw new RangeError(`The form must be "auto", "json", "text" or "bytes", not ${JSON.stringify(form)}.`);
  }
  return form;
}

/** Returns what is stored for a key or value. */
export function toStored(data: unknown, form: Form = "auto"): string | Uint8Array {
  if (typeof data === "string" && (form === "auto" || form === "text")) {
    return data;
  }
  const isBinary = ArrayBuffer.isView(data) || kindOf(data) === "ArrayBuffer";
  if (isBinary && (form === "auto" || form === "bytes")) {
    return ArrayBuffer.isView(data)
      ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
      : new Uint8Array(data as ArrayBuffer);
  }
  if (!isBinary && (form === "auto" || form === "json")) {
    return toJson(data);
  }
  throw new TypeError(`A topic with the form "${form}" does not accept ${isBinary ? "bytes" : typeof data}.`);
}

const base64Of = (data: unknown, form?: Form): string | null => (data === null ? null : toBase64(toStored(data, form)));

/** This header keeps a text that is valid JSON, such as "1.10", from being parsed. Programs do not see it. */
export const TEXT_HEADER = { name: "__text", value: "" };

/** Returns whether a value is stored as a bare text that a client would parse. */
export const needsTextHeader = (value: unknown, form: Form): boolean =>
  typeof value === "string" && form !== "json" && isJson(value);

export function encodedHeaders(headers: NewRecord["headers"]): Fields["headers"] {
  const pairs = headers && Symbol.iterator in headers ? [...headers] : Object.entries(headers ?? {});
  return pairs.map(([name, data]) => ({ name, value: base64Of(data) }));
}

const storedOf = ({ type, data }: Payload): string | Uint8Array | null =>
  data !== null && type === "BINARY" ? fromBase64(data) : data;

const bytesOf = (stored: string | Uint8Array | null): Uint8Array | null =>
  typeof stored === "string" ? utf8(stored) : stored;

function fingerprint(value: unknown): string {
  try {
    return ArrayBuffer.isView(value) ? toBase64(value as Uint8Array) : JSON.stringify(value);
  } catch {
    // It has a bigint. toJson would refuse the Infinity that a stored 1e400 becomes.
    return JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? JSON.rawJSON(String(each)) : each));
  }
}

/** Replaces what JSON.stringify would refuse or garble. */
function forJson(data: unknown): unknown {
  if (typeof data === "bigint") {
    return JSON.rawJSON(String(data));
  }
  if (ArrayBuffer.isView(data)) {
    return `base64:${toBase64(data as Uint8Array)}`;
  }
  if (Array.isArray(data)) {
    return data.map(forJson);
  }
  if (kindOf(data) === "Object" && !JSON.isRawJSON(data) && !("toJSON" in (data as object))) {
    return Object.fromEntries(Object.entries(data as object).map(([name, part]) => [name, forJson(part)]));
  }
  return data;
}

/** A failed JSON.parse is slow, and most texts show at once that they are no JSON. */
const MAY_BE_JSON = /^\s*(?:[{["]|(?:-?\d[\d.eE+-]*|true|false|null)\s*$)/;

/** A stored record. `V` is what you expect its value to be; nothing checks that. */
export class TopicRecord<V = unknown> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The key, or null. A key with a schema is decoded. Any other key is a string if possible, or else bytes. */
  readonly key: unknown;
  /**
   * The value, or null for a tombstone. A value with a schema is decoded, and a string that a client wrote stays a
   * string. Any other value is parsed JSON if possible, or else a string, or else bytes. An integer above 2^53 is a
   * bigint, which `JSON.stringify` rejects. Use `text` to get the stored JSON.
   */
  declare readonly value: V;
  /** How often a queue has delivered the record, this time included. Undefined outside of queues. */
  readonly deliveryCount: number | undefined;
  readonly #fields: Fields;
  readonly #form: Form;
  readonly #key: unknown;
  readonly #cursors: PageCursors | undefined;
  /** The number of this record in its page, from 1. */
  readonly #count: number;
  /** The decoded value before the program could change it. Other values can be parsed again. */
  readonly #original: string | undefined;
  #headers: [string, Uint8Array | null][] | undefined;

  /** @internal */
  constructor(topic: string, fields: Fields, form: Form, cursors?: PageCursors, count = 0) {
    this.topic = topic;
    this.partition = fields.partition_id;
    this.offset = fields.offset;
    this.deliveryCount = fields.delivery_count;
    this.#fields = fields;
    this.#form = form;
    this.#cursors = cursors;
    this.#count = count;
    this.#original = fields.decoded_value?.data === undefined ? undefined : fingerprint(fields.decoded_value.data);
    const key = storedOf(fields.key);
    this.key = this.#key = fields.decoded_key?.data !== undefined ? fields.decoded_key.data : key && textOrBytes(key);
    try {
      this.value = this.#valueIn(form) as V;
    } catch (problem) {
      // The error belongs to the code that uses this value, and must not end the whole read.
      Object.defineProperty(this, "value", {
        get() {
          throw problem;
        },
      });
    }
  }

  /** Returns the record that a read would return after this write. Use it to test a handler. */
  static of<V>(value: V, options: RecordOptions = {}): TopicRecord<V> {
    const given = checkedOptions("of", options, [
      "key",
      "headers",
      "time",
      "topic",
      "partition",
      "offset",
      "deliveryCount",
      "form",
    ]);
    const form = checkedForm(given.form);
    const fields = {
      partition_id: given.partition ?? 0,
      offset: given.offset ?? 0,
      timestamp: timeMs(given.time ?? "now"),
      delivery_count: given.deliveryCount,
      key: { type: "BINARY", data: base64Of(given.key ?? null) },
      value: { type: "BINARY", data: base64Of(value, form) },
      headers: encodedHeaders(given.headers).concat(needsTextHeader(value, form) ? TEXT_HEADER : []),
    };
    return new TopicRecord(given.topic ?? "test", fields, form);
  }

  /** Returns a subscription's event, to test a function with. The offset of a plain value is its index. */
  static event(...values: unknown[]): {
    eventSource: string;
    bootstrapServers: string;
    records: Record<string, object[]>;
  } {
    const records: Record<string, object[]> = {};
    values.forEach((given, place) => {
      const record = given instanceof TopicRecord ? given : TopicRecord.of(given, { offset: place });
      const { topic, partition, offset, deliveryCount } = record;
      const fields = {
        topic,
        partition,
        offset,
        timestamp: record.time.getTime(),
        timestampType: "CREATE_TIME",
        deliveryCount,
        key: base64Of(record.keyBytes),
        value: base64Of(record.bytes),
        headers: record.headers
          .concat(record.isText ? [[TEXT_HEADER.name, null]] : [])
          .map(([name, data]) => ({ [name]: [...Int8Array.from(data ?? [])] })),
      };
      const present = Object.entries(fields).filter(([, part]) => part !== null && part !== undefined);
      (records[`${topic}-${partition}`] ??= []).push(Object.fromEntries(present));
    });
    return { eventSource: "SelfManagedKafka", bootstrapServers: "local", records };
  }

  /** The stored value as text. Throws if it is not UTF-8. */
  get text(): string | null {
    const stored = storedOf(this.#fields.value);
    const text = stored && textOrBytes(stored);
    if (typeof text !== "string" && text !== null) {
      throw this.#isNot("text");
    }
    return text;
  }

  /** The stored value. */
  get bytes(): Uint8Array | null {
    return bytesOf(storedOf(this.#fields.value));
  }

  /** The stored key. */
  get keyBytes(): Uint8Array | null {
    return bytesOf(storedOf(this.#fields.key));
  }

  /** The timestamp. */
  get time(): Date {
    return new Date(Number(this.#fields.timestamp));
  }

  /** The headers in their order. A name can repeat. */
  get headers(): [string, Uint8Array | null][] {
    return (this.#headers ??= this.#fields.headers
      .filter(({ name }) => name !== TEXT_HEADER.name)
      .map(({ name, value }) => [name, value === null ? null : fromBase64(value)]));
  }

  /** The fields that the read requested with `fields`, except missing ones. The fields of a log line are strings. */
  get fields(): Record<string, unknown> {
    const found = this.#fields.fields;
    if (found === undefined) {
      throw new TidemarkError(
        `${this.place} was read without fields. Request them with the option fields of the read.` +
          " A record also has no fields if they would make it too large for a response.",
      );
    }
    // Python's NaN is no JSON, and stays a string.
    return Object.fromEntries(
      Object.entries(found ?? {}).map(([name, json]) => [name, isJson(json) ? fromJson(json) : json]),
    );
  }

  /** The marker of the replay that delivered the record, if any. A later replay has a higher marker. */
  get replay(): number | undefined {
    const mark = new TextDecoder().decode(new Map(this.headers).get("tidemark-replay") ?? undefined);
    return /^\d{1,15}$/.test(mark) ? Number(mark) : undefined;
  }

  /** A string with which `read` or `follow` resumes after this record. */
  get cursor(): string {
    if (!this.#cursors) {
      throw new TidemarkError(NO_CURSOR);
    }
    return textOf(this.#cursors.after(this.#count));
  }

  /**
   * Lets `JSON.stringify` serialize the whole record. Headers are pairs of strings. Bytes that are not text become a
   * string such as "base64:/w==", and a bigint keeps its digits.
   */
  toJSON(): {
    topic: string;
    partition: number;
    offset: number;
    time: string;
    key: unknown;
    value: unknown;
    headers: [string, string | null][];
    deliveryCount: number | undefined;
  } {
    const { topic, partition, offset, deliveryCount } = this;
    return {
      topic,
      partition,
      offset,
      time: this.time.toJSON(),
      key: forJson(this.key),
      value: forJson(this.value),
      headers: this.headers.map(([name, data]) => [name, forJson(data && textOrBytes(data)) as string | null]),
      deliveryCount,
    };
  }

  /** @internal */
  get place(): string {
    return `${this.topic}-${this.partition} at offset ${this.offset}`;
  }

  /** @internal */
  get isChanged(): boolean {
    // A value that lacks the topic's form is a getter, which throws.
    const { value } = Object.getOwnPropertyDescriptor(this, "value") as { value?: unknown };
    const isDecoded = this.#original !== undefined && this.#form !== "bytes" && this.#form !== "text";
    return (
      value !== undefined &&
      fingerprint(value) !== (isDecoded ? this.#original : fingerprint(this.#valueIn(this.#form)))
    );
  }

  /** @internal */
  get isText(): boolean {
    return this.#fields.headers.some(({ name }) => name === TEXT_HEADER.name);
  }

  /** @internal */
  get hasNewKey(): boolean {
    return this.key !== this.#key;
  }

  /** @internal */
  get valueWithDigits(): unknown {
    const original =
      this.#original === undefined ? this.#valueIn(this.#form === "json" && this.isText ? "json" : "auto") : undefined;
    const hasParts = Array.isArray(original) || kindOf(original) === "Object";
    return hasParts ? withDigits(this.value, parseExactly(this.text ?? "")) : this.value;
  }

  #valueIn(form: Form): unknown {
    if (form === "bytes" || form === "text") {
      return this[form];
    }
    if (this.#fields.decoded_value?.data !== undefined) {
      return this.#fields.decoded_value.data;
    }
    const stored = storedOf(this.#fields.value);
    const plain = stored && textOrBytes(stored);
    if (typeof plain === "string" && !(form === "auto" && this.isText) && MAY_BE_JSON.test(plain)) {
      try {
        return fromJson(plain);
      } catch {
        // It only begins like JSON.
      }
    }
    if (form === "json" && plain !== null) {
      throw this.#isNot("JSON");
    }
    return plain;
  }

  #isNot(what: string): TidemarkError {
    return new TidemarkError(`The value of ${this.place} is not ${what}. The property bytes has the stored value.`);
  }
}
