/** Reads the pages of a stats query, and turns their rows into groups. */

import type * as Api from "./api-types.ts";
import type { Query } from "./cursor.ts";
import { divide } from "./decimal.ts";
import { fromJson, isJson, toJson } from "./encoding.ts";
import { RecordsLost, warn } from "./errors.ts";
import { type Cells, type Kind, type MergedGroup, percentilesOf, RowMerge } from "./merge.ts";
import { heldBackOf, type Page, type Pages, type PageSettings } from "./pages.ts";
import type { ReaderOptions } from "./read.ts";
import { planTokens } from "./splits.ts";

/** Fields are named as in conditions. */
export interface AggregationOptions {
  /** A unit, or a duration below a day, such as "10s", "5m" or "1h30m". */
  by?: "minute" | "hour" | "day" | "week" | "month" | "year" | `${number}${string}`;
  /** The time zone for `by`, and for a `start` or `end` without one, such as "Europe/Oslo". The default is UTC. */
  zone?: string;
  groupBy?: string | readonly string[];
  /** The fields to aggregate. */
  numbers?: string | readonly string[];
  /** The fields to take from the record with the greatest timestamp in each group. */
  last?: string | readonly string[];
  /** The percents for each field, such as `{ ms: [50, 99.9] }`. */
  percentiles?: Readonly<Record<string, number | readonly number[]>>;
  /** Rounds the percentiles to this many significant digits, which needs less memory. */
  digits?: number;
  /** The fields whose distinct values are counted. */
  distinct?: string | readonly string[];
  /** More groups are an error, and so are ten times as many values for `percentiles` and `distinct`. The default is 100,000. */
  maxGroups?: number;
  /** Limits the number of parallel requests to fewer than the API allows. */
  maxParallel?: number;
}

/** The numbers in one field. Each is rounded once, at the end. */
export interface Numbers {
  count: number;
  sum: number;
  min: number;
  max: number;
  average: number;
  /** The same numbers without rounding, as strings. */
  exact: { sum: string; min: string; max: string };
}

/** The records with the same time bucket and group key. Each object has the fields that the call requested. */
export interface Group {
  /** The start of the time bucket. */
  time: Date | null;
  names: Record<string, string | null>;
  count: number;
  numbers: Record<string, Numbers | null>;
  last: Record<string, unknown>;
  /** By field, and then by percent. */
  percentiles: Record<string, Record<number, number> | null>;
  /** The same percentiles as strings, which keep all digits. */
  exactPercentiles: Record<string, Record<number, string> | null>;
  distinct: Record<string, number>;
}

/** The groups, sorted by time and group key. Without `by` and `groupBy`, there is always exactly one group. */
export interface Stats extends Array<Group> {
  /** How many records have a value that could not be aggregated or compared. */
  readonly uncompared: number;
  /** For each partition, how many offsets are left out because a transaction is open. */
  readonly heldBack: ReadonlyMap<number, number>;
  /** The significant digits to which the percentiles are rounded. It is null if they are exact. */
  readonly digits: number | null;
}

type StatsPage = Page & Required<Pick<Api.RecordPage, "rows">>;

/** For each option that names fields, the results that the API must give. */
const KINDS = {
  numbers: ["numbers", "sum", "min", "max"],
  last: ["last"],
  percentiles: ["tally"],
  distinct: ["distinct"],
} as const;
const OPTIONS = Object.keys(KINDS) as (keyof typeof KINDS)[];

const LOSSES = [
  ["lost", "were deleted before the read reached them"],
  ["too_large", "are too large, cannot be decoded, or have a group key that is too long"],
] as const;

/** Is used once. It merges pages in any order. */
export class StatsRead {
  readonly #pages: (settings: PageSettings) => Pages;
  readonly #topic: string;
  readonly #query: Query;
  readonly #options: AggregationOptions & ReaderOptions;
  readonly #fields: Record<"names" | keyof typeof KINDS, string[]>;
  readonly #percents: Map<string, number[]>;
  /** The kind and the field of each cell in a row. */
  readonly #results: (readonly [Kind, string])[];
  readonly #merge: RowMerge;
  #uncompared = 0;
  #example: { field: string; value: string; expected: string } | undefined;

