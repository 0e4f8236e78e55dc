import type * as Api from "./api-types.ts";
import { ConditionalWriter } from "./conditional-write.ts";
import { type Cursor, parseCursor } from "./cursor.ts";
import { type Encoding, recordOf } from "./encoder.ts";
import { toBase64 } from "./encoding.ts";
import { TidemarkError } from "./errors.ts";
import { exchangeFor } from "./exchange.ts";
import { Http, isDenied, segment } from "./http.ts";
import { checkedUrl, chooseLogin, type ConnectOptions, variable } from "./login.ts";
import { checkedOptions } from "./options.ts";
import { Pages, type PageSettings } from "./pages.ts";
import { Producer } from "./producer.ts";
import { Queue } from "./queue.ts";
import { Reader, type ReaderOptions, type Records } from "./read.ts";
import { checkedForm, type Form, type NewRecord, type Position, type TopicRecord, toStored } from "./records.ts";
import { compareSettings } from "./settings.ts";
import { findSplits, parseSplit, type Splits } from "./splits.ts";
import { type AggregationOptions, type Stats, StatsRead } from "./stats.ts";
import { forApi, localText, moves, retentionMs, type Time, timeMs } from "./times.ts";
import { type Many, Writer } from "./write.ts";

export interface TopicOptions {
  /** Sets the type of all values that are written and read. */
  form?: Form;
  /** The server encodes each value with the latest schema of this subject. */
  subject?: string;
  keySubject?: string;
}

export interface CreateOptions {
  partitions?: number;
  /** A duration such as "30d", or "forever". */
  retention?: string;
  configs?: Record<string, string>;
}

export interface WriteOptions {
  /**
   * With your own key, repeating the call within 24 hours stores nothing, even from another process. False sends no
   * key, which is cheaper, but leaves the outcome unknown if a response is lost.
   */
  idempotencyKey?: string | boolean;
  /**
   * A read of this topic, or the last offset that you have seen. The write then throws a `Conflict` if there is a later
   * record with its key. For a write without a key, any later record in its partition is a conflict. The write is
   * atomic, and is limited to 1,000 records.
   */
  unlessChanged?: Records<unknown> | number;
}

interface SearchOptions extends ReaderOptions {
  /** The start of the range (inclusive). With null or undefined, the range has no lower bound. */
  start?: Time | null | undefined;
  /** A string to find in the key, the value or a header. */
  search?: string;
  /** Like `search`, with a regular expression in the syntax of RE2, such as "(?i)error|fatal". */
  regex?: string;
  /** Omits the records in which `search` would find one of these strings. */
  exclude?: string | string[];
  key?: string | number | bigint | Uint8Array | object;
  /** Matches only the bytes that `write` stores for this key, while `key` also matches other encodings. */
  exactKey?: string | number | bigint | Uint8Array | object;
  /** Conditions in the syntax of the CLI, such as "city=Oslo and sum>100". */
  where?: string;
  /** Patterns as for a subscription, such as `[{ value: { city: ["Oslo"] } }]`. */
  filters?: object[];
  /** The decimal separator of numbers in strings: "point" for 1,200.5, or "comma" for 1.200,5. */
  decimalMark?: "point" | "comma";
  /** The formats of values that are not JSON, such as "json" or "<_> job <name> took <ms> ms". */
  parse?: string | string[];
  /** What each record has in its `fields`, such as `["level", "lambda.request_id"]`, or "*" for all. */
  fields?: string | string[];
  partition?: number;
  /** True by default. */
  readCommitted?: boolean;
}

export interface ReadOptions extends SearchOptions {
  /** The end of the range (exclusive). With null or undefined, the range has no upper bound. */
  end?: Time | null | undefined;
  /**
   * Resumes an earlier read: up to the current end, or backward if both reads are `newestFirst`. Pass the same
   * selection as in that read, or none.
   */
  cursor?: string | Uint8Array | undefined;
  newestFirst?: boolean;
  limit?: number;
  /** Reads one of the splits from `splits`. It can only be combined with `limit`, `onLost` and `signal`. */
  split?: string;
}

export type SplitOptions = Omit<ReadOptions, "cursor" | "limit" | "onLost" | "split">;

