/** How far a read has come. The text of a cursor is the same in the clients of all languages. */

import { fromBase64, fromJson, textOrBytes, toBase64, toJson } from "./encoding.js";
import { TidemarkError, warn } from "./errors.js";

export type Query = Record<string, unknown>;

export interface Cursor {
  topic: string;
  query: Query;
  /** Names the page to fetch; null for the first one. */
  token: string | null;
  /** The last offset that was returned from each partition. A page that is fetched again has these records too. */
  seen: Record<number, number>;
  /** Whether the page of the token begins with a look at the present end. Others go on to an end that was fixed before. */
  caught_up?: boolean;
}

export interface Progress {
  data: { partition_id: number; offset: number }[];
  page_token?: string;
  next_page_token?: string;
  caught_up?: boolean;
}

export const KEYS = ["key", "exact_key"];

export const NO_CURSOR = "Only follow has a cursor, and a read that has no end and is not newest first.";

export const textOf = (cursor: Cursor): string =>
  toBase64(toJson(cursor)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

/** @param asked the query of this call */
export function parseCursor(topic: string, given: string | Uint8Array, asked: Query): Cursor {
  let saved: Cursor | null = null;
  try {
    // Bytes come from the header of a record.
    const cursor = textOrBytes(given) as string;
    const json = textOrBytes(fromBase64(cursor.trim().replaceAll("-", "+").replaceAll("_", "/")));
    saved = fromJson(json as string) as Cursor;
  } catch {
    // The check below gives the message.
  }
  if (!saved?.query || saved.token === undefined || !saved.seen) {
    throw new TidemarkError("The cursor is damaged. Pass it exactly as a record gave it.");
  }
  if (saved.topic !== topic) {
    throw new TidemarkError(`The cursor is for the topic ${saved.topic}, not for ${topic}.`);
  }
  const { query } = saved;
  if (KEYS.some((name) => asked[name] !== undefined && asked[name] !== query[name])) {
    throw new TidemarkError("The cursor is not for this key. Give the key as the first read did, or no cursor.");
  }
  const ignored = ["filters", "partition", "search"].filter(
    (name) => asked[name] !== undefined && toJson(asked[name]) !== toJson(query[name] ?? null),
  );
  if (ignored.length) {
    warn(`A cursor keeps the selection of its first read, so this call ignores: ${ignored.join(", ")}.`);
  }
  return saved;
}

/** Makes the cursors of one page when they are asked for. It keeps no content, because each record refers to it. */
export class PageCursors {
  readonly #start: Cursor;
  readonly #end: Cursor;
  readonly #partitions: number[];
  readonly #offsets: number[];
  /** The last result. In the order of the page, each cursor takes one step from there. */
  #last: [number, Cursor["seen"]];

  constructor(start: Cursor, page: Progress) {
    // With its own token, a first page can be fetched again, and then reports what was deleted meanwhile.
    this.#start = page.page_token ? { ...start, token: page.page_token, caught_up: false } : start;
    this.#end = { ...start, token: page.next_page_token ?? null, caught_up: page.caught_up ?? false };
    this.#partitions = page.data.map((fields) => fields.partition_id);
    this.#offsets = page.data.map((fields) => fields.offset);
    this.#last = [0, start.seen];
  }

  /** Returns the cursor after so many records of the page. */
  after(count: number): Cursor {
    const [done, known] = this.#last[0] <= count ? this.#last : [0, this.#start.seen];
    const seen = { ...known };
    // Newest first, the offsets below those of this page are still to come.
    for (let i = done; i < count && !this.#start.query.order; i++) {
      const partition = this.#partitions[i] as number;
      seen[partition] = Math.max(this.#offsets[i] as number, seen[partition] ?? -1);
    }
    this.#last = [count, seen];
    return { ...(count === this.#offsets.length ? this.#end : this.#start), seen };
  }
}
