/** How far a read has come. The text of a cursor is the same in the clients of all languages. */

import type * as Api from "./api-types.ts";
import { fromBase64, fromJson, isSame, textOrBytes, toBase64, toJson } from "./encoding.ts";
import { TidemarkError } from "./errors.ts";

export type Query = Record<string, unknown>;

export interface Cursor {
  topic: string;
  query: Query;
  /** Names the page to fetch; null for the first one. */
  token: string | null;
  /**
   * The last offset that was returned from each partition. A page that is fetched again has these records too.
   * Backwards, each partition begins at its end in the first page. A partition that is missing was added later.
   */
  seen: Record<number, number>;
  /** Whether the page of the token begins with a look at the present end. Others go on to an end that was fixed before. */
  caught_up?: boolean;
  /** Set when a read backwards knows its ends. Inside the first page, it may have no token that names the topic. */
  topic_id?: string | null;
}

export interface Progress extends Pick<
  Api.RecordPage,
  "page_token" | "next_page_token" | "caught_up" | "end_offsets" | "topic_id"
> {
  data: Pick<Api.RangeRecord, "partition_id" | "offset">[];
}

/** The token of a read backwards that has nothing left. */
export const ENDED = "ended";

export const KEYS = ["key", "exact_key"];

/** A read that resumes may change these. Without them, it keeps those of the cursor. */
const CHANGEABLE = ["parse", "fields"];
const NO_SEARCH = ["from", "to", "order", "isolation_level", ...CHANGEABLE];
const OPTIONS: Record<string, string> = {
  from: "start",
  to: "end",
  exact_key: "exactKey",
  decimal_mark: "decimalMark",
  isolation_level: "readCommitted",
};

export const NO_CURSOR =
  "This read has no cursor. Only follow, a read without an end, and a newest-first read have one." +
  " The read of a split never does.";

export const textOf = (cursor: Cursor): string => encode(cursor.query.order ? { back: cursor } : cursor);

export const encode = (fields: object): string =>
  toBase64(toJson(fields)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

/** Returns null for a damaged text. Bytes come from the header of a record. */
export function decode<T>(given: string | Uint8Array): T | null {
  try {
    const text = textOrBytes(given) as string;
    return fromJson(textOrBytes(fromBase64(text.trim().replaceAll("-", "+").replaceAll("_", "/"))) as string) as T;
  } catch {
    return null;
  }
}

/** Returns the lowest offset that may still come. */
export const unseenFrom = ({ query, seen }: Cursor, partition: number): number =>
  query.order ? 0 : (seen[partition] ?? -1) + 1;

/** Returns the offset after the highest one that may still come. */
export const unseenTo = ({ seen, topic_id }: Cursor, partition: number): number =>
  topic_id ? (seen[partition] ?? 0) : Infinity;

/** @param asked the query of this call, without the times that count from now */
export function parseCursor(topic: string, given: string | Uint8Array, asked: Query): Cursor {
  const fields = decode<Cursor & { back?: Cursor }>(given);
  const saved = fields?.back ?? fields;
  if (!saved?.query || saved.token === undefined || !saved.seen) {
    throw new TidemarkError("The cursor is not valid. Pass it exactly as it was returned.");
  }
  if (saved.topic !== topic) {
    throw new TidemarkError(`The cursor is for the topic ${saved.topic}, not for ${topic}.`);
  }
  const { query } = saved;
  if (query.order !== asked.order) {
    throw new RangeError(
      query.order
        ? "The cursor goes backward, so it requires a newest-first read."
        : "The cursor goes forward, so it cannot be used in a newest-first read.",
    );
  }
  const plain = fromJson(toJson(asked)) as Query;
  // A call may leave out each time, and the whole search.
  const search = (fields: Query): string[] => Object.keys(fields).filter((name) => !NO_SEARCH.includes(name));
  const others = [...new Set([...Object.keys(plain), ...(search(plain).length ? search(query) : [])])]
    .filter((name) => !CHANGEABLE.includes(name) && !isSame(plain[name] ?? null, query[name] ?? null))
    .map((name) => OPTIONS[name] ?? name);
  if (others.length) {
    throw new TidemarkError(
      `The cursor belongs to a read that differs in: ${others.sort().join(", ")}.` +
        " Use the same options as that read, or omit the cursor.",
    );
  }
  const changed = Object.entries(plain).filter(([name]) => CHANGEABLE.includes(name));
  return { ...saved, query: { ...query, ...Object.fromEntries(changed) } };
}

/** Keeps the ends of the first page of a read backwards. If that page is fetched again, it can have newer records. */
function withEnds(start: Cursor, { end_offsets: ends = [], topic_id }: Progress): Cursor {
  if (start.topic_id && topic_id && start.topic_id !== topic_id) {
    throw new TidemarkError("The topic was deleted and created again. Omit the cursor to start again.");
  }
  const seen = Object.fromEntries(ends.map((end) => [end.partition_id, end.offset]));
  return start.caught_up ? { ...start, seen, caught_up: false, topic_id } : start;
}

/** The server checks only the token. A cursor from inside a page is further, and would skip new records. */
function checked(start: Cursor, { end_offsets = [] }: Progress): Cursor {
  const ends = new Map(end_offsets.map((end) => [end.partition_id, end.offset]));
  for (const [partition, offset] of Object.entries(start.seen)) {
    if (ends.size && offset >= (ends.get(Number(partition)) ?? 0)) {
      throw new TidemarkError(
        `The cursor is beyond the end of partition ${partition}. The log was probably restored from a backup.` +
          " Omit the cursor, and start again at a time before the backup.",
      );
    }
  }
  return start;
}

/** Makes the cursors of one page when they are asked for. It keeps no content, because each record refers to it. */
export class PageCursors {
  readonly #start: Cursor;
  readonly #end: Cursor;
  readonly #partitions: number[];
  readonly #offsets: number[];
  /** The last result. In the order of the page, each cursor takes one step from there. */
  #last: [number, Cursor["seen"]];

  constructor(asked: Cursor, page: Progress) {
    const [start, lastToken] = asked.query.order ? [withEnds(asked, page), ENDED] : [checked(asked, page), null];
    // With its own token, a first page can be fetched again, and then reports what was deleted meanwhile.
    this.#start = page.page_token ? { ...start, token: page.page_token, caught_up: false } : start;
    this.#end = { ...start, token: page.next_page_token ?? lastToken, caught_up: page.caught_up ?? false };
    this.#partitions = page.data.map((fields) => fields.partition_id);
    this.#offsets = page.data.map((fields) => fields.offset);
    this.#last = [0, start.seen];
  }

  /** Returns the cursor after so many records of the page. */
  after(count: number): Cursor {
    const [done, known] = this.#last[0] <= count ? this.#last : [0, this.#start.seen];
    const seen = { ...known };
    const further = this.#start.query.order ? Math.min : Math.max;
    for (let i = done; i < count; i++) {
      const partition = this.#partitions[i] as number;
      seen[partition] = further(this.#offsets[i] as number, seen[partition] ?? 0);
    }
    this.#last = [count, seen];
    return { ...(count === this.#offsets.length ? this.#end : this.#start), seen };
  }
}
