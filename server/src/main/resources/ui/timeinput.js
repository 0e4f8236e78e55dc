// @ts-check

/** Reads the times that users type or paste into a field. Most forms are those of the CLI. */

import { fromInput, moment, offsetNearChange, startOf, toInput } from "./format.js";
import { milliseconds } from "./units.js";

export const TIME_EXAMPLES = "Enter a time such as 2026-05, 2026-05-20 16:00, yesterday 09:30 or -1h.";

/**
 * Returns epoch milliseconds, or undefined if the string is not a time.
 *
 * @param {string} typed
 * @param {number} [rangeStart] for the end of a range. A time without a date is on the day of the start.
 * @returns {number | undefined}
 */
export function typedTime(typed, rangeStart) {
  const text = typed.trim();
  if (!text) {
    return undefined;
  }
  const withOffset = text.replace(/ UTC$/i, "Z");
  return (
    fromInput(withOffset) ??
    timeOfDay(withOffset, rangeStart) ??
    relativeTime(text.toLowerCase()) ??
    epochTime(text) ??
    displayedTime(text)
  );
}

/** @type {(text: string, rangeStart: number | undefined) => number | undefined} */
function timeOfDay(text, rangeStart) {
  const [, dayName, clock = "00:00"] = /^(today|yesterday)(?: (.+))?$/i.exec(text) ?? [text, undefined, text];
  const daysLater = dayName?.toLowerCase() === "yesterday" ? -1 : 0;
  const day = dayName ? startOf("day", Date.now(), daysLater) : (rangeStart ?? Date.now());
  return fromInput(`${toInput(day).slice(0, 10)} ${clock}`);
}

/** @type {(text: string) => number | undefined} */
function relativeTime(text) {
  const now = Math.floor(Date.now() / 1000) * 1000;
  if (text === "now") {
    return now;
  }
  const duration = /^-(.+)$/.exec(text)?.[1] ?? /^(.+) ago$/.exec(text)?.[1];
  const ms = duration === undefined ? undefined : milliseconds(duration);
  return ms === undefined ? undefined : Math.max(0, now - Number(ms));
}

/** @type {(text: string) => number | undefined} */
function epochTime(text) {
  if (/^\d{10}$/.test(text)) {
    return Number(text) * 1000;
  }
  return /^\d{13}$/.test(text) ? Number(text) : undefined;
}

/**
 * Reads a time as the table shows it. `Date.parse` guesses, so its result counts only if it is shown as the same string.
 *
 * @type {(text: string) => number | undefined}
 */
function displayedTime(text) {
  const time = Date.parse(text);
  return !Number.isNaN(time) && moment(time) + offsetNearChange(time) === text ? time : undefined;
}
