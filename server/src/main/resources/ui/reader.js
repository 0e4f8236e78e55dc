/**
 * The sources of the table. Each has `direction` and `next()`, which returns some records, whether they are the last, and
 * the offsets that were `lost` before it reached them. It also has `command()`, which returns the curl command for the same records.
 */

import { curlGet, get, patiently, post, topicPath, withQuery } from './api.js';
import { iso, keptRanges } from './format.js';
import { Remainder } from './remainder.js';

/** The table also shows the records of open transactions, and marks those of aborted ones. */
export const AS_SHOWN = { isolation_level: 'read_uncommitted', key_format: 'string', value_format: 'string' };

/** A source goes along the offsets. That is the order of the times only if the records were written in it. */
const FORWARD = { sign: 1, sorted: 'oldest first', inOne: 'as written', inSeveral: 'as written in each partition' };
const BACKWARD = { sign: -1, sorted: 'newest first', inOne: 'last written first', inSeveral: 'last written in each partition first' };

/** The API takes no higher `limit`. The gap of a restore can have more offsets. */
const MAX_LIMIT = 2 ** 31 - 1;

export const readRange = (topic, query, signal) => post(`${topicPath(topic)}/records:read`, { ...AS_SHOWN, ...query }, signal);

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
 * @param columns the parameters that add fields to the records
 * @param ends the parameter `end_offsets`. The curl command leaves it out, so that it also finds later records.
 * @param estimated for a search: called when `remainder` knows its size. It asks after a page that ends before it is full.
 */
export function range(topic, query, pageSize, signal, { waiting, estimated, columns, ends }) {
  const send = (more) => readRange(topic, { ...query, ...columns, end_offsets: ends, limit: pageSize, ...more }, signal);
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
      return { records: page.data, isLast: !page.next_page_token, uncompared: page.uncompared, lost: page.lost };
    },
    command: () => curlGet([withQuery(`${topicPath(topic)}/records`, { ...query, limit: pageSize, ...AS_SHOWN })]),
  };
}

/** The records of one partition from an offset on. */
export function fromOffset(topic, partition, offset, pageSize, columns, signal) {
  const start = Math.max(offset, partition.log_start_offset);
  const entries = forward(topic, pagesFrom(topic, partition, offset, partition.high_watermark, { limit: pageSize, ...columns }, signal), signal);
  let taken = 0;
  let ahead;
  return {
    direction: FORWARD,
    async next() {
      const page = { records: [], lost: [] };
      // A gap begins a new page, so that the table can show it in its place.
      const fits = ({ lost }) => page.records.length < (lost ? 1 : pageSize);
      for (ahead ??= await entries.next(); !ahead.done && fits(ahead.value); ahead = await entries.next()) {
        page.lost.push(...ahead.value.lost ?? []);
        page.records.push(...ahead.value.lost ? [] : [ahead.value]);
      }
      taken += page.records.length;
      return { ...page, isLast: ahead.done };
    },
    command: () => curlGet([partitionPath(topic, partition.partition_id, { offset: start, limit: taken || pageSize })]),
  };
}

/** Yields the committed records of the same place, in pages like those of a range. */
export async function* committedFrom(topic, partition, offset, columns, signal) {
  const { partition_id: id, last_stable_offset: stable, high_watermark: end } = partition;
  yield { data: [], held_back: [{ partition_id: id, offsets: Math.max(0, end - Math.max(offset, stable)), may_be_in_range: true }] };
  yield* pagesFrom(topic, partition, offset, stable, { ...columns, isolation_level: 'read_committed', limit: undefined }, signal);
}

/** Returns the record at an offset; undefined if there is none. */
export async function recordAt(topic, partition, offset, signal) {
  return (await forward(topic, pagesBetween(topic, partition, offset, offset + 1, { limit: 1 }, signal), signal).next()).value;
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
    const page = await get(partitionPath(topic, partition, { offset, limit: Math.min(end - offset, MAX_LIMIT), ...query }), signal);
    if (page.next_offset <= offset) {
      return;
    }
    yield { ...page, partition, data: page.data.filter((record) => record.offset < end) };
    offset = page.next_offset;
  }
}

/** Yields the pages of a partition. As in a range, it goes on behind deleted offsets, and a page names them in `lost`. */
async function* pagesFrom(topic, partition, start, end, query, signal) {
  const id = partition.partition_id;
  for (let [offset, first] = [start, partition.log_start_offset]; offset < end;) {
    if (offset < first) {
      for (const range of keptRanges(partition, offset, Math.min(first, end))) {
        yield { data: [], lost: [{ partition_id: id, ...range }] };
      }
      offset = first;
    }
    try {
      for await (const page of pagesBetween(topic, id, offset, end, query, signal)) {
        yield page;
        offset = page.next_offset;
      }
      return;
    } catch (error) {
      ({ log_start_offset: first } = await get(`${topicPath(topic)}/partitions/${id}`, signal));
      if (first <= offset) {
        throw error;
      }
    }
  }
}

/** Returns the number of offsets in the field `lost` of a page. */
export const lostOffsets = (lost = []) => lost.reduce((sum, gap) => sum + gap.to_offset - gap.from_offset, 0);

/**
 * Yields the records of a partition's pages, and between them each page with `lost`. A partition's route does not mark
 * aborted records. They are the stable records that `read_committed` leaves out.
 */
async function* forward(topic, pages, signal) {
  for await (const page of pages) {
    if (page.lost) {
      yield page;
    }
    const stable = page.data.filter((record) => record.offset < page.last_stable_offset);
    const aborted = new Set(stable.map((record) => record.offset));
    if (stable.length) {
      const query = { isolation_level: 'read_committed' };
      for await (const { data } of pagesBetween(topic, page.partition, stable[0].offset, stable.at(-1).offset + 1, query, signal)) {
        data.forEach((record) => aborted.delete(record.offset));
      }
    }
    yield* page.data.map((record) => ({ ...record, aborted: aborted.has(record.offset) }));
  }
}
