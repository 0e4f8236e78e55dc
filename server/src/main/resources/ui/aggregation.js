// @ts-check

/** Reads the pages of one aggregation, and merges them. */

import { patiently } from "./api.js";
import { bucketsOf } from "./buckets.js";
import { nameOf, namesIn, quoted } from "./conditions.js";
import { count, number, ZONE } from "./format.js";
import { lostOffsets, readRange } from "./reader.js";
import { Remainder } from "./remainder.js";
import { addUncompared } from "./search.js";
import { resultsFor, RowMerge } from "./totals.js";

/** @import {HeldBackOffsets, Uncompared} from './api-types.ts' */

/**
 * @import {Scene} from "./scene.js"
 * @import {View} from "./view.js"
 */

const MAX_GROUPS = 100_000;
const MAX_ENTRIES = 10 * MAX_GROUPS;
const MAX_GROUP_FIELDS = 10;

/** @type {(view: View) => string[]} */
export const groupFields = (view) => namesIn(view.group_by ?? "");

/**
 * Returns the results that a view shows, such as `["avg"]` or `["p50", "p99"]`.
 *
 * @type {(view: View) => string[]}
 */
export const resultsOf = ({ stats = "count" }) => stats.split(",");

/** @type {(view: View) => boolean} */
export const hasPercentiles = (view) => resultsOf(view)[0].startsWith("p");

/**
 * Returns what the user must change before the records can be aggregated, or undefined.
 *
 * @type {(scene: Scene) => string | undefined}
 */
export function obstacleIn({ view, reading }) {
  const fields = [...groupFields(view), ...(view.stats === "count" ? [] : [view.of ?? ""])];
  if (reading.refusal) {
    return "Correct the search first.";
  }
  if (view.live || view.offset !== undefined) {
    return "To aggregate records, stop the live view or clear the offset.";
  }
  if (view.stats !== "count" && !view.of) {
    return "Choose a field.";
  }
  if (view.by && !bucketsOf(view.by)) {
    return `${quoted(view.by)} is not a valid bucket width. Enter a duration from 1s to 24h, such as 5m or 1h30m, or day, week, month or year.`;
  }
  if (groupFields(view).length > MAX_GROUP_FIELDS) {
    return `Group by at most ${MAX_GROUP_FIELDS} fields.`;
  }
  if (fields.some((name) => !name || name.length > 200 || name.split(".").length > 21)) {
    return "A field name must have 1 to 200 characters, with at most 20 dots.";
  }
  return undefined;
}

/** After an error or an abort, `readPage` continues with the same page, so each record counts once. */
export class Aggregation {
  isComplete = false;
  records = 0;

  /** The number of offsets that are in no group. */
  missing = 0;
  isHeldBack = false;
  #withoutNumber = 0;
  /** @type {Uncompared | undefined} */
  #uncompared;
  /** @type {string | undefined} */
  #token;
  #topic;
  #query;
  #merge;

  /**
   * @param {string} topic
   * @param {Scene} scene
   * @param {() => void} estimated called when `remainder` knows its size
   */
  constructor(topic, scene, estimated) {
    const { view, range, ends } = scene;
    const stats = {
      by: view.by,
      zone: view.by && ZONE,
      group_by: groupFields(view),
      results: resultsFor(resultsOf(view)[0], view.of ?? ""),
      digits: hasPercentiles(view) ? view.digits : undefined,
    };
    this.scene = scene;
    this.remainder = new Remainder(estimated);
    this.#topic = topic;
    this.#query = {
      ...range,
      end_offsets: ends.committed,
      isolation_level: "read_committed",
      decimal_mark: view.decimal_mark,
      stats,
    };
    this.#merge = new RowMerge(stats);
  }

  get groups() {
    return [...this.#merge.groups.values()];
  }

  /** @type {(signal: AbortSignal, waiting: (text: string) => void) => Promise<void>} */
  async readPage(signal, waiting) {
    const send = (/** @type {object} */ more) => readRange(this.#topic, { ...this.#query, ...more }, signal);
    const page = await patiently(() => send({ page_token: this.#token }), signal, waiting);
    signal.throwIfAborted();
    this.#merge.add(page.rows);
    this.#checkLimits();
    this.#token = page.next_page_token;
    this.isComplete = !this.#token;
    this.records = this.groups.reduce((sum, group) => sum + group.count, 0);
    this.missing += lostOffsets(page.lost) + lostOffsets(page.too_large);
    this.isHeldBack ||= Boolean(page.held_back?.some((/** @type {HeldBackOffsets} */ held) => held.may_be_in_range));
    this.#withoutNumber += Object.values(page.without_number)[0] ?? 0;
    this.#uncompared = addUncompared(this.#uncompared, page.uncompared);
    this.remainder.passed(page);
    this.remainder.estimate(page, send);
  }

  #checkLimits() {
    if (this.#merge.entries > MAX_ENTRIES) {
      const fix = hasPercentiles(this.scene.view) ? 'Set "Significant digits" to 3, or select' : "Select";
      throw new Error(`There are more than ${number(MAX_ENTRIES)} distinct values. ${fix} fewer records.`);
    }
    if (this.#merge.groups.size > MAX_GROUPS) {
      throw new Error(
        `There are more than ${number(MAX_GROUPS)} groups. Choose wider buckets, another field or fewer records.`,
      );
    }
  }

  summary() {
    return `${count(this.records, "committed record")} in ${count(this.#merge.groups.size, "group")}`;
  }

  /** Returns a sentence for each reason why the results leave something out. */
  warnings() {
    const without = this.#withoutNumber;
    return [
      this.missing > 0 &&
        `Incomplete: ${count(this.missing, "offset")} skipped, because the records were deleted, are too large or cannot be decoded.`,
      this.isHeldBack && "An open transaction holds back later records.",
      this.#uncompared && aboutUncompared(this.#uncompared, this.scene.view),
      without > 0 &&
        without < this.records &&
        `${number(without)} of ${number(this.records)} records ${without === 1 ? "has" : "have"} no number in ${this.scene.view.of}.`,
    ].filter(Boolean);
  }
}

/** @type {(uncompared: Uncompared, view: View) => string} */
function aboutUncompared({ count: records, example }, { parse }) {
  const value = quoted(example.value);
  if (example.expected === "fields") {
    const fix = parse
      ? `Exclude records such as ${value}, or add a parse pattern for them.`
      : `Enter a parse pattern that matches ${value}.`;
    return `${count(records, "record")} could not be parsed or compared. ${fix}`;
  }
  return (
    `${count(records, "record")} with a value that could not be summed or compared, such as ${value} in ` +
    `${nameOf(example.field)}. To see such values, group by that field, or choose its last value.`
  );
}