export type StatsOptions = Omit<ReadOptions, "cursor" | "fields" | "limit" | "newestFirst" | "split"> &
  AggregationOptions;

export interface FollowOptions extends SearchOptions {
  /** Resumes after the record with this cursor. Pass the same selection as in the first call, or none. */
  cursor?: string | Uint8Array | undefined;
  /** Enables long polling, which is free on a server, but billed on Lambda. */
  maxWaitMs?: number;
  /** If true, an outage of any length only causes warnings. */
  keepTrying?: boolean;
}

const CONNECT = ["token", "user", "password", "ca", "sign", "credentials", "timeoutMs"] as const;
const WRITE_ALL = ["idempotencyKey", "batchBytes", "unlessChanged"] as const;
const SELECTION = [
  "search",
  "regex",
  "exclude",
  "key",
  "exactKey",
  "where",
  "filters",
  "decimalMark",
  "parse",
  "partition",
  "readCommitted",
] as const;
const AGGREGATION = [
  "by",
  "zone",
  "groupBy",
  "numbers",
  "last",
  "percentiles",
  "digits",
  "distinct",
  "maxGroups",
  "maxParallel",
] as const;
const SEARCH = ["start", "cursor", ...SELECTION, "fields", "onLost", "signal"] as const;
const RANGE = ["start", "end", ...SELECTION, "fields", "newestFirst"] as const;

/** A connection to a server or an API Gateway. Create one, and reuse it. */
export class Tidemark {
  readonly #http: Http;

  /** @param url by default TIDEMARK_URL, or else the local server. Requests to an API Gateway are signed. */
  constructor(url?: string | URL, given: ConnectOptions = {}) {
    if (url && typeof url !== "string" && !(url instanceof URL)) {
      throw new TypeError("The options come after the URL, as in new Tidemark(undefined, { token }).");
    }
    const options = checkedOptions("Tidemark", given, CONNECT);
    const ca = options.ca ?? variable("TIDEMARK_CA");
    const checked = checkedUrl(url?.toString(), Boolean(ca ?? options.user ?? variable("TIDEMARK_USER")));
    this.#http = new Http(
      checked,
      chooseLogin(checked, options),
      exchangeFor(checked, ca),
      options.timeoutMs ?? 60_000,
    );
  }

  /** Returns a topic, without sending a request. `V` is the type of its values. */
  topic<V = unknown>(name: string, options: TopicOptions = {}): Topic<V> {
    const { form, subject, keySubject } = checkedOptions("topic", options, ["form", "subject", "keySubject"]);
    return new Topic(this.#http, name, { form: checkedForm(form), subject, keySubject });
  }

  /**
   * Calls any route of the HTTP API, and returns its JSON response. The path is relative to the cluster. With `root`,
   * which the schema registry needs, it is relative to the API's root.
   */
  async request<T = unknown>(
    method: string,
    path: string,
    body?: unknown,
    options: { root?: boolean } = {},
  ): Promise<T> {
    if (!path.startsWith("/")) {
      throw new RangeError("The path must begin with a slash, such as /topics.");
    }
    const name = method.toUpperCase();
    const { root } = checkedOptions("request", options, ["root"]);
    return this.#http.json<T>(name, path, body ?? undefined, { root, repeatable: name === "GET" || name === "PUT" });
  }
}

/** A topic, which need not exist yet. */
export class Topic<V = unknown> {
  readonly name: string;
  readonly #http: Http;
  readonly #path: string;
  readonly #encoding: Encoding;

  /** @internal */
  constructor(http: Http, name: string, encoding: Encoding) {
    this.name = name;
    this.#http = http;
    this.#path = `/topics/${segment(name)}`;
    this.#encoding = encoding;
  }

