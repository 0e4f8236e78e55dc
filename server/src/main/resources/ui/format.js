const NUMBER = new Intl.NumberFormat();
const DAY = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'short', year: 'numeric' });
const MOMENT = new Intl.DateTimeFormat(undefined, {
  day: 'numeric', month: 'short', year: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23',
});
const DAY_AND_MINUTE = new Intl.DateTimeFormat(undefined, {
  day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit', hourCycle: 'h23',
});
const MONTH = new Intl.DateTimeFormat(undefined, { month: 'short', year: 'numeric' });
const OFFSET = new Intl.DateTimeFormat('en', { timeZoneName: 'shortOffset' });
const UNITS = [[86_400_000, 'day'], [3_600_000, 'hour'], [60_000, 'minute'], [1_000, 'second']];

export const ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

export const number = (value) => NUMBER.format(value);
export const year = (ms) => String(new Date(ms).getFullYear());
export const month = (ms) => MONTH.format(ms);
export const day = (ms) => DAY.format(ms);
export const dayAndMinute = (ms) => DAY_AND_MINUTE.format(ms);
export const moment = (ms) => MOMENT.format(ms);
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;

/** @typedef {{from_offset: number, to_offset: number}} OffsetRange */

/**
 * Returns the ranges between two offsets that lie in no gap of a restore.
 *
 * @type {(partition: {dropped_offsets?: OffsetRange[]}, from: number, to: number) => OffsetRange[]}
 */
export function keptRanges({ dropped_offsets: gaps = [] }, from, to) {
  const starts = [from, ...gaps.map((gap) => Math.max(from, gap.to_offset))];
  const ends = [...gaps.map((gap) => Math.min(to, gap.from_offset)), to];
  return starts.map((start, i) => ({ from_offset: start, to_offset: ends[i] })).filter((range) => range.from_offset < range.to_offset);
}

/** @type {(partition: {dropped_offsets?: OffsetRange[]}, from: number, to: number) => number} */
export const offsetsBetween = (partition, from, to) =>
  keptRanges(partition, from, to).reduce((total, range) => total + range.to_offset - range.from_offset, 0);
/** Returns how many offsets a partition has, without the gaps of restores. */
export const offsetsIn = (partition) => offsetsBetween(partition, partition.log_start_offset, partition.high_watermark);
export const sum = (entries, field) => entries.reduce((total, entry) => total + entry[field], 0);

/** Returns a constant of the API in plain words, such as "preparing rebalance". */
export const words = (constant) => constant.toLowerCase().replaceAll('_', ' ');

/** The API takes no later time as text. */
export const LAST_TIME = Date.UTC(9999, 11, 31);

/** Returns a time in UTC as the API takes it; an empty text for a timestamp that is no such time. */
export const iso = (ms) => (ms >= 0 && ms <= LAST_TIME ? new Date(ms).toISOString() : '');

/** Returns a number of records that the server has counted, exactly or between two bounds. */
export const counted = ({ at_least: least, at_most: most }, noun = 'record') =>
  (least === most ? count(most, noun) : `${number(least)} to ${count(most, noun)}`);

/** Returns a length of time in the largest unit that divides it, such as "36 hours". */
export function duration(ms) {
  const [length, unit] = UNITS.find(([least]) => ms % least === 0) ?? [1, 'millisecond'];
  return count(ms / length, unit);
}

/** Says what the `lag_seconds` of a queue or a subscription means. */
export const AGE_NOTE = 'The age is based on the newest timestamp in the next batch, so individual records can be older.';

/** Returns a length of time in its largest unit, rounded down. */
export function roughDuration(ms) {
  const [length, unit] = UNITS.find(([least]) => ms >= least) ?? UNITS.at(-1);
  return count(Math.floor(ms / length), unit);
}

export function size(bytes) {
  const units = ['B', 'KB', 'MB', 'GB', 'TB'];
  let value = bytes;
  let unit = 0;
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit += 1;
  }
  return `${unit && value < 10 ? value.toFixed(1) : Math.round(value)} ${units[unit]}`;
}

/** Returns how long ago a time is, such as "3 hours ago". */
export function age(ms, now = Date.now()) {
  const passed = now - ms;
  if (Math.abs(passed) < 1_000) {
    return 'now';
  }
  const text = roughDuration(Math.abs(passed));
  return passed > 0 ? `${text} ago` : `in ${text}`;
}

/** Returns the start of the local day, week, month or year that has a time, or of one that is some units later. */
export function startOf(unit, ms, later = 0) {
  const time = new Date(ms);
  const [y, m, d] = [time.getFullYear(), time.getMonth(), time.getDate()];
  const monday = d - ((time.getDay() + 6) % 7);
  return new Date(...{ day: [y, m, d + later], week: [y, m, monday + 7 * later], month: [y, m + later], year: [y + later, 0] }[unit]).getTime();
}

/** Returns a text such as " UTC+2" for a time near a change of the clocks, and else an empty one. */
export function offsetNearChange(ms) {
  const [before, after] = [-1, 1].map((side) => new Date(ms + side * 7_200_000).getTimezoneOffset());
  return before === after ? '' : ` ${OFFSET.formatToParts(ms).at(-1).value.replace('GMT', 'UTC')}`;
}

/** Returns a span of time. Whole years, months and days have only their names. */
export function span(from, to) {
  const [, name] = Object.entries({ year, month, day })
    .find(([unit]) => [from, to].every((time) => Math.max(0, startOf(unit, time)) === time)) ?? [];
  const ends = name ? new Set([name(from), name(to - 1)]) : [from, to].map((time) => moment(time) + offsetNearChange(time));
  return [...ends].join(' – ');
}

/** Returns a local time as `fromInput` reads it. In an hour that the clocks repeat, it has its offset. */
export function toInput(ms) {
  const east = -new Date(ms).getTimezoneOffset() * 60_000;
  const local = new Date(ms + east).toISOString().replace('T', ' ').replace(/(\.000)?Z/, '');
  const isRepeated = fromInput(local) !== ms || new Date(ms + 3_600_000).getHours() === new Date(ms).getHours();
  return isRepeated ? `${local}${east < 0 ? '-' : '+'}${iso(Math.abs(east)).slice(11, 16)}` : local;
}

/** Returns whether a selection is exactly one day in local time. */
export function isDay(selection) {
  return Boolean(selection) && selection.from === startOf('day', selection.from) && selection.to === startOf('day', selection.from, 1);
}

/** Returns the first moment of a typed year, month, day or time; undefined for another text. Without an offset, it is local. */
export function fromInput(text) {
  const [, y, m = '01', d = '01', clock = '00:00', offset = ''] =
    /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[-+]\d\d:\d\d)?)?)?)?$/.exec(text.trim()) ?? [];
  const time = Date.parse(`${y}-${m}-${d}T${clock}${offset}`);
  // Browsers take 30 February as a day in March.
  return Number.isNaN(time) || new Date(Date.UTC(y, m - 1, d)).getUTCDate() !== Number(d) ? undefined : time;
}
