// @ts-check

/** The time buckets of an aggregation. The widths are those that the API takes in `by`. */

import { day, moment, month, offsetNearChange, startOf, year } from "./format.js";

/**
 * @typedef {object} Buckets
 * @property {number} ms the usual width
 * @property {(start: number, count: number) => number} shift returns the start of a later or an earlier bucket
 * @property {(start: number) => string} label
 */

const SECOND = 1000;
const DAY = 86_400_000;

/** @type {Record<string, number>} */
const UNITS = { ms: 1, s: SECOND, m: 60 * SECOND, h: 3600 * SECOND, d: DAY, w: 7 * DAY };

/** @type {(unit: string, ms: number, label: Buckets["label"]) => Buckets} */
const calendarBuckets = (unit, ms, label) => ({ ms, label, shift: (start, count) => startOf(unit, start, count) });

/** @type {(ms: number) => Buckets} */
const clockBuckets = (ms) => ({
  ms,
  label: (start) => moment(start) + offsetNearChange(start),
  shift: (start, count) => start + count * ms,
});

const NAMED = new Map([
  ["minute", clockBuckets(UNITS.m)],
  ["hour", clockBuckets(UNITS.h)],
  ["day", calendarBuckets("day", DAY, day)],
  ["week", calendarBuckets("week", UNITS.w, day)],
  ["month", calendarBuckets("month", 30.44 * DAY, month)],
  ["year", calendarBuckets("year", 365.25 * DAY, year)],
]);

export const COMMON_WIDTHS = ["10s", "1m", "5m", "15m", "1h", "6h", "day", "week", "month", "year"];

/**
 * Returns the buckets for a width such as `5m` or `day`, or undefined if the API has no such width.
 *
 * @type {(width: string) => Buckets | undefined}
 */
export function bucketsOf(width) {
  if (!/^(\d{1,9}(ms|[smhdw])){1,6}$/.test(width)) {
    return NAMED.get(width.toLowerCase());
  }
  const ms = width.matchAll(/(\d+)([a-z]+)/g).reduce((sum, [, amount, unit]) => sum + Number(amount) * UNITS[unit], 0);
  if (ms === UNITS.d) {
    return NAMED.get("day");
  }
  if (ms === UNITS.w) {
    return NAMED.get("week");
  }
  return ms >= SECOND && ms < DAY ? clockBuckets(ms) : undefined;
}

/**
 * Returns these sorted starts of buckets, and the first and the last empty bucket of each gap between them. A line then
 * shows the gap, although the gap may have millions of buckets.
 *
 * @type {(starts: number[], buckets: Buckets) => number[]}
 */
export function withGaps(starts, { ms, shift }) {
  return starts.flatMap((start, i) => {
    const next = starts[i + 1] ?? start;
    const empty = Math.round((next - start) / ms) - 1;
    if (empty < 1) {
      return [start];
    }
    return empty === 1 ? [start, shift(start, 1)] : [start, shift(start, 1), shift(next, -1)];
  });
}