  constructor(
    pages: (settings: PageSettings) => Pages,
    topic: string,
    query: Query,
    options: AggregationOptions & ReaderOptions,
  ) {
    const { by, zone, digits, maxGroups = 100_000 } = options;
    this.#pages = pages;
    this.#topic = topic;
    this.#options = options;
    this.#percents = percentsOf(options.percentiles ?? {});
    this.#fields = {
      names: fieldsOf(options.groupBy),
      numbers: fieldsOf(options.numbers),
      last: fieldsOf(options.last),
      percentiles: [...this.#percents.keys()],
      distinct: fieldsOf(options.distinct),
    };
    this.#results = OPTIONS.flatMap((option) =>
      this.#fields[option].flatMap((field) => KINDS[option].map((kind) => [kind, field] as const)),
    );
    const results = this.#results.map(([kind, field]) => ({ [kind]: field }));
    this.#query = { ...query, stats: { by, zone, group_by: this.#fields.names, results, digits } };
    this.#merge = new RowMerge(
      Boolean(by),
      this.#fields.names.length,
      this.#results.map(([kind]) => kind),
      maxGroups,
    );
  }

  async read(): Promise<Stats> {
    const pages = this.#pages(this.#options);
    const first = this.#add(await pages.fetch(this.#query, false));
    const width = Math.min(first.max_parallel ?? 1, this.#options.maxParallel ?? Infinity);
    await (width > 1
      ? this.#readSplits(await planTokens(pages, { ...this.#query, page_token: first.next_page_token }), width)
      : this.#readChain(pages, first.next_page_token));
    if (this.#example?.expected === "fields") {
      warn(
        `In ${this.#topic}, ${this.#uncompared} of the records have a value that could not be parsed or compared.` +
          " At least one is text that might count, but that matches none of the formats in parse," +
          ` such as ${toJson(this.#example.value)}.`,
      );
    } else if (this.#example?.expected === "time") {
      warn(
        `In ${this.#topic}, ${this.#uncompared} of the records have a value that could not be compared, such as` +
          ` ${toJson(this.#example.value)} in ${this.#example.field}.`,
      );
    } else if (this.#example) {
      warn(
        `In ${this.#topic}, ${this.#uncompared} of the records have a value that could not be aggregated or` +
          " compared, such as" +
          ` ${toJson(this.#example.value)} in ${this.#example.field}. A sum takes only numbers, and a record counts only if it` +
          " meets the conditions. To see such values, group by that field, or ask for its last value.",
      );
    }
    const groups = this.#merge.sortedGroups().map((merged) => this.#group(merged));
    for (const field of this.#emptyFields(groups.filter((group) => group.count))) {
      warn(`In ${this.#topic}, no group has a value for the field ${field}.`);
    }
    const digits = this.#options.digits ?? null;
    return Object.assign(groups, { uncompared: this.#uncompared, heldBack: heldBackOf(first), digits });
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

  #add(response: Page): Page {
    const page = response as StatsPage;
    this.#uncompared += page.uncompared?.count ?? 0;
    if (!this.#example || page.uncompared?.example.expected === "fields") this.#example = page.uncompared?.example;
    for (const [name, reason] of LOSSES) {
      for (const each of page[name] ?? []) {
        const lost = new RecordsLost(this.#topic, each.partition_id, each.from_offset, each.to_offset, reason);
        if (!this.#options.onLost) throw lost;
        this.#options.onLost(lost);
      }
    }
    this.#merge.add(page.rows);
    return page;
  }

  /** Returns the fields for which none of the groups has a value. */
  #emptyFields(groups: Group[]): Set<string> {
    const empty = (["names", ...OPTIONS] as const).flatMap((part) =>
      this.#fields[part].filter((field) =>
        groups.every((group) => group[part][field] === (part === "distinct" ? 0 : null)),
      ),
    );
    return new Set(groups.length ? empty : []);
  }

  #cell<K extends Kind>({ cells }: MergedGroup, kind: K, field: string): Cells[K] | undefined {
    return cells[this.#results.findIndex((result) => result[0] === kind && result[1] === field)] as
      Cells[K] | undefined;
  }

  #group(merged: MergedGroup): Group {
    const fields = this.#fields;
    const exactPercentiles = named(fields.percentiles, (field) => {
      const tally = this.#cell(merged, "tally", field);
      return tally?.size ? Object.fromEntries(percentilesOf(tally, this.#percents.get(field) ?? [])) : null;
    });
    return {
      time: merged.time === null ? null : new Date(merged.time),
      names: named(fields.names, (_, index) => merged.names[index] ?? null),
      count: merged.count,
      numbers: named(fields.numbers, (field) => this.#numbers(merged, field)),
      last: named(fields.last, (field) => {
        const json = this.#cell(merged, "last", field)?.[3] ?? "null";
        return isJson(json) ? fromJson(json) : json;
      }),
      percentiles: named(fields.percentiles, (field) => {
        const exact = exactPercentiles[field];
        return exact ? named(Object.keys(exact), (percent) => Number(exact[percent])) : null;
      }),
      exactPercentiles,
      distinct: named(fields.distinct, (field) => this.#cell(merged, "distinct", field)?.size ?? 0),
    };
  }

  #numbers(merged: MergedGroup, field: string): Numbers | null {
    const count = this.#cell(merged, "numbers", field);
    const [sum, min, max] = (["sum", "min", "max"] as const).map((kind) => this.#cell(merged, kind, field));
    if (!count || !sum || !min || !max) return null;
    const exact = { sum, min, max };
    return { count, sum: Number(sum), min: Number(min), max: Number(max), average: divide(sum, count), exact };
  }
}

function named<T>(fields: string[], value: (field: string, index: number) => T): Record<string, T> {
  return fields.length ? Object.fromEntries(fields.map((field, index) => [field, value(field, index)])) : {};
}

function fieldsOf(given: string | readonly string[] = []): string[] {
  return [...new Set([given].flat())];
}

function percentsOf(given: NonNullable<AggregationOptions["percentiles"]>): Map<string, number[]> {
  const isPercent = (percent: unknown): boolean => typeof percent === "number" && percent >= 0 && percent <= 100;
  const percents = new Map(Object.entries(given).map(([field, each]) => [field, [each].flat()]));
  if (
    Array.isArray(given) ||
    typeof given !== "object" ||
    percents.values().some((each) => !each.length || !each.every(isPercent))
  ) {
    throw new TypeError("percentiles needs numbers from 0 to 100 for each field, such as { ms: [50, 99.9] }.");
  }
  return percents;
}
