/** Times and durations as people write them. Inside the client, both are milliseconds. */

import { kindOf } from "./encoding.ts";

/**
 * A Date, a Temporal.Instant or ZonedDateTime, milliseconds since 1970, or a string such as "-1h", "now", "2026-05" or
 * "2026-05-20" (both in UTC), or "2026-05-20 16:00+02:00".
 */
export type Time = Date | { readonly epochMilliseconds: number } | number | string;

/** The API takes a smaller number for seconds, and refuses it. */
const FIRST_CLEAR_MS = 100_000_000_000;

const UNITS: [RegExp, number][] = [
  [/^(ms|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
  [/^(y|years?)$/, 365 * 86_400_000],
];
/** Some tools mean months by a capital M. Only after hours, as in 1H30M, it is clearly minutes. */
const MONTHS_OR_MINUTES = /(?:^|[^\d hH]) *\d+ *M(?![a-zA-Z])/;
const CALENDAR = /^(\d{4}-\d\d-\d\d)(?:(?:[t ](\d\d:\d\d)(:\d\d)?(\.\d+)? ?| )(?:z|utc|([+-]\d\d)(?::?(\d\d))?))?$/;
/** Other numbers of four digits are more likely an offset. */
const YEAR_OR_MONTH = /^(19[7-9]\d|20\d\d|\d{4}-\d\d)(?= |$)/;
const AGO = /^(?:now|-(.+)|(.+)ago)$/i;
const CALENDAR_AMOUNT = /(\d{1,11}) *(y|years?|months?)(?![a-z]) */gi;

/** Reads a text such as 1h30m. Returns NaN for any other. */
function durationMs(typed: string): number {
  const text = typed.toLowerCase();
  let total = /^(\d{1,11} *[a-z]+ *)+$/.test(text) && !MONTHS_OR_MINUTES.test(typed) ? 0 : NaN;
  for (const [, count, name = ""] of text.matchAll(/(\d+) *([a-z]+)/g)) {
    total += Number(count) * (UNITS.find(([names]) => names.test(name))?.[1] ?? NaN);
  }
  return total;
}

/** Returns the milliseconds since 1970, and refuses what could mean several times. */
export function timeMs(time: Time): number {
  const ms = msOf(time);
  if (!Number.isSafeInteger(ms) || ms < 0) {
    throw new RangeError(
      `${typeof time === "string" ? JSON.stringify(time) : String(time)} is not an unambiguous time since 1970.` +
        " Pass a Date, a Temporal.Instant or ZonedDateTime, milliseconds, or a string such as" +
        ' "-1h", "now", "2026-05-20" (in UTC) or "2026-05-20 16:00+02:00".',
    );
  }
  return ms;
}

function msOf(time: Time): number {
  if (typeof time === "string") {
    return fromText(time.trim());
  }
  if (typeof time === "number" || typeof time === "bigint") {
    return time < FIRST_CLEAR_MS ? NaN : Number(time);
  }
  if (kindOf(time) === "Date") {
    return Number(time);
  }
  // This also fits a polyfill of Temporal. The types of Temporal without a time zone lack the property.
  return (time as { epochMilliseconds?: number } | null)?.epochMilliseconds ?? NaN;
}

/** Returns whether a time counts from now, as "-1h" does. */
export const moves = (time: Time | null | undefined): boolean => typeof time === "string" && AGO.test(time.trim());

/** Returns the text of a date or a time that names no time zone. */
export const localText = (time: Time | null | undefined): string | undefined =>
  typeof time === "string" ? /^\d{4}-\d\d-\d\d([Tt ][\d:.]+)?$/.exec(withDay(time.trim()))?.[0] : undefined;

/** Replaces a year or a month by its first day. */
const withDay = (text: string): string => text.replace(YEAR_OR_MONTH, (start) => `${start}-01-01`.slice(0, 10));

function fromText(text: string): number {
  const ago = AGO.exec(text);
  if (ago) {
    return beforeNow(ago[1] ?? ago[2] ?? "0s");
  }
  if (/^\d{13}$/.test(text)) {
    return Number(text);
  }
  const calendar = CALENDAR.exec(withDay(text).toLowerCase());
  if (!calendar) {
    return NaN;
  }
  const [, day = "", minute = "00:00", second = ":00", fraction = ".", zoneHour = "+00", zoneMinute = "00"] = calendar;
  // Date takes 30 February for a day in March, and 24:00 for the next day.
  const exists = new Date(day).getUTCDate() === Number(day.slice(-2)) && minute < "24";
  const millis = fraction.padEnd(4, "0").slice(0, 4);
  return exists ? Date.parse(`${day}T${minute}${second}${millis}${zoneHour}:${zoneMinute}`) : NaN;
}

/** Months and years follow the calendar, as in the CLI. */
function beforeNow(words: string): number {
  const amounts = words.replace(/\b(an?|one) /gi, "1 ").replace(/,|\band /gi, " ");
  let months = 0;
  for (const [, count, unit = ""] of amounts.matchAll(CALENDAR_AMOUNT)) {
    months += Number(count) * (/^m/i.test(unit) ? 1 : 12);
  }
  const start = new Date(Date.now());
  const day = start.getUTCDate();
  start.setUTCMonth(start.getUTCMonth() - Math.min(months, 12_000));
  if (start.getUTCDate() !== day) {
    // The month is too short for that day, so its last day counts.
    start.setUTCDate(0);
  }
  return Math.max(0, start.getTime() - durationMs(amounts.replace(CALENDAR_AMOUNT, "0s")));
}

/** Reads a duration or "forever". Returns NaN for any other text. */
export const retentionMs = (text: string): number => (text.toLowerCase() === "forever" ? -1 : durationMs(text));

export function forApi(time: Time | null | undefined): number | string | undefined {
  const ms = time === undefined || time === null ? undefined : timeMs(time);
  // Some numbers of the year 1976 look like the digits of a date, which the API refuses too.
  return ms === undefined || ms >= 3 * FIRST_CLEAR_MS ? ms : new Date(ms).toISOString();
}
