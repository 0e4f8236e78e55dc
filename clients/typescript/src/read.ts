/** Reads time ranges page by page, and follows a topic. */

import { fromBase64, fromJson, textOrBytes, toBase64, toJson } from "./encoding.js";
import { messageOf, RecordsLost, TidemarkError, warn } from "./errors.js";
import { type Http, isOutage, lacksField, OUTAGE_PAUSE_MS, sleep } from "./http.js";
import { type Fields, type Form, FORMATS, TopicRecord } from "./records.js";

const PAUSE_MS = 1000;

type Query = Record<string, unknown>;
/** The last offset that was returned from each partition. A page that is fetched again has these records too. */
type Seen = Record<number, number>;

export interface Start {
  query: Query;
  token: string | undefined;
  seen: Seen;
}

interface Page {
  kind: string;
  data: Fields[];
  next_page_token?: string;
  caught_up?: boolean;
  retry_after_ms?: number;
  lost?: { partition_id: number; from_offset: number; to_offset: number }[];
}

export interface ReaderOptions {
  /** Gets the offsets that retention has deleted before the read reached them. Without it, they end the read. */
  onLost?: (lost: RecordsLost) => unknown;
  /** Ends the read, which then throws the signal's reason. */
  signal?: AbortSignal;
}

/** The records of `follow`. */
export interface Follower<V = unknown> extends AsyncGenerator<TopicRecord<V>, void> {
  /** Resolves when the start "latest" is fixed. Each record that is written after that comes. */
  readonly ready: Promise<void>;
}

type Settings = ReaderOptions & { maxWaitMs?: number; keepTrying?: boolean };

export class Reader<V> {
  readonly #http: Http;
  readonly #path: string;
  readonly #topic: string;
  readonly #form: Form;
  readonly #options: Settings;
  #maxWaitMs: number | undefined;

  constructor(http: Http, path: string, topic: string, form: Form, options: Settings) {
    this.#http = http;
    this.#path = `${path}/records:read`;
    this.#topic = topic;
    this.#form = form;
    this.#options = options;
    this.#maxWaitMs = options.maxWaitMs || undefined;
  }

  async *read(query: Query, limit: number | undefined): AsyncGenerator<TopicRecord<V>, void> {
    let token: string | undefined;
    while (limit === undefined || limit > 0) {
      const page = await this.#page({ ...query, page_token: token, limit });
      for (const record of this.#records(page, {})) {
        yield record;
      }
      token = page.next_page_token;
      limit &&= limit - page.data.length;
      if (!token) {
        return;
      }
    }
  }

