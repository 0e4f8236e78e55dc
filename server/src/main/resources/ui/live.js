/** Follows the new records of a topic: with the event stream of a server, or else by polling. */

import { curlEvents, curlGet, post, token, topicPath, url, withQuery } from './api.js';
import { parseAnswer } from './decoded.js';

const PAUSE_MS = 1000;

/**
 * Follows until the signal aborts. Returns a function that gives the curl command for the same records.
 *
 * @param on has `arrived(records, uncompared)` for each page, `interrupted()` for a lost connection, and `ended(reason)`
 */
export function follow(topic, query, limit, signal, on) {
  const path = `${topicPath(topic)}/records`;
  const startPolling = () => poll(`${path}:read`, { ...query, follow: true, limit }, signal, on);
  if (token) {
    startPolling();
    return () => curlGet([withQuery(path, { ...query, follow: true })]);
  }
  stream(withQuery(path, { ...query, limit }), signal, on, startPolling);
  return () => curlEvents(withQuery(path, query));
}

/** @param refused is called if the stream does not open. A browser does not tell why, and it may only be a quota. */
function stream(path, signal, on, refused) {
  const events = new EventSource(url(path));
  signal.addEventListener('abort', () => events.close());
  // After a lost connection, the server repeats the records since its last checkpoint. So they wait for the next one.
  let waiting = [];
  let closed = refused;
  events.onopen = () => (closed = () => on.ended('The server ended the live view'));
  events.onmessage = (event) => waiting.push(parseAnswer(event.data));
  events.addEventListener('checkpoint', (event) => on.arrived(waiting.splice(0), JSON.parse(event.data).uncompared));
  events.onerror = () => {
    waiting = [];
    if (events.readyState === EventSource.CLOSED) {
      closed();
    } else {
      on.interrupted();
    }
  };
}

/** Pauses here and not with `max_wait_ms`, because Lambda bills the time that a function waits. */
async function poll(path, query, signal, on) {
  while (!signal.aborted) {
    let pauseMs = PAUSE_MS;
    try {
      const page = await post(path, query, signal);
      query.page_token = page.next_page_token;
      pauseMs = page.caught_up ? (page.retry_after_ms ?? PAUSE_MS) : 0;
      on.arrived(page.data, page.uncompared);
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      if (error.status >= 400 && error.status < 500 && error.status !== 429) {
        on.ended(`${error.message} The live view ended`);
        return;
      }
      on.interrupted();
    }
    await new Promise((resume) => setTimeout(resume, pauseMs));
  }
}
