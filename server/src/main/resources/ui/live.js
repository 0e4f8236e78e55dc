// @ts-check

/** Follows the new records of a topic. Each request continues after the last response, so an outage hides nothing. */

import { curlEvents, curlGet, post, token, topicPath, withQuery } from "./api.js";
import { AS_SHOWN, matchesBetween } from "./reader.js";

/**
 * @import {Query, Scene} from "./scene.js"
 *
 * @typedef {object} Listener
 * @property {(page: any) => void} arrived
 * @property {(error: Error) => void} interrupted called after each failed request that will be repeated
 * @property {(reason: string, error: Error) => void} ended
 */

const PAUSE_MS = 1000;
const SHORTEST_PAUSE_MS = 50;

/** @type {Record<string, string>} */
const REASONS = {
  40403: "The topic has been deleted.",
  PAGE_TOKEN_REFUSED: "The topic was deleted and created again, or restored.",
};

/**
 * Only a server waits for new records, because Lambda bills the time that a function waits. The wait must be well below
 * the timeout of a read.
 */
const WAIT_MS = token ? 0 : 5000;

/** A record that was shown during its transaction would stay in the table after an abort. */
const COMMITTED = { isolation_level: "read_committed" };

/**
 * Follows until the signal aborts. Returns a function that gives the curl command for the same records.
 *
 * @type {(topic: string, scene: Scene, limit: number, signal: AbortSignal, on: Listener) => () => string}
 */
export function follow(topic, scene, limit, signal, on) {
  const path = `${topicPath(topic)}/records`;
  const query = { ...scene.filter, page_token: "latest", ...AS_SHOWN, ...COMMITTED };
  poll(topic, scene, { ...query, ...scene.columns, follow: true, limit }, signal, on);
  return () => (token ? curlGet([withQuery(path, { ...query, follow: true })]) : curlEvents(withQuery(path, query)));
}

/** @type {(topic: string, scene: Scene, query: Query, signal: AbortSignal, on: Listener) => Promise<void>} */
async function poll(topic, { filter, columns, partitions, error: firstError }, query, signal, on) {
  const known = new Map(partitions.map((partition) => [partition.partition_id, partition.last_stable_offset]));
  let hasFailed = Boolean(firstError);
  if (firstError) {
    on.interrupted(firstError);
  }
  while (!signal.aborted) {
    let pauseMs = PAUSE_MS;
    try {
      const isFirst = query.page_token === "latest";
      const request = { ...query, max_wait_ms: isFirst || hasFailed ? 0 : WAIT_MS };
      const page = await post(`${topicPath(topic)}/records:read`, request, signal);
      if (isFirst && hasFailed) {
        await catchUp(topic, { ...filter, ...columns, ...COMMITTED }, known, page.end_offsets, signal, on);
      }
      signal.throwIfAborted();
      query.page_token = page.next_page_token;
      hasFailed = false;
      pauseMs = page.caught_up ? Math.max(SHORTEST_PAUSE_MS, WAIT_MS ? 0 : (page.retry_after_ms ?? PAUSE_MS)) : 0;
      on.arrived(page);
    } catch (/** @type {any} */ error) {
      if (signal.aborted) {
        return;
      }
      // An error without a code is that of a proxy, which can respond with anything during a restart.
      if (error.code && error.status < 500 && !error.isTemporary) {
        on.ended(REASONS[error.errorName] ?? REASONS[error.code] ?? error.message, error);
        return;
      }
      hasFailed = true;
      on.interrupted(error);
    }
    await new Promise((resume) => setTimeout(resume, pauseMs));
  }
}

/**
 * Reads what was written between the last ends that the web UI has seen and its first response. Advances those ends.
 *
 * @param {string} topic
 * @param {Query} filter
 * @param {Map<number, number>} known
 * @param {Array<{partition_id: number, offset: number}>} ends
 * @param {AbortSignal} signal
 * @param {Listener} on
 */
async function catchUp(topic, filter, known, ends, signal, on) {
  for (const { partition_id: partition, offset: end } of ends) {
    for await (const page of matchesBetween(topic, { ...filter, partition }, known.get(partition) ?? 0, end, signal)) {
      signal.throwIfAborted();
      for (const record of page.data) {
        known.set(partition, record.offset + 1);
      }
      on.arrived(page);
    }
  }
}