  follow(start: Start): Follower<V> {
    // The end must be the one at the call, and a generator begins later. The page at the end is always empty.
    const fixed =
      start.token === "latest"
        ? this.#nextPage(start.query, start.token).then((page) => ({ ...start, token: page.next_page_token }))
        : Promise.resolve(start);
    const ready = fixed.then(() => undefined);
    // A program that does not await it gets the error from the loop.
    ready.catch(() => undefined);
    return Object.assign(this.#follow(fixed), { ready });
  }

  async *#follow(start: Promise<Start>): AsyncGenerator<TopicRecord<V>, void> {
    const { query } = await start;
    let { token, seen } = await start;
    for (;;) {
      const page = await this.#nextPage(query, token);
      const cursors = new Cursors(this.#topic, { query, token, seen }, page);
      for (const record of this.#records(page, seen, cursors)) {
        yield record;
      }
      seen = cursors.seenUpTo(page.data.length - 1);
      token = page.next_page_token;
      if (page.caught_up) {
        await sleep(page.retry_after_ms ?? PAUSE_MS, this.#options.signal);
      }
    }
  }

  async #nextPage(query: Query, token: string | undefined): Promise<Page> {
    for (;;) {
      // Only a token names a page for good. The first page has none, so it gets no more than its last record.
      const size = !token || token === "latest" ? { limit: 1 } : { max_wait_ms: this.#maxWaitMs };
      try {
        return await this.#page({ ...query, follow: true, page_token: token, ...size });
      } catch (error) {
        if (this.#maxWaitMs && lacksField(error, "max_wait_ms")) {
          this.#maxWaitMs = undefined;
        } else if (this.#options.keepTrying && isOutage(error)) {
          warn(`The follower goes on after this error: ${messageOf(error)}`);
          await sleep(OUTAGE_PAUSE_MS, this.#options.signal);
        } else {
          throw error;
        }
      }
    }
  }

  async #page(query: Query): Promise<Page> {
    const settings = { signal: this.#options.signal, deadline: this.#http.deadline(Number(query.max_wait_ms ?? 0)) };
    const page = await this.#http.json<Page | undefined>("POST", this.#path, { ...FORMATS, ...query }, settings);
    if (page?.kind !== "KafkaRecordPage") {
      throw this.#http.strangeAnswer();
    }
    return page;
  }

  *#records(page: Page, seen: Seen, cursors?: Cursors): Generator<TopicRecord<V>> {
    for (const { partition_id: partition, from_offset: from, to_offset: to } of page.lost ?? []) {
      this.#lose(
        partition,
        Math.max(from, (seen[partition] ?? -1) + 1),
        to,
        "were deleted before the read reached them",
      );
    }
    for (const [index, fields] of page.data.entries()) {
      const { partition_id: partition, offset } = fields;
      this.#options.signal?.throwIfAborted();
      if (offset <= (seen[partition] ?? -1)) {
        continue;
      }
      if (fields.too_large) {
        this.#lose(partition, offset, offset + 1, "are too large for HTTP, and only a Kafka client can read them");
      } else {
        yield new TopicRecord<V>(this.#topic, fields, this.#form, cursors?.after.bind(cursors, index));
      }
    }
  }

  #lose(partition: number, from: number, to: number, reason: string): void {
    if (from < to) {
      const lost = new RecordsLost(this.#topic, partition, from, to, reason);
      if (!this.#options.onLost) {
        throw lost;
      }
      this.#options.onLost(lost);
    }
  }
}

/** Makes the cursors of one page when they are asked for. It keeps no content, because each record refers to it. */
class Cursors {
  readonly #topic: string;
  readonly #start: Start;
  readonly #nextToken: string | undefined;
  readonly #places: [number, number][];
  /** The last result. In the order of the page, each cursor takes one step from there. */
  #last: [number, Seen];

  constructor(topic: string, start: Start, page: Page) {
    this.#topic = topic;
    this.#start = start;
    this.#nextToken = page.next_page_token;
    this.#places = page.data.map((fields) => [fields.partition_id, fields.offset]);
    this.#last = [-1, start.seen];
  }

  seenUpTo(index: number): Seen {
    const [done, known] = this.#last[0] <= index ? this.#last : [-1, this.#start.seen];
    const seen = { ...known };
    for (const [partition, offset] of this.#places.slice(done + 1, index + 1)) {
      seen[partition] = Math.max(offset, seen[partition] ?? -1);
    }
    this.#last = [index, seen];
    return seen;
  }

  after(index: number): string {
    const token = index === this.#places.length - 1 ? this.#nextToken : this.#start.token;
    const cursor = { topic: this.#topic, query: this.#start.query, token, seen: this.seenUpTo(index) };
    return toBase64(toJson(cursor)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  }
}

export function parseCursor(topic: string, cursor: string): Start {
  let saved: Partial<Start & { topic: string }> | null = null;
  try {
    const json = textOrBytes(fromBase64(cursor.trim().replaceAll("-", "+").replaceAll("_", "/")));
    saved = fromJson(json as string) as Start;
  } catch {
    // The check below gives the message.
  }
  if (!saved?.query || !saved.token || !saved.seen) {
    throw new TidemarkError("The cursor is damaged. Pass it exactly as a record gave it.");
  }
  if (saved.topic !== topic) {
    throw new TidemarkError(`The cursor is for the topic ${saved.topic}, not for ${topic}.`);
  }
  return { query: saved.query, token: saved.token, seen: saved.seen };
}