  /**
   * Creates the topic, unless it exists. If an existing topic retains less data than requested, this throws. Other
   * differences cause a warning.
   */
  async create(options: CreateOptions = {}): Promise<void> {
    const { partitions, retention, configs } = checkedOptions("create", options, [
      "partitions",
      "retention",
      "configs",
    ]);
    const settings = {
      ...configs,
      ...(retention === undefined ? {} : { "retention.ms": checkedRetention(retention) }),
    };
    const entries = Object.entries(settings).map(([name, value]) => ({ name, value: String(value) }));
    try {
      await this.#http.json("POST", "/topics", {
        topic_name: this.name,
        partitions_count: partitions ?? 1,
        configs: entries,
      });
    } catch (error) {
      const exists = isDenied(error)
        ? await this.#http.json("GET", this.#path).then(Boolean, () => false)
        : error instanceof TidemarkError && error.kafkaError === "TOPIC_ALREADY_EXISTS";
      if (!exists) {
        throw error;
      }
      await compareSettings(this.#http, this.name, partitions ?? -1, entries);
    }
  }

  /**
   * Stores one record, or throws a `WriteError`. Bytes and strings are stored as they are, null is a tombstone, and
   * everything else is stored as JSON. A record from a read is copied, and one from a `WriteError` is sent again.
   */
  async write(value: V | null | TopicRecord, options: Omit<NewRecord, "value"> & WriteOptions = {}): Promise<Position> {
    const { idempotencyKey, ...record } = recordOf(value, options, this.#encoding) as NewRecord & WriteOptions;
    delete record.unlessChanged;
    const [writer] = await this.#write([record], { ...this.#encoding, call: "write" }, options, idempotencyKey ?? true);
    return writer.position();
  }

  /**
   * Stores any number of records, such as `{ value, key }`, and returns their count. Stops at the first failure.
   * `batchBytes` sets the size of the requests. Set it if you use your own idempotency key and the topic's size limit
   * is below 1 MiB.
   *
   * `batchBytes` fixes the size of the requests. Give it with your own key if the topic takes less than 1 MiB.
   */
  async writeAll(
    records: Iterable<NewRecord<V> | TopicRecord> | AsyncIterable<NewRecord<V> | TopicRecord>,
    options: WriteOptions & { batchBytes?: number } = {},
  ): Promise<number> {
    const { idempotencyKey, batchBytes } = checkedOptions("writeAll", options, WRITE_ALL);
    const [, count] = await this.#write(records, this.#encoding, options, idempotencyKey, batchBytes);
    return count;
  }

  /** Returns a producer, whose records wait up to `lingerMs` for others. Close it, or declare it with `await using`. */
  producer(options: { lingerMs?: number; idempotencyKey?: boolean } = {}): Producer<V> {
    if (options && "unlessChanged" in options) {
      throw new TypeError("A producer does not accept a condition. Call write or writeAll.");
    }
    const { lingerMs = 20, idempotencyKey = true } = checkedOptions("producer", options, [
      "lingerMs",
      "idempotencyKey",
    ]);
    if (typeof idempotencyKey !== "boolean") {
      throw new TypeError(
        "A producer does not accept an idempotency key, because its requests differ from run to run.",
      );
    }
    return new Producer(
      new Writer(this.#http, this.#path, idempotencyKey),
      { ...this.#encoding, call: "send" },
      lingerMs,
    );
  }

  /**
   * Yields each record from `start` (inclusive) to `end` (exclusive) once, and fetches pages as needed. `newestFirst`
   * reads each partition backward in write order, and does not sort by timestamp.
   */
  read(given: ReadOptions = {}): Records<V> {
    const options = checkedOptions("read", given, [...SEARCH, "end", "newestFirst", "limit", "split"]);
    requireValues(given);
    if (!((options.limit ?? 0) >= 0)) {
      throw new RangeError("limit must be 0 or more. For all records, omit it.");
    }
    if (options.split !== undefined) {
      refuseBesideASplit(options);
      return this.#reader(parseSplit(this.name, options.split), options, false);
    }
    const query = rangeOf(options);
    if (options.cursor && query.to !== undefined && !query.order) {
      throw new RangeError(
        "A read with a cursor cannot have an end, unless it is newest first." +
          " To page through a range, read it newest first.",
      );
    }
    return this.#records(query, null, options, false);
  }

  /** Divides a read into splits. Each is a string for `read({ split })`, which any process can use. */
  async splits(given: SplitOptions = {}): Promise<Splits> {
    refuse("splits", given, ["cursor", "limit", "split"]);
    const options = checkedOptions("splits", given, [...RANGE, "signal"]);
    requireValues(given);
    return findSplits(new Pages(this.#http, this.#path, options), this.name, this.#checked(rangeOf(options)));
  }

  /**
   * Aggregates the records that `read` would return. A large range is read with as many parallel requests as the API
   * allows.
   */
  async stats(given: StatsOptions = {}): Promise<Stats> {
    const options = checkedOptions("stats", given, ["start", "end", ...SELECTION, ...AGGREGATION, "onLost", "signal"]);
    requireValues(given);
    const pages = (settings: PageSettings): Pages => new Pages(this.#http, this.#path, settings);
    // The API reads these in the time zone of the query.
    const [from, to] = options.zone ? [options.start, options.end].map(localText) : [];
    const range = rangeOf({ ...options, start: from ? undefined : options.start, end: to ? undefined : options.end });
    const query = this.#checked({ ...range, from: from ?? range.from, to: to ?? range.to });
    return new StatsRead(pages, this.name, query, options).read();
  }

  /**
   * Works like `read`, and then waits for new records. With `start: "latest"`, it yields only new records. Await the
   * result's `ready` before you write a record that it must see.
   */
  follow(given: FollowOptions = {}): Records<V> {
    refuse("follow", given, ["split"]);
    const options = checkedOptions("follow", given, [...SEARCH, "maxWaitMs", "keepTrying"]);
    requireValues(given);
    const token = options.start === "latest" ? "latest" : null;
    return this.#records(queryOf(token ? { ...options, start: undefined } : options), token, options, true);
  }

  /** Returns for each partition the first offset at or after the time, or null if it has none. */
  async offsetsAt(time: Time): Promise<Map<number, number | null>> {
    const timestamp = timeMs(time);
    const { partitions_count: length } = await this.#http.json<Api.Topic>("GET", this.#path);
    const partitions = Array.from({ length }, (_, id) => ({ partition_id: id, timestamp }));
    const { data } = await this.#http
      .json<Api.OffsetsAnswers>("POST", `${this.#path}/offsets:list`, { isolation_level: "read_committed", partitions })
      .catch((error: unknown) => {
        // A request for one partition then gives the offset, or the exact error.
        if (error instanceof TidemarkError && String(error.status).startsWith("4")) return { data: [] };
        throw error;
      });
    const query = `offset_type=timestamp&isolation_level=read_committed&timestamp=${segment(String(forApi(new Date(timestamp))))}`;
    const offsets = new Map<number, number | null>();
    for (const { partition_id: id } of partitions) {
      const { offset } =
        data.find((found) => found.partition_id === id && !found.kafka_error_code) ??
        (await this.#http.json<Api.PartitionOffset>("GET", `${this.#path}/partitions/${id}/offset?${query}`));
      offsets.set(id, offset < 0 ? null : offset);
    }
    return offsets;
  }

  /** Returns the queue of a group on this topic, without sending a request. */
  queue(group: string): Queue<V> {
    return new Queue({ http: this.#http, topic: this.name, group, form: this.#encoding.form });
  }

  async #write(
    records: Many,
    encoding: Encoding,
    options: WriteOptions | null,
    key: string | boolean | undefined,
    batchBytes?: number,
  ): Promise<[Writer, number]> {
    // Unlike with other options, null and undefined do not count as absent.
    if (options && "unlessChanged" in options) {
      const writer = new ConditionalWriter(this.#http, this.#path, key);
      return [writer, await writer.writeUnlessChanged(this.name, records, encoding, options.unlessChanged)];
    }
    const writer = new Writer(this.#http, this.#path, key, batchBytes);
    return [writer, await writer.writeAll(records, encoding)];
  }

  #records(query: Cursor["query"], token: string | null, options: FollowOptions, follows: boolean): Records<V> {
    const first = { topic: this.name, query: this.#checked(query), token, seen: {}, caught_up: true };
    const { cursor, start, end }: ReadOptions = options;
    const fixed = { ...query, from: moves(start) ? undefined : query.from, to: moves(end) ? undefined : query.to };
    return this.#reader(cursor ? parseCursor(this.name, cursor, fixed) : first, options, follows);
  }

  #reader(start: Cursor, options: FollowOptions, follows: boolean): Records<V> {
    const pages = new Pages(this.#http, this.#path, options);
    return new Reader<V>(pages, start, { ...options, form: this.#encoding.form, follows }).records();
  }

  #checked(query: Cursor["query"]): Cursor["query"] {
    if (query.exact_key !== undefined && (query.key ?? this.#encoding.keySubject) !== undefined) {
      throw new RangeError("exactKey cannot be combined with key, or used for keys that have a schema.");
    }
    return query;
  }
}

function refuse(call: string, given: object | null, names: (keyof ReadOptions)[]): void {
  const name = names.find((each) => ((given as ReadOptions | null)?.[each] ?? null) !== null);
  if (name) {
    throw new RangeError(`${call} does not accept ${name}. Only read does.`);
  }
}

function refuseBesideASplit(options: ReadOptions): void {
  if (options.cursor) {
    throw new RangeError("A split cannot be combined with a cursor. Omit one of them.");
  }
  const defaults: ReadOptions = { newestFirst: false, readCommitted: true };
  const given = RANGE.filter((name) => options[name] !== undefined && options[name] !== defaults[name]);
  if (given.length) {
    throw new RangeError(`A split already selects its records. Pass ${given.join(", ")} to splits, and not to read.`);
  }
}

const NEED_VALUES = [
  "search",
  "regex",
  "exclude",
  "key",
  "exactKey",
  "where",
  "filters",
  "partition",
  "split",
] as const;

/** An empty list is the same as none. */
function listOf(given: string | string[] | undefined): string[] | undefined {
  const all = [given ?? []].flat();
  return all.length ? all : undefined;
}

/** A variable that is missing must not select more records. */
function requireValues(given: ReadOptions | null): void {
  for (const name of NEED_VALUES) {
    if (given && name in given && (given[name] ?? null) === null) {
      throw new RangeError(`${name} is ${given[name] === null ? "null" : "undefined"}. To read without it, omit it.`);
    }
  }
  if (given?.filters !== undefined && !given.filters.length) {
    throw new RangeError("filters has no list of patterns. To read without it, omit it.");
  }
  if (given?.search === "") {
    throw new RangeError("search is empty. To read without it, omit it.");
  }
  if (given?.where?.trim() === "") {
    throw new RangeError("where has no condition. To read without it, omit it.");
  }
  requireFields(given?.filters ?? [], "filters");
}

/** JSON would drop a condition that is undefined. */
function requireFields(pattern: object, path: string): void {
  for (const [name, part] of Object.entries(pattern) as [string, unknown][]) {
    if (part === undefined) {
      throw new RangeError(`${path}.${name} is undefined. To read without it, omit it.`);
    }
    if (typeof part === "object" && part) requireFields(part, `${path}.${name}`);
  }
}

function checkedRetention(retention: string): number {
  const ms = retentionMs(String(retention));
  if (Number.isNaN(ms)) {
    throw new RangeError(
      `${JSON.stringify(retention)} is not a valid retention. Pass a duration such as "30d", or "forever".`,
    );
  }
  return ms;
}

/** Returns the text with which a read finds what `write` has stored for this key. */
function keyText(key: unknown): string {
  const stored = toStored(key);
  return typeof stored === "string" ? stored : `base64:${toBase64(stored)}`;
}

function rangeOf(options: SplitOptions): Record<string, unknown> {
  return { ...queryOf(options), to: forApi(options.end), order: options.newestFirst ? "newest" : undefined };
}

function queryOf({
  start,
  search,
  regex,
  exclude,
  key,
  exactKey,
  where,
  filters,
  decimalMark,
  parse,
  fields,
  partition,
  readCommitted = true,
}: SearchOptions): Record<string, unknown> {
  return {
    from: forApi(start),
    search,
    regex,
    exclude: listOf(exclude),
    key: key === undefined ? undefined : keyText(key),
    exact_key: exactKey === undefined ? undefined : toBase64(toStored(exactKey)),
    where,
    filters,
    decimal_mark: decimalMark,
    parse: listOf(parse),
    fields: listOf(fields),
    partition,
    isolation_level: readCommitted ? "read_committed" : "read_uncommitted",
  };
}
