/** Divides a span of time into parts that follow the local calendar, and counts the records in each part. */

import { get, patiently, topicPath, withQuery } from './api.js';
import { iso, LAST_TIME, startOf, ZONE } from './format.js';
import { Remainder } from './remainder.js';
import { addUncompared } from './search.js';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const STEPS = [
  1, 2, 5, 10, 20, 50, 100, 200, 500, SECOND, 2 * SECOND, 5 * SECOND, 10 * SECOND, 15 * SECOND, 30 * SECOND,
  MINUTE, 2 * MINUTE, 5 * MINUTE, 10 * MINUTE, 15 * MINUTE, 30 * MINUTE, HOUR, 2 * HOUR, 3 * HOUR, 6 * HOUR,
];

/** A unit serves up to this many bars. So a year is shown as months, and five years as years. */
const UNITS = [['day', DAY, 75], ['week', 7 * DAY, 30], ['month', 30.5 * DAY, 48]];
const MAX_YEARS = 100;

/**
 * Returns the `times` at which the bars begin, with the time at which the last bar ends. Bars of a day or more have a
 * `unit`. `by` is that unit if each bar has just one.
 */
export function divide(from, to, maxBars) {
  const fits = (length, bars) => (to - from) / length <= bars - 1;
  const step = STEPS.find((candidate) => fits(candidate, maxBars));
  if (step) {
    const zone = new Date(from).getTimezoneOffset() * MINUTE;
    const hour = (i) => new Date(from).setHours((Math.floor(new Date(from).getHours() / (step / HOUR)) + i) * (step / HOUR), 0, 0, 0);
    return { times: edges(to, step > HOUR ? hour : (i) => (Math.floor((from - zone) / step) + i) * step + zone) };
  }
  const [unit] = UNITS.find(([, length, most]) => fits(length, Math.min(most, Math.max(maxBars, 32)))) ?? ['year'];
  // One wrong clock can add centuries. Most bars of these lengths are equally wide, so they need few requests.
  const units = [1, 20, 400].find((years) => fits(years * 366 * DAY, MAX_YEARS));
  return { unit, by: units === 1 ? unit : undefined, times: edges(to, (i) => startOf(unit, from, i * units)) };
}

export const withinApi = (time) => Math.max(0, Math.min(LAST_TIME, time));

function edges(to, edgeAt) {
  const times = [edgeAt(0)];
  while (times.at(-1) <= to) {
    times.push(edgeAt(times.length));
  }
  return [...new Set(times.map(withinApi))];
}

export const maxBars = (width) => Math.max(24, Math.min(75, Math.floor(width / 11)));

/** Unless the query has another level, this also counts the records of open and aborted transactions. */
const histogram = (topic, query, signal) =>
  get(withQuery(`${topicPath(topic)}/histogram`, { isolation_level: 'read_uncommitted', ...query }), signal);

/** The numbers of committed records from each time to the next, as an export has them. Each step counts further, and narrows their bounds. */
export class Count {
  /**
   * @param bars as `divide` returns them. A single bar may lack its first or last time.
   * @param query the parameters of a range that select records, without the times
   * @param waiting as for `patiently`
   * @param estimated called when `bytesLeft` is known. Without it, the count does not ask for that.
   */
  constructor(topic, { times, unit, by }, query, { waiting, estimated } = {}) {
    this.waiting = waiting;
    this.estimated = estimated;
    this.topic = topic;
    this.times = times;
    this.unit = unit;
    this.query = query;
    this.steps = 0;
    this.isHeldBack = false;
    this.runs = by ? [{ from: times[0], to: times.at(-1), by }] : equalRuns(times);
  }

  get buckets() {
    return this.runs.flatMap((run) => run.answer.data);
  }

  get uncompared() {
    return this.runs.map((run) => run.answer.uncompared).reduce(addUncompared);
  }

  get bytesLeft() {
    return this.runs.reduce((sum, run) => sum + (run.remainder?.bytes ?? 0), 0);
  }

  get isComplete() {
    return this.runs.every(isCounted);
  }

  async step(signal) {
    const [{ by }] = this.runs;
    this.steps += 1;
    try {
      await this.#ask(signal);
      if (!by || String(this.buckets.map((bucket) => bucket.to)) === String(this.times.slice(1))) {
        return;
      }
    } catch (error) {
      if (!by || error.errorName !== 'UNKNOWN_TIME_ZONE') {
        throw error;
      }
    }
    // The API does not know the zone as the browser does.
    this.runs = equalRuns(this.times);
    await this.#ask(signal);
  }

  async #ask(signal) {
    await Promise.all(this.runs.filter((run) => !isCounted(run)).map(async (run) => {
      const times = { from: iso(run.from) || undefined, to: iso(run.to) || undefined, buckets: run.buckets, by: run.by, zone: run.by && ZONE };
      const send = (more) => histogram(this.topic, { ...times, ...this.query, isolation_level: 'read_committed', ...more }, signal);
      run.answer = await patiently(() => send({ page_token: run.answer?.next_page_token }), signal, this.waiting);
      this.isHeldBack ||= run.answer.held_back?.some((held) => held.may_be_in_range);
      if (this.estimated) {
        run.remainder ??= new Remainder(this.estimated);
        run.remainder.passed(run.answer);
        run.remainder.estimate(run.answer, send);
      }
    }));
  }
}

/** Without a unit, the buckets of one request are equally wide. */
function equalRuns(times) {
  const runs = [];
  times.slice(1).forEach((to, i) => {
    const width = to - times[i];
    if (runs.at(-1)?.width !== width) {
      runs.push({ from: times[i], width, buckets: 0 });
    }
    runs.at(-1).buckets += 1;
    runs.at(-1).to = to;
  });
  return runs;
}

const isCounted = ({ answer }) => answer && !answer.next_page_token;

/** Returns the bounds that one request finds for all records between two times. */
export const countBetween = async (topic, from, to) => (await histogram(topic, { from: iso(from), to: iso(to), buckets: 1 })).data[0];

/** Returns the smallest and the largest time of the records; undefined if the topic is empty. */
export async function extent(topic, signal) {
  const { data: [all] } = await histogram(topic, { buckets: 1 }, signal);
  return all.at_most ? { from: Math.min(withinApi(all.from), LAST_TIME - DAY), to: withinApi(all.to - 1) } : undefined;
}
