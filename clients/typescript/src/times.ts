/** Times and durations as people write them. Inside the client, both are milliseconds. */

import { kindOf } from "./encoding.js";

/** A date, milliseconds since 1970, or a text such as "-1h", "now", "2026-05-20" (in UTC) or "2026-05-20 16:00+02:00". */
export type Time = Date | number | string;

/** The API takes a smaller number for seconds, and refuses it. */
const FIRST_CLEAR_MS = 100_000_000_000;

const YEAR_MS = 365 * 86_400_000;
const UNITS: [RegExp, number][] = [
  [/^(ms|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
  [/^(y|years?)$/, YEAR_MS],
];
/** Some tools mean months by a capital M. Only after hours, as in 1H30M, it is clearly minutes. */
const MONTHS_OR_MINUTES = /(?:^|[^\d hH]) *\d+ *M(?![a-zA-Z])/;
const CALENDAR = /^(\d{4}-\d\d-\d\d)(?:[t ](\d\d:\d\d)(:\d\d)?(\.\d+)? ?(?:z|utc|([+-]\d\d)(?::?(\d\d))?))?$/;

/** Reads a text such as 1h30m. Returns NaN for any other. */
export function durationMs(typed: string): number {
  const text = typed.toLowerCase();
  let total = /^(\d{1,11} *[a-z]+ *)+$/.test(text) && !MONTHS_OR_MINUTES.test(typed) ? 0 : NaN;
  for (const [, count, name = ""] of text.matchAll(/(\d+) *([a-z]+)/g)) {
    total += Number(count) * (UNITS.find(([names]) => names.test(name))?.[1] ?? NaN);
  }
  return total;
}

/** Returns the milliseconds since 1970, and refuses what could mean several times. */
export function timeMs(time: Time): number {
  const isText = typeof time === "string";
  const ms = isText ? fromText(time.trim()) : Number(time);
  // Number also makes small numbers of null, true and [].
  if (!Number.isSafeInteger(ms) || ms < (isText || kindOf(time) === "Date" ? 0 : FIRST_CLEAR_MS)) {
    throw new RangeError(
      `${isText ? JSON.stringify(time) : String(time)} is not a clear time since 1970. Give a Date, milliseconds, or a text such as` +
        ' "-1h", "now", "2026-05-20" (in UTC) or "2026-05-20 16:00+02:00".',
    );
  }
  return ms;
}

/** Returns whether a time counts from now, as "-1h" does. */
export const moves = (time: Time | undefined): boolean =>
  typeof time === "string" && !CALENDAR.test(time.trim().toLowerCase());

/** Returns the text of a date or a time that names no zone. */
export const localText = (time: Time | undefined): string | undefined =>
  typeof time === "string" ? /^\d{4}-\d\d-\d\d([Tt ][\d:.]+)?$/.exec(time.trim())?.[0] : undefined;

function fromText(text: string): number {
  const calendar = CALENDAR.exec(text.toLowerCase());
  if (calendar) {
    const [, day = "", minute = "00:00", second = ":00", fraction = ".", zoneHour = "+00", zoneMinute = "00"] =
      calendar;
    // Date takes 30 February for a day in March.
    const exists = new Date(day).getUTCDate() === Number(day.slice(-2));
    const millis = fraction.padEnd(4, "0").slice(0, 4);
    return exists ? Date.parse(`${day}T${minute}${second}${millis}${zoneHour}:${zoneMinute}`) : NaN;
  }
  const [, after, before] = /^-(.+)$|^(.+)ago$/i.exec(text.toLowerCase() === "now" ? "-0s" : text) ?? [];
  // Years follow the calendar, as in the commands. 29 February becomes the 28th, and not a day in March.
  const years = [...text.matchAll(/(\d+) *y/gi)].reduce((sum, [, count]) => sum + Number(count), 0);
  const start = new Date(Date.now());
  const month = start.getUTCMonth();
  start.setUTCFullYear(Math.max(1, start.getUTCFullYear() - years));
  if (start.getUTCMonth() !== month) start.setUTCDate(0);
  return Math.max(0, start.getTime() - (durationMs(after ?? before ?? "") - years * YEAR_MS));
}

export function forApi(time: Time | null | undefined): number | string | undefined {
  const ms = time === undefined || time === null ? undefined : timeMs(time);
  // Some numbers of the year 1976 look like the digits of a date, which the API refuses too.
  return ms === undefined || ms >= 3 * FIRST_CLEAR_MS ? ms : new Date(ms).toISOString();
}
