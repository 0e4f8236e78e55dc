/** Calls the HTTP API of the server that has sent this page. */

import { parseAnswer } from './decoded.js';
import { reportProblem } from './dialog.js';
import { errorText } from './errors.js';

const MAX_LOOKUPS = 1000;
const OVER_QUOTA = 42901;
const PATIENCE_MS = 60_000;
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 5_000;

/** The API ends a page after 10 seconds. A read that gets no byte for much longer has met a server that hangs. */
const READ_TIMEOUT_MS = 20_000;

let cluster = '';

/** The key to `tidemark page`, which passes the calls on to an API; null if a server has sent this page. */
export const token = takeToken(new URLSearchParams(location.search).get('token'));
const login = token ? { Authorization: `Bearer ${token}` } : {};

/** The name of the user who has logged in; empty on a server without logins. */
export let user = '';

/** Moves the token from the address into the browser's storage for this port, so that no shared link has it. */
function takeToken(given) {
  if (given) {
    localStorage.setItem('token', given);
    history.replaceState(null, '', `?token${location.hash}`);
  }
  return given === null ? null : localStorage.getItem('token') ?? 'none';
}

export class ApiError extends Error {
  /** @param problem the API's JSON. It has no `error_code` if a gateway has sent the error, and not Tidemark. */
  constructor(status, message, problem = {}) {
    super(errorText(message, problem));
    const { error_code: code, error_name: errorName, needs } = problem;
    this.status = status;
    this.code = code;
    this.errorName = errorName;
    this.needs = needs;
    this.isTemporary = [0, 429, 502, 503, 504].includes(status) || (status === 500 && code === undefined);
  }
}

export class ReadTimeoutError extends ApiError {
  constructor() {
    super(0, `The server has not responded for ${READ_TIMEOUT_MS / 1000} seconds.`);
  }
}

/** Returns the response and its text. Only a read has a timeout, because the outcome of an aborted change is unknown. */
async function exchange(path, options, isRead) {
  const silence = new AbortController();
  let timer;
  function restartTimer() {
    clearTimeout(timer);
    if (isRead) {
      timer = setTimeout(() => silence.abort(), READ_TIMEOUT_MS);
    }
  }
  try {
    restartTimer();
    const signal = AbortSignal.any([silence.signal, options?.signal].filter(Boolean));
    // Browsers refuse a relative path if the address of the page has a user and a password.
    const response = await fetch(location.origin + path, { ...options, signal, headers: { ...options?.headers, ...login } });
    const body = response.body?.pipeThrough(new TransformStream({
      transform(chunk, next) {
        restartTimer();
        next.enqueue(chunk);
      },
    }));
    return [response, await new Response(body).text()];
  } catch {
    options?.signal?.throwIfAborted();
    throw silence.signal.aborted ? new ReadTimeoutError() : new ApiError(0, 'The server is not responding. Is it still running?');
  } finally {
    clearTimeout(timer);
  }
}

async function call(path, options) {
  const isRead = !options?.method || path.endsWith(':read');
  const [response, text] = await exchange(path, options, isRead);
  user ||= decodeURIComponent(response.headers.get('Tidemark-User') ?? '');
  if (!response.ok) {
    let problem = { message: text };
    try {
      problem = { ...JSON.parse(text) };
    } catch {
      // The answer is not JSON, for example because a proxy has sent it. So its text is the error message.
    }
    if (problem.error_code === OVER_QUOTA && isRead) {
      reportProblem('You have exceeded your read quota. The request will be retried shortly.');
      await new Promise((resume) => setTimeout(resume, 1000 * Number(response.headers.get('Retry-After') ?? 1)));
      return call(path, options);
    }
    throw new ApiError(response.status, problem.message || `HTTP status ${response.status}`, problem);
  }
  // The answer has one JSON value for each written record. This page writes only one record at a time, so there is only
  // one value.
  return text ? parseAnswer(text) : undefined;
}

/**
 * Sends a read again after each temporary error, for up to a minute.
 *
 * @param waiting called with a text for the user before each pause. Without it, the first error ends the read.
 */
export async function patiently(send, signal, waiting) {
  let end;
  for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MS)) {
    try {
      return await send();
    } catch (error) {
      end ??= performance.now() + PATIENCE_MS;
      if (!waiting || !error.isTemporary || signal.aborted || performance.now() >= end) {
        throw error;
      }
      waiting(`${error.message.replace(/[^.?]$/, '$&.')} Retrying…`);
      await new Promise((resume) => setTimeout(resume, pause * (1 + Math.random()) / 2));
    }
  }
}

