/** Reads the pages of a question, and merges their groups. */

import type { Query } from "./cursor.js";
import { add, compare, divide } from "./decimal.js";
import { fromJson, isJson, toJson } from "./encoding.js";
import { RecordsLost, TidemarkError, warn } from "./errors.js";
import { heldBackOf, type Page, type Pages, type PageSettings } from "./pages.js";
import type { ReaderOptions } from "./read.js";
import { planTokens } from "./splits.js";

/** Fields are named as in conditions. */
export interface Question {
  by?: "minute" | "hour" | "day" | "week" | "month" | "year";
  /** Such as "Europe/Oslo", for `by`, and for a `start` or `end` that names no zone. Without it, units and dates are in UTC. */
  zone?: string;
  groupBy?: string | readonly string[];
  /** The fields to add up. */
  numbers?: string | readonly string[];
  /** The fields to take from the record with the greatest timestamp in each group. */
  last?: string | readonly string[];
  /** More groups are an error. The default is 100,000. */
  maxGroups?: number;
  /** Sends fewer requests at once than the API allows. */
  maxParallel?: number;
}

/** The numbers in one field. Each is rounded once, at the end. */
export interface Numbers {
  count: number;
  sum: number;
  min: number;
  max: number;
  average: number;
  /** With all their digits. */
  exact: { sum: string; min: string; max: string };
}

/** The records that have one time and the same names. Each object has the fields that the call has named. */
export interface Group {
  /** The start of the unit. */
  time: Date | null;
  names: Record<string, string | null>;
  count: number;
  numbers: Record<string, Numbers | null>;
  last: Record<string, unknown>;
}

/** The groups by time, and then by their names. A call with neither has one group, also for no records. */
export interface Stats extends Array<Group> {
  /** How many records have a value that could not be added or compared. */
  readonly uncompared: number;
  /** For each partition, how many offsets are left out because a transaction is open. */
  readonly heldBack: ReadonlyMap<number, number>;
}

/** With the count 0, it has nothing else. */
type Total = { count: number } & Numbers["exact"];

/** What some pages have of a group. */
interface Part {
  time?: number;
  group: (string | null)[];
  count: number;
  numbers: Total[];
  last?: { timestamp: number; partition_id: number; offset: number; values: string[] } | undefined;
}

type StatsPage = Page & { groups: Part[]; too_large?: Page["lost"] };

const NUMBER = /^-?\d{1,100}(\.\d{1,100})?$/;
/** The names and last values may have so many characters for each group that is allowed. */
const CHARS_PER_GROUP = 1000;
const LOSSES = [
  ["lost", "were deleted before the read reached them"],
  ["too_large", "are too large, cannot be decoded, or have too long a name for a group"],
] as const;

/** Is used once. It merges pages in any order. */
export class StatsRead {
  readonly #pages: (settings: PageSettings) => Pages;
  readonly #topic: string;
  readonly #query: Query;
  readonly #options: Question & ReaderOptions;
  readonly #fields: Record<"group_by" | "numbers" | "last", string[]>;
  readonly #groups = new Map<string, Part>();
  #chars = 0;
  #uncompared = 0;
  #example: { field: string; value: string } | undefined;

  constructor(
    pages: (settings: PageSettings) => Pages,
    topic: string,
    query: Query,
    options: Question & ReaderOptions,
  ) {
    const { by, zone, groupBy = [], numbers = [], last = [] } = options;
    this.#pages = pages;
    this.#topic = topic;
    this.#options = options;
    this.#fields = { group_by: [groupBy].flat(), numbers: [numbers].flat(), last: [last].flat() };
    this.#query = { ...query, stats: { by, zone, ...this.#fields } };
  }

