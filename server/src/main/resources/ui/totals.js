// @ts-check

/** Merges the rows that the pages of `stats` have, in any order. Sums and percentiles stay exact. */

/**
 * @typedef {'numbers' | 'sum' | 'min' | 'max' | 'last' | 'tally' | 'distinct'} Kind
 * @typedef {Partial<Record<Kind, string>>} Result one kind, with its field
 * @typedef {{by?: string, zone?: string, group_by: string[], results: Result[]}} StatsQuery
 * @typedef {[timestamp: number, partition: number, offset: number, json: string]} Last
 * @typedef {Map<string, number>} Tally
 * @typedef {{numbers?: number, sum?: string, min?: string, max?: string, last?: Last, tally?: Tally,
 *   distinct?: Set<string>}} Cells what a group has of one field
 * @typedef {{time?: number, names: Array<string | null>, count: number, fields: Map<string, Cells>}} Group
 */

/** @type {(text: string) => number} */
const scaleOf = (text) => text.split(".")[1]?.length ?? 0;

/** @type {(text: string, scale: number) => bigint} */
const scaled = (text, scale) => BigInt(text.replace(".", "") + "0".repeat(scale - scaleOf(text)));

/** @type {(one: string, other: string) => string} */
function add(one, other) {
  const scale = Math.max(scaleOf(one), scaleOf(other));
  const sum = scaled(one, scale) + scaled(other, scale);
  const digits = String(sum < 0n ? -sum : sum).padStart(scale + 1, "0");
  const point = digits.length - scale;
  return `${sum < 0n ? "-" : ""}${digits.slice(0, point)}.${digits.slice(point)}`.replace(/\.?0*$/, "");
}

/** @type {(one: string, other: string) => number} */
function compare(one, other) {
  // Rounding keeps the order, so only numbers that round to the same need all their digits.
  const rough = Number(one) - Number(other);
  if (rough) {
    return rough;
  }
  const scale = Math.max(scaleOf(one), scaleOf(other));
  return Number(scaled(one, scale) - scaled(other, scale));
}

/** @type {(one: Last, other: Last) => boolean} */
const isLater = (one, other) => (one[0] - other[0] || one[1] - other[1] || one[2] - other[2]) > 0;

/** @type {Record<Kind, (old: any, cell: any) => any>} */
const MERGES = {
  numbers: (old, cell) => (old ?? 0) + cell,
  sum: (old, cell) => (old === undefined ? cell : add(old, cell)),
  min: (old, cell) => (old === undefined || compare(cell, old) < 0 ? cell : old),
  max: (old, cell) => (old === undefined || compare(cell, old) > 0 ? cell : old),
  last: (old, cell) => (old === undefined || isLater(cell, old) ? cell : old),
  tally(old, cell) {
    const tally = old ?? new Map();
    for (let i = 0; i < cell.length; i += 2) {
      tally.set(cell[i], (tally.get(cell[i]) ?? 0) + cell[i + 1]);
    }
    return tally;
  },
  distinct(old, cell) {
    const names = old ?? new Set();
    for (const name of cell) {
      names.add(name);
    }
    return names;
  },
};

export class RowMerge {
  /** @type {Map<string, Group>} */
  groups = new Map();

  /** How many values the tallies and the distinct counts of all groups hold. */
  entries = 0;

  #query;
  #results;

  /** @param {StatsQuery} query */
  constructor(query) {
    this.#query = query;
    this.#results = /** @type {Array<[Kind, string]>} */ (query.results.flatMap(Object.entries));
  }

  /** @param {any[][]} rows those of one page */
  add(rows) {
    const keyWidth = (this.#query.by ? 1 : 0) + this.#query.group_by.length;
    for (const row of rows) {
      const group = this.#groupOf(row.slice(0, keyWidth));
      group.count += row[keyWidth];
      this.#results.forEach(([kind, field], i) => this.#addCell(group, kind, field, row[keyWidth + 1 + i]));
    }
  }

  /** @type {(key: any[]) => Group} */
  #groupOf(key) {
    const id = JSON.stringify(key);
    let group = this.groups.get(id);
    if (!group) {
      const [time, ...names] = this.#query.by ? key : [null, ...key];
      group = { time: time ?? undefined, names, count: 0, fields: new Map() };
      this.groups.set(id, group);
    }
    return group;
  }

  /** @type {(group: Group, kind: Kind, field: string, cell: unknown) => void} */
  #addCell(group, kind, field, cell) {
    if (cell === null) {
      return;
    }
    const cells = group.fields.get(field) ?? {};
    group.fields.set(field, cells);
    this.entries -= entriesIn(cells);
    cells[kind] = MERGES[kind](cells[kind], cell);
    this.entries += entriesIn(cells);
  }
}

/** @type {(cells: Cells) => number} */
const entriesIn = ({ tally, distinct }) => (tally?.size ?? 0) + (distinct?.size ?? 0);

/**
 * Returns the number at a percentile such as '99.9'. The rank is computed in integers, because floats would miss p99.9
 * of 1,000 numbers.
 *
 * @type {(tally: Tally, percent: string) => string | undefined}
 */
export function percentileOf(tally, percent) {
  const total = BigInt(tally.values().reduce((sum, count) => sum + count, 0));
  const hundred = scaled("100", scaleOf(percent));
  let left = Number((scaled(percent, scaleOf(percent)) * total + hundred - 1n) / hundred);
  for (const [number, count] of [...tally].sort(([one], [other]) => compare(one, other))) {
    left -= count;
    if (left <= 0) {
      return number;
    }
  }
  return undefined;
}

/**
 * Returns what the API must give for a result of the panel, such as 'avg' or 'p99'.
 *
 * @type {(result: string, field: string) => Result[]}
 */
export function resultsFor(result, field) {
  switch (result) {
    case "count":
      return [];
    case "avg":
      return [{ numbers: field }, { sum: field }];
    default:
      return [{ [result.startsWith("p") ? "tally" : result]: field }];
  }
}

/**
 * Returns such a result as a string, or undefined if the group has none. An average keeps six digits, and all before
 * the point.
 *
 * @type {(group: Group, result: string, field: string) => string | undefined}
 */
export function resultOf(group, result, field) {
  const cells = group.fields.get(field) ?? {};
  switch (result) {
    case "count":
      return String(group.count);
    case "sum":
    case "min":
    case "max":
      return cells[result];
    case "avg": {
      if (!cells.numbers) {
        return undefined;
      }
      const average = Number(cells.sum) / cells.numbers;
      return String(Number(Math.abs(average) < 1e4 ? average.toPrecision(6) : average.toFixed(2)));
    }
    case "last": {
      const json = cells.last?.[3] ?? "null";
      if (json === "null") {
        return undefined;
      }
      return json.startsWith('"') ? JSON.parse(json) : json;
    }
    case "distinct":
      return String(cells.distinct?.size ?? 0);
    default:
      return cells.tally && percentileOf(cells.tally, result.slice(1));
  }
}
