/** Merges the rows of the pages of `stats`, in any order. */

import { add, compare } from "./decimal.ts";
import { TidemarkError } from "./errors.ts";

/** The timestamp, the partition, the offset, and the value as JSON. */
type Last = [number, number, number, string];

/** What a merged cell of each kind holds. */
export interface Cells {
  numbers: number;
  sum: string;
  min: string;
  max: string;
  last: Last;
  tally: Map<string, number>;
  distinct: Set<string>;
}

export type Kind = keyof Cells;

export interface MergedGroup {
  time: number | null;
  names: (string | null)[];
  count: number;
  /** One for each result. It is undefined until a page has a value for it. */
  cells: unknown[];
}

const NUMBER = /^-?\d{1,100}(\.\d{1,100})?$/;

/** The limits for each group that is allowed. */
const ENTRIES_PER_GROUP = 10;
const CHARS_PER_GROUP = 1000;

export class RowMerge {
  readonly #hasTime: boolean;
  /** The number of columns before the count: the time, if there is one, and the names. */
  readonly #keyWidth: number;
  readonly #kinds: readonly Kind[];
  readonly #maxGroups: number;
  readonly #groups = new Map<unknown, MergedGroup>();
  #entries = 0;
  #chars = 0;

  constructor(hasTime: boolean, names: number, kinds: readonly Kind[], maxGroups: number) {
    this.#hasTime = hasTime;
    this.#keyWidth = Number(hasTime) + names;
    this.#kinds = kinds;
    this.#maxGroups = maxGroups;
    if (this.#keyWidth === 0) this.#groupOf([]);
  }

  add(rows: readonly unknown[][]): void {
    for (const row of rows) {
      const group = this.#groupOf(row);
      group.count += row[this.#keyWidth] as number;
      this.#kinds.forEach((kind, index) => {
        const cell = row[this.#keyWidth + 1 + index];
        if (cell !== null) group.cells[index] = this.#merged(kind, group.cells[index], cell);
      });
    }
    this.#checkLimits();
  }

  sortedGroups(): MergedGroup[] {
    const ranked = [...this.#groups.values()].map((group) => ({ group, ranks: group.names.map(rankOf) }));
    ranked.sort((one, other) => {
      let order = Math.sign((one.group.time ?? Number.MAX_VALUE) - (other.group.time ?? Number.MAX_VALUE));
      for (let i = 0; order === 0 && i < one.ranks.length; i++) {
        order = (one.ranks[i] ?? 0) - (other.ranks[i] ?? 0);
        order ||= compareNames(one.group.names[i] ?? "", other.group.names[i] ?? "", one.ranks[i] === 0);
      }
      return order;
    });
    return ranked.map(({ group }) => group);
  }

  #groupOf(row: unknown[]): MergedGroup {
    const key = this.#keyWidth === 1 ? row[0] : JSON.stringify(row.slice(0, this.#keyWidth));
    let group = this.#groups.get(key);
    if (!group) {
      const names = row.slice(Number(this.#hasTime), this.#keyWidth) as MergedGroup["names"];
      group = { time: this.#hasTime ? (row[0] as number | null) : null, names, count: 0, cells: [] };
      this.#groups.set(key, group);
      for (const name of names) this.#chars += name?.length ?? 0;
    }
    return group;
  }

  #merged(kind: Kind, old: unknown, cell: unknown): unknown {
    switch (kind) {
      case "numbers":
        return ((old as number | undefined) ?? 0) + (cell as number);
      case "sum":
        return old === undefined ? cell : add(old as string, cell as string);
      case "min":
        return old === undefined || compare(cell as string, old as string) < 0 ? cell : old;
      case "max":
        return old === undefined || compare(cell as string, old as string) > 0 ? cell : old;
      case "last":
        return this.#later(old as Last | undefined, cell as Last);
      case "tally":
        return this.#addToTally((old ?? new Map()) as Cells["tally"], cell as (string | number)[]);
      case "distinct":
        return this.#addNames((old ?? new Set()) as Cells["distinct"], cell as string[]);
    }
  }

  #later(old: Last | undefined, cell: Last): Last {
    if (old && (old[0] - cell[0] || old[1] - cell[1] || old[2] - cell[2]) > 0) return old;
    this.#chars += cell[3].length - (old?.[3].length ?? 0);
    return cell;
  }

  #addToTally(tally: Cells["tally"], cell: (string | number)[]): Cells["tally"] {
    for (let i = 0; i < cell.length; i += 2) {
      const number = cell[i] as string;
      const before = tally.get(number) ?? 0;
      if (before === 0) this.#countEntry(number);
      tally.set(number, before + (cell[i + 1] as number));
    }
    return tally;
  }

  #addNames(names: Cells["distinct"], cell: string[]): Cells["distinct"] {
    for (const name of cell) {
      if (!names.has(name)) this.#countEntry(name);
      names.add(name);
    }
    return names;
  }

  #countEntry(value: string): void {
    this.#entries++;
    this.#chars += value.length;
  }

  #checkLimits(): void {
    const smaller = "Ask for larger time buckets, fewer fields or fewer records, or raise maxGroups.";
    const [maxEntries, maxChars] = [ENTRIES_PER_GROUP * this.#maxGroups, CHARS_PER_GROUP * this.#maxGroups];
    if (this.#groups.size > this.#maxGroups) {
      throw new TidemarkError(`There are more than ${this.#maxGroups} groups. ${smaller}`);
    }
    if (this.#entries > maxEntries) {
      const start = this.#kinds.includes("tally") ? "Round percentiles with digits: 3, ask" : "Ask";
      throw new TidemarkError(
        `There are more than ${maxEntries} different values in the percentiles and distinct counts.` +
          ` ${start} for fewer groups or fewer records, or raise maxGroups.` +
          " For many more, query the topic's Iceberg table.",
      );
    }
    if (this.#chars > maxChars) {
      throw new TidemarkError(
        `There are more than ${maxChars} characters in the names and values of the groups. ${smaller}`,
      );
    }
  }
}

/** Returns the number at each percentile of a tally that is not empty. */
export function percentilesOf(tally: Cells["tally"], percents: readonly number[]): [number, string][] {
  const ascending = Array.from(tally, ([text, count]) => ({ text, count, rough: Number(text) }));
  ascending.sort((one, other) => one.rough - other.rough || compare(one.text, other.text));
  const total = ascending.reduce((sum, { count }) => sum + count, 0);
  return percents.map((percent) => {
    let left = rankAt(percent, total);
    for (const { text, count } of ascending) {
      left -= count;
      if (left <= 0) return [percent, text];
    }
    throw new RangeError(`A tally of ${total} numbers has no percentile ${percent}.`);
  });
}

/** Computes in integers, because floats would miss p99.9 of 1,000 numbers. */
function rankAt(percent: number, total: number): number {
  const [mantissa = "", exponent] = percent.toExponential().split("e");
  const digits = mantissa.replace(".", "");
  const hundred = 10n ** BigInt(digits.length + 1 - Number(exponent));
  return Number((BigInt(digits) * BigInt(total) + hundred - 1n) / hundred);
}

/** Numbers come first, then other strings, and last the missing name. */
function rankOf(name: string | null): number {
  if (name === null) return 2;
  return NUMBER.test(name) ? 0 : 1;
}

function compareNames(one: string, other: string, areNumbers: boolean): number {
  if (one === other) return 0;
  return (areNumbers ? compare(one, other) : 0) || (one < other ? -1 : 1);
}