  async read(): Promise<Stats> {
    if (!this.#options.by && !this.#fields.group_by.length) {
      this.#merge({ group: [], count: 0, numbers: [] });
    }
    const pages = this.#pages(this.#options);
    const first = this.#add(await pages.fetch(this.#query, false));
    const width = Math.min(first.max_parallel ?? 1, this.#options.maxParallel ?? Infinity);
    await (width > 1
      ? this.#readSplits(await planTokens(pages, { ...this.#query, page_token: first.next_page_token }), width)
      : this.#readChain(pages, first.next_page_token));
    if (this.#example) {
      warn(
        `In ${this.#topic}, ${this.#uncompared} of the records have a value that could not be added or compared, such as` +
          ` ${toJson(this.#example.value)} in ${this.#example.field}. A sum takes only numbers, and a record counts only if it` +
          " meets the conditions. To see such values, group by that field, or ask for its last value.",
      );
    }
    const groups = [...this.#groups.values()].sort(inOrder).map((part) => this.#group(part));
    const counted = groups.filter((group) => group.count);
    for (const part of ["names", "numbers", "last"] as const) {
      for (const field of Object.keys(counted[0]?.[part] ?? {})) {
        if (counted.every((group) => group[part][field] === null)) {
          warn(`In ${this.#topic}, no group has a value for the field ${field}.`);
        }
      }
    }
    return Object.assign(groups, { uncompared: this.#uncompared, heldBack: heldBackOf(first) });
  }

  async #readSplits(tokens: string[], width: number): Promise<void> {
    const { signal } = this.#options;
    const readers = Array.from({ length: Math.min(width, tokens.length) }, () => new AbortController());
    const end = (): void => readers.forEach((reader) => reader.abort(signal?.reason));
    signal?.throwIfAborted();
    signal?.addEventListener("abort", end);
    try {
      await Promise.all(
        readers.map(async (reader) => {
          const pages = this.#pages({ signal: reader.signal, split: "" });
          while (tokens.length) await this.#readChain(pages, tokens.shift());
        }),
      );
    } finally {
      tokens.length = 0;
      end();
      signal?.removeEventListener("abort", end);
    }
  }

  async #readChain(pages: Pages, first: string | undefined): Promise<void> {
    for (let token = first; token;) {
      token = this.#add(await pages.fetch({ ...this.#query, page_token: token }, false)).next_page_token;
    }
  }

  #add(answer: Page): Page {
    const page = answer as StatsPage;
    this.#uncompared += page.uncompared?.count ?? 0;
    this.#example ??= page.uncompared?.example;
    for (const [name, reason] of LOSSES) {
      for (const each of page[name] ?? []) {
        const lost = new RecordsLost(this.#topic, each.partition_id, each.from_offset, each.to_offset, reason);
        if (!this.#options.onLost) throw lost;
        this.#options.onLost(lost);
      }
    }
    page.groups.forEach((part) => this.#merge(part));
    return page;
  }

  #merge(part: Part): void {
    const { maxGroups = 100_000 } = this.#options;
    const key = JSON.stringify([part.time, part.group]);
    const old = this.#groups.get(key);
    const group = old ? merged(old, part) : part;
    this.#groups.set(key, group);
    this.#chars += charsOf(group) - (old ? charsOf(old) : 0);
    if (this.#groups.size > maxGroups || this.#chars > CHARS_PER_GROUP * maxGroups) {
      const excess =
        this.#groups.size > maxGroups
          ? `${maxGroups} groups`
          : `${CHARS_PER_GROUP * maxGroups} characters in the names and last values of the groups`;
      throw new TidemarkError(
        `There are more than ${excess}. Ask for a larger unit of time, fewer fields or fewer records, or raise maxGroups.`,
      );
    }
  }

  #group({ time, group, count, numbers, last }: Part): Group {
    const named = <T>(fields: string[], value: (index: number) => T): Record<string, T> =>
      Object.fromEntries(fields.map((field, index) => [field, value(index)]));
    return {
      time: time === undefined ? null : new Date(time),
      names: named(this.#fields.group_by, (index) => group[index] ?? null),
      count,
      numbers: named(this.#fields.numbers, (index) => numbersOf(numbers[index])),
      last: named(this.#fields.last, (index) => {
        const json = last?.values[index] ?? "null";
        return isJson(json) ? fromJson(json) : json;
      }),
    };
  }
}

function charsOf({ group, last }: Part): number {
  return [...group, ...(last?.values ?? [])].reduce((chars, text) => chars + (text?.length ?? 0), 0);
}

function merged(old: Part, part: Part): Part {
  const [a, b] = [old.last, part.last];
  const isOldLater =
    a && b && (a.timestamp - b.timestamp || a.partition_id - b.partition_id || a.offset - b.offset) > 0;
  const numbers = part.numbers.map((more, index) => {
    const before = old.numbers[index];
    if (!before?.count || !more.count) return before?.count ? before : more;
    return {
      count: before.count + more.count,
      sum: add(before.sum, more.sum),
      min: compare(before.min, more.min) < 0 ? before.min : more.min,
      max: compare(before.max, more.max) > 0 ? before.max : more.max,
    };
  });
  return { ...part, count: old.count + part.count, numbers, last: isOldLater ? a : b };
}

function numbersOf(total: Total | undefined): Numbers | null {
  if (!total?.count) return null;
  const { count, sum, min, max } = total;
  const exact = { sum, min, max };
  return { count, sum: Number(sum), min: Number(min), max: Number(max), average: divide(sum, count), exact };
}

/** Numbers go by their size, then come texts, and last the missing name. */
function inOrder(one: Part, other: Part): number {
  const kindOf = (name: string | null): number => (name === null ? 2 : NUMBER.test(name) ? 0 : 1);
  const byName = (a: string | null, b: string | null): number =>
    a === b
      ? 0
      : kindOf(a) - kindOf(b) || (kindOf(a) ? 0 : compare(a ?? "", b ?? "")) || ((a ?? "") < (b ?? "") ? -1 : 1);
  const byTime = one.time === other.time ? 0 : (one.time ?? Infinity) - (other.time ?? Infinity);
  return one.group.reduce((order, name, index) => order || byName(name, other.group[index] ?? null), byTime);
}
