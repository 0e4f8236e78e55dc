// @ts-check

/** Writes the labels of a chart's axes. */

import { month, year } from "./format.js";

const MINUTE = 60_000;
const DAY = 86_400_000;
const DATE = new Intl.DateTimeFormat(undefined, { day: "numeric", month: "short" });

/**
 * Returns labels with enough digits to tell the ticks apart. They are compact, as in 1.5K, unless they need many digits.
 *
 * @type {(ticks: number[], step: number) => string[]}
 */
export function valueLabels(ticks, step) {
  const largest = Math.max(step, ...ticks.map(Math.abs));
  const digits = Math.floor(Math.log10(largest)) - Math.floor(Math.log10(step)) + 2;
  const { format } = new Intl.NumberFormat(undefined, {
    notation: largest >= 10_000 && digits <= 4 ? "compact" : "standard",
    maximumSignificantDigits: Math.min(digits, 21),
    signDisplay: "negative",
  });
  return ticks.map((tick) => format(tick));
}

/**
 * Returns labels in the unit of the step. A second line has the next larger unit wherever that changes.
 *
 * @type {(ticks: number[], step: number) => string[]}
 */
export function timeLabels(ticks, step) {
  if (step >= 28 * DAY) {
    return ticks.map(step >= 365 * DAY ? year : month);
  }
  const clock = new Intl.DateTimeFormat(undefined, { timeStyle: step < MINUTE ? "medium" : "short", hourCycle: "h23" });
  const [fine, coarse] = step >= DAY ? [DATE.format, year] : [clock.format, DATE.format];
  return ticks.map((tick, i) =>
    i > 0 && coarse(tick) === coarse(ticks[i - 1]) ? fine(tick) : `${fine(tick)}\n${coarse(tick)}`,
  );
}
