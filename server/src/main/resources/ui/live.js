/** Follows the new records of a topic. Each request goes on where the last answer has ended, so an outage hides nothing. */

import { curlEvents, curlGet, post, token, topicPath, withQuery } from './api.js';
import { AS_SHOWN, matchesBetween } from './reader.js';

const PAUSE_MS = 1000;
const SHORTEST_PAUSE_MS = 50;
const REASONS = { 40403: 'The topic is gone.', PAGE_TOKEN_REFUSED: 'The topic was deleted and created again, or restored.' };

/** Only a server waits for new records, because Lambda bills the time that a function waits. */
const WAIT_MS = token ? 0 : 15_000;

/**
 * Follows until the signal aborts. Returns a function that gives the curl command for the same records.
 *
 * @param on has `arrived(page)`, `interrupted()` for a lost connection, and `ended(reason, error)`
 */
export function follow(topic, scene, limit, signal, on) {
  const path = `${topicPath(topic)}/records`;
  const query = { ...scene.filter, page_token: 'latest', ...AS_SHOWN };
  poll(topic, scene, { ...query, ...scene.columns, follow: true, limit }, signal, on);
  return () => (token ? curlGet([withQuery(path, { ...query, follow: true })]) : curlEvents(withQuery(path, query)));
}

async function poll(topic, { filter, columns, partitions, error: firstError }, query, signal, on) {
  const known = new Map(partitions.map((partition) => [partition.partition_id, partition.high_watermark]));
  let hasFailed = Boolean(firstError);
  while (!signal.aborted) {
    let pauseMs = PAUSE_MS;
    try {
      const isFirst = query.page_token === 'latest';
      const page = await post(`${topicPath(topic)}/records:read`, { ...query, max_wait_ms: isFirst || hasFailed ? 0 : WAIT_MS }, signal);
      if (isFirst && hasFailed) {
        await catchUp(topic, { ...filter, ...columns }, known, page.end_offsets, signal, on);
      }
      signal.throwIfAborted();
      query.page_token = page.next_page_token;
      hasFailed = false;
      pauseMs = page.caught_up ? Math.max(SHORTEST_PAUSE_MS, WAIT_MS ? 0 : page.retry_after_ms ?? PAUSE_MS) : 0;
      on.arrived(page);
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      // An error without a code is that of a proxy, which can answer anything during a restart.
      if (error.code && error.status < 500 && !error.isTemporary) {
        on.ended(REASONS[error.errorName] ?? REASONS[error.code] ?? error.message, error);
        return;
      }
      hasFailed = true;
      on.interrupted();
    }
    await new Promise((resume) => setTimeout(resume, pauseMs));
  }
}

/** Reads what was written between the last ends that the page has seen and its first answer. Moves those ends on. */
async function catchUp(topic, filter, known, ends, signal, on) {
  for (const { partition_id: partition, offset: end } of ends) {
    for await (const page of matchesBetween(topic, { ...filter, partition }, known.get(partition) ?? 0, end, signal)) {
      signal.throwIfAborted();
      page.data.forEach((record) => known.set(partition, record.offset + 1));
      on.arrived(page);
    }
  }
}