/** Asks the server for the path of its cluster. Must be called before all other functions. */
export async function connect() {
  cluster ||= (await call('/v3/clusters')).data[0].metadata.self;
}

/** @type {(path: string, signal?: AbortSignal) => Promise<any>} */
export const get = (path, signal) => call(cluster + path, { signal });
/** Calls the schema registry, whose routes are not below the cluster. */
export const getAtRoot = (path) => call(path);
/** A body can be JSON already. */
const asJson = (body) => (typeof body === 'string' ? body : JSON.stringify(body));
/** @type {(method: string) => (path: string, body: unknown, signal?: AbortSignal, headers?: object) => Promise<any>} */
const sender = (method) => (path, body, signal, headers) =>
  call(cluster + path, { method, headers: { 'Content-Type': 'application/json', ...headers }, body: asJson(body), signal });
export const postAtRoot = (path, body) => call(path, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: asJson(body) });
export const post = sender('POST');
export const put = sender('PUT');
export const patch = sender('PATCH');
export const remove = (path) => call(cluster + path, { method: 'DELETE' });
const url = (path) => location.origin + cluster + path;
export const topicPath = (topic) => `/topics/${segment(topic)}`;

/** Returns what tells a topic from an earlier one with its name. */
export const topicId = async (topic) => (await get(topicPath(topic))).topic_id;

/** Returns a name as a part of a path. A browser resolves dots even if they are encoded, and would call another route. */
export function segment(name) {
  if (['', '.', '..'].includes(name)) {
    throw new Error(`A browser cannot send the name "${name}". Use the Kafka command-line tools instead.`);
  }
  return encodeURIComponent(name);
}

/** Adds the parameters that are not undefined. */
export function withQuery(path, parameters) {
  const pairs = Object.entries(parameters).filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${encodeURIComponent(value).replaceAll('%3A', ':')}`);
  return `${path}?${pairs.join('&')}`;
}

/** Returns the answer to a GET request; undefined if the server does not have this part of the API. */
export async function getIfKnown(path) {
  try {
    return await get(path);
  } catch (error) {
    if (error.status === 404 || error.status === 405) {
      return undefined;
    }
    throw error;
  }
}

/** Returns all elements of a list that may have several pages. */
export async function list(path) {
  const all = [];
  const [, query = ''] = path.split('?');
  for (let page = await get(path); ; page = await call([page.metadata.next, query].filter(Boolean).join('&'))) {
    all.push(...page.data);
    if (!page.metadata.next) {
      return all;
    }
  }
}

/**
 * Looks up many offsets together.
 *
 * @param lookups objects with topic, partition and timestamp; -1 is the end, -2 the start, -3 the largest timestamp
 */
export async function offsets(lookups, isolation) {
  const requests = [];
  for (let i = 0; i < lookups.length; i += MAX_LOOKUPS) {
    const partitions = lookups.slice(i, i + MAX_LOOKUPS).map((lookup) => ({
      topic_name: lookup.topic, partition_id: lookup.partition, timestamp: lookup.timestamp,
    }));
    requests.push(post('/offsets:list', { include_timestamps: true, isolation_level: isolation, partitions }));
  }
  const answers = (await Promise.all(requests)).flatMap((answer) => answer.data);
  const failed = answers.find((answer) => answer.kafka_error_code);
  if (failed) {
    throw new ApiError(400, failed.message);
  }
  return answers;
}

/** Returns a text as one word for a shell. Control characters become escapes, so they do not act on a terminal. */
export function quote(text) {
  const escape = (character) => [...new TextEncoder().encode(character)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
  return `'${text.replaceAll("'", "'\\''").replace(/\p{Cc}/gu, (character) => `'$'${escape(character)}''`)}'`;
}

function curl(flags) {
  if (token) {
    // People pass such commands on, so the user must take the token from the printed address.
    return `curl ${flags} -H "Authorization: Bearer \${PAGE_TOKEN:?set it to the token that tidemark page has printed}"`;
  }
  return `curl ${flags}${user ? ` -u ${quote(user)}` : ''}`;
}

export const curlGet = (paths) => `${curl('-s')} ${paths.map((path) => quote(url(path))).join(' \\\n  ')}`;
export const curlEvents = (path) => `${curl('-sN')} -H 'Accept: text/event-stream' ${quote(url(path))}`;
export const curlPost = (path, body) => `${curlGet([path])} -H 'Content-Type: application/json' -d ${quote(asJson(body))}`;
