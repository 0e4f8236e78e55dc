/**
 * The sources of the table. Each has `direction`, `next()`, which returns some records and whether they are the last,
 * and `command()`, which returns the curl command for the same records.
 */

import { curlGet, get, patiently, post, topicPath, withQuery } from './api.js';
import { iso } from './format.js';
import { Remainder } from './remainder.js';

/** The table also shows the records of open transactions, and marks those of aborted ones. */
export const AS_SHOWN = { isolation_level: 'read_uncommitted', key_format: 'string', value_format: 'string' };

/** A source goes along the offsets. That is the order of the times only if the records were written in it. */
const FORWARD = { sign: 1, sorted: 'oldest first', inOne: 'as written', inSeveral: 'as written in each partition' };
const BACKWARD = { sign: -1, sorted: 'newest first', inOne: 'last written first', inSeveral: 'last written in each partition first' };

const readRange = (topic, query, signal) => post(`${topicPath(topic)}/records:read`, { ...AS_SHOWN, ...query }, signal);

/**
 * Yields the pages of a range. A page can be empty before the end.
 *
 * @param waiting as for `patiently`
 */
export async function* rangePages(topic, query, signal, waiting) {
  let token;
  do {
    const page = await patiently(() => readRange(topic, { ...query, page_token: token }, signal), signal, waiting);
    token = page.next_page_token;
    yield page;
  } while (token);
}

/**
 * The records between two times, or those that match a search. The server selects them. After an error, `next()` asks
 * for the same page again.
 *
 * @param waiting as for `patiently`
 * @param estimated for a search: called when `remainder` knows its size. It asks after a page that ends before it is full.
 */
export function range(topic, query, pageSize, signal, { waiting, estimated }) {
  const send = (more) => readRange(topic, { ...query, limit: pageSize, ...more }, signal);
  const remainder = new Remainder(estimated);
  let token;
  return {
    direction: query.order === 'newest' ? BACKWARD : FORWARD,
    query,
    remainder,
    async next() {
      const page = await patiently(() => send({ page_token: token }), signal, waiting);
      token = page.next_page_token;
      remainder.passed(page);
      if (estimated && page.data.length < pageSize) {
        remainder.estimate(page, send);
      }
      return { records: page.data, isLast: !page.next_page_token, uncompared: page.uncompared };
    },
    command: () => curlGet([withQuery(`${topicPath(topic)}/records`, { ...query, limit: pageSize, ...AS_SHOWN })]),
  };
}

/** The records of one partition from an offset on. */
export function fromOffset(topic, partition, offset, pageSize, signal) {
  const start = Math.max(offset, partition.log_start_offset);
  const records = forward(topic, partition.partition_id, start, partition.high_watermark, pageSize, signal);
  let taken = 0;
  let ahead;
  return {
    direction: FORWARD,
    async next() {
      const page = [];
      for (ahead ??= await records.next(); !ahead.done && page.length < pageSize; ahead = await records.next()) {
        page.push(ahead.value);
      }
      taken += page.length;
      return { records: page, isLast: ahead.done };
    },
    command: () => curlGet([partitionPath(topic, partition.partition_id, { offset: start, limit: taken || pageSize })]),
  };
}

/** Yields the committed records of the same place, in pages like those of a range. */
export async function* committedFrom(topic, partition, offset, signal) {
  const { partition_id: id, log_start_offset: first, last_stable_offset: stable, high_watermark: end } = partition;
  yield { data: [], held_back: [{ partition_id: id, offsets: Math.max(0, end - Math.max(offset, stable)), may_be_in_range: true }] };
  yield* pagesBetween(topic, id, Math.max(offset, first), stable, { isolation_level: 'read_committed', limit: undefined }, signal);
}

/** Returns the record at an offset; undefined if there is none. */
export async function recordAt(topic, partition, offset, signal) {
  return (await forward(topic, partition, offset, offset + 1, 1, signal).next()).value;
}

/** Yields pages with the records between two offsets that meet a filter. Only a range has filters, so this finds their times first. */
export async function* matchesBetween(topic, filter, start, end, signal) {
  if (start >= end) {
    return;
  }
  const { log_start_offset: first } = await get(`${topicPath(topic)}/partitions/${filter.partition}`, signal);
  let [oldest, newest] = [Infinity, -Infinity];
  for await (const { data } of pagesBetween(topic, filter.partition, Math.max(start, first), end, { limit: undefined }, signal)) {
    data.forEach(({ timestamp }) => ([oldest, newest] = [Math.min(oldest, timestamp), Math.max(newest, timestamp)]));
  }
  if (oldest <= newest) {
    for await (const page of rangePages(topic, { ...filter, from: iso(oldest) || undefined, to: iso(newest + 1) || undefined }, signal)) {
      yield { ...page, data: page.data.filter(({ offset }) => offset >= start && offset < end) };
    }
  }
}

const partitionPath = (topic, partition, query) =>
  withQuery(`${topicPath(topic)}/partitions/${partition}/records`, { ...AS_SHOWN, ...query });

async function* pagesBetween(topic, partition, start, end, query, signal) {
  for (let offset = start; offset < end;) {
    const page = await get(partitionPath(topic, partition, { offset, limit: end - offset, ...query }), signal);
    if (page.next_offset <= offset) {
      return;
    }
    yield { ...page, data: page.data.filter((record) => record.offset < end) };
    offset = page.next_offset;
  }
}

/** A partition's route does not mark aborted records. They are the stable records that `read_committed` leaves out. */
async function* forward(topic, partition, start, end, limit, signal) {
  for await (const page of pagesBetween(topic, partition, start, end, { limit }, signal)) {
    const stable = page.data.filter((record) => record.offset < page.last_stable_offset);
    const aborted = new Set(stable.map((record) => record.offset));
    if (stable.length) {
      const query = { isolation_level: 'read_committed' };
      for await (const { data } of pagesBetween(topic, partition, stable[0].offset, stable.at(-1).offset + 1, query, signal)) {
        data.forEach((record) => aborted.delete(record.offset));
      }
    }
    yield* page.data.map((record) => ({ ...record, aborted: aborted.has(record.offset) }));
  }
}
