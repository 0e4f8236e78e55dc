/** Sends requests, repeats those that may be repeated, and explains the answers that are errors. */

import type * as Api from "./api-types.ts";
import { fromJson, toJson } from "./encoding.ts";
import { messageOf, TidemarkError } from "./errors.ts";
import type { Answer, Body, Exchange } from "./exchange.ts";
import type { Login } from "./login.ts";

export const OUTAGE_PAUSE_MS = 2000;

/** API Gateway ends a request after 30 seconds. */
const ATTEMPT_MS = 35_000;
const SHORTEST_ATTEMPT_MS = 200;
const FIRST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = 5000;
/** A URL that has never answered is probably wrong, so its error comes soon. */
const ATTEMPTS_BEFORE_CONTACT = 5;
/** A write on condition has met an open transaction, or a busy partition. */
const NOTHING_STORED: unknown[] = [50301, 50302];
const MAX_CLOCK_SKEW_MS = 300_000;
const CLOCK_ADVICE =
  "The clock of this machine differs from that of AWS by more than five minutes. Correct the system time.";

const NO_CONNECTION = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|UND_ERR_CONNECT_TIMEOUT|bad port)$/;
const NO_TLS = /CERT|SSL|TLS|SIGNATURE|^(EPROTO|ENOENT|EACCES|EISDIR)$/;

export interface CallSettings {
  headers?: Record<string, string>;
  /** Whether the request may be sent again if its reply is lost; true by default. */
  repeatable?: boolean;
  /** Whether the path begins at the root, and not at the cluster. */
  root?: boolean;
  deadline?: number;
  signal?: AbortSignal | undefined;
}

export function segment(name: string): string {
  if (typeof name !== "string" || ["", ".", ".."].includes(name)) {
    throw new RangeError(`${JSON.stringify(name)} is not a valid name.`);
  }
  return encodeURIComponent(name);
}

/** An attempt just before the deadline would time out, and its error would hide the real cause. */
export const hasTimeToRetry = (pause: number, deadline: number): boolean =>
  performance.now() + pause + SHORTEST_ATTEMPT_MS < deadline;

export const pauseMs = (attempt: number): number =>
  Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** (attempt - 1)) * (0.5 + Math.random() / 2);

/** Ends early if the signal aborts. */
export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, signal?.aborted ? 0 : ms);
    signal?.addEventListener("abort", end);
  });
}

/** The body of each refusal that may have the reports of a write. As a field, it would be logged with its error. */
const answers = new WeakMap<TidemarkError, string>();

/** An error of the whole request looks like one report, but lacks Kafka's error, or is a denial or an outage. */
function reportsIn(error: TidemarkError, lines: number): string | undefined {
  const text = answers.get(error) ?? "";
  const isReport = text.includes('"kafka_error":') || text.startsWith('{"error_code":200,');
  const hasAll = text.startsWith('{"successes":') || (isReport && text.trimEnd().split("\n").length === lines);
  return hasAll && ![401, 403, 429, 503].includes(error.status ?? 0) ? text : undefined;
}

export const isOutage = (error: unknown): boolean =>
  error instanceof TidemarkError && (error.isTemporary || error.status === 500);

export const isDenied = (error: unknown): error is TidemarkError =>
  error instanceof TidemarkError && error.status === 403;

export class Http {
  readonly #root: string;
  readonly #login: Login;
  readonly #exchange: Exchange;
  readonly #timeoutMs: number;
  #cluster: string;
  #hasAnswered = false;
  #answeredAt = Infinity;

  constructor(url: string, login: Login, exchange: Exchange, timeoutMs: number) {
    this.#root = url.replace(/\/v3\/clusters\/[^/]+$/, "");
    this.#cluster = url.slice(this.#root.length);
    this.#login = login;
    this.#exchange = exchange;
    this.#timeoutMs = timeoutMs;
  }

  /** The time for which a request asks the server to wait comes on top. */
  deadline(waitMs = 0): number {
    return performance.now() + this.#timeoutMs + waitMs;
  }

  async json<T>(method: string, path: string, body?: unknown, options: CallSettings = {}): Promise<T> {
    const answer = await this.send(method, path, body === undefined ? undefined : toJson(body), options);
    return (answer ? this.parse(answer) : undefined) as T;
  }

  parse(answer: string): unknown {
    try {
      // Only decoded records bring large numbers of users into a page. The search for those would slow other pages.
      return answer.includes('"timestamp_type":') && !answer.includes('"decoded_')
        ? JSON.parse(answer)
        : fromJson(answer);
    } catch {
      throw this.strangeAnswer();
    }
  }

  strangeAnswer(): TidemarkError {
    const error = new TidemarkError(`${this.#root} does not respond like Tidemark's HTTP API. Check the URL.`);
    error.mayHaveApplied = true;
    return error;
  }

  async send(method: string, path: string, body: Body | undefined, options: CallSettings): Promise<string> {
    return new TextDecoder().decode(await this.bytes(method, path, body, options));
  }

  /**
   * Returns the reports of a write, also if they come with the status of an error.
   *
   * @param lines the number of records, or 0 for the route with lists
   */
  async write(path: string, body: Body, lines: number, options: CallSettings): Promise<string> {
    return this.send("POST", path, body, options).catch((error: unknown) => {
      const reports = error instanceof TidemarkError && reportsIn(error, lines);
      if (reports) return reports;
      throw error;
    });
  }

  /** Returns the body of a successful answer. A request that had no effect is always sent again. */
  async bytes(method: string, path: string, body: Body | undefined, options: CallSettings): Promise<Uint8Array> {
    const { repeatable = true, deadline = this.deadline(), signal } = options;
    const whole = options.root ? path : (await this.#findCluster(deadline, signal)) + path;
    let mayHaveApplied = false;
    let hasRenewed = false;
    for (let attempt = 1; ; attempt++) {
      const answer = await this.#attempt(method, whole, body, { ...options, deadline });
      if (!Array.isArray(answer)) {
        return answer;
      }
      signal?.throwIfAborted();
      const [error, askedPauseMs] = answer;
      // A token can expire on its way, and its function then gives a new one.
      if (error.status === 401 && this.#login.canRenew && !hasRenewed) {
        hasRenewed = true;
        continue;
      }
      // An API of release 0.12.0 can store a part of a request with an idempotency key, and then respond with 503.
      const mayBePartial = repeatable && error.status === 503 && !NOTHING_STORED.includes(error.fields.error_code);
      error.mayHaveApplied = mayHaveApplied ||= error.mayHaveApplied || mayBePartial;
      const pause = askedPauseMs + pauseMs(attempt);
      const isSafe = error.isTemporary && (repeatable || !mayHaveApplied);
      const isUnheardOf = !this.#hasAnswered && attempt >= ATTEMPTS_BEFORE_CONTACT;
      if (!isSafe || isUnheardOf || !hasTimeToRetry(pause, deadline)) {
        throw error;
      }
      await sleep(pause, signal);
    }
  }

  async #findCluster(deadline: number, signal: AbortSignal | undefined): Promise<string> {
    try {
      type Clusters = { data: [Api.Cluster] };
      const ask = (): Promise<Clusters> =>
        this.json("GET", "/v3/clusters", undefined, { root: true, deadline, signal });
      return (this.#cluster ||= `/v3/clusters/${segment((await ask()).data[0].cluster_id)}`);
    } catch (problem) {
      signal?.throwIfAborted();
      // This is a new error, because the caller's own request was not sent.
      const isClear = problem instanceof TidemarkError && problem.status !== 404;
      const { message, status, isTemporary } = isClear ? problem : this.strangeAnswer();
      const advice = " If you are not allowed to list clusters, end the URL with /v3/clusters/CLUSTER_ID.";
      const isDenied = status === 403 && !message.endsWith(CLOCK_ADVICE);
      throw Object.assign(new TidemarkError(message + (isDenied ? advice : ""), status), { isTemporary });
    }
  }

  /** Returns the body, or the error and the milliseconds that the server asks to wait. */
  async #attempt(
    method: string,
    path: string,
    body: Body | undefined,
    { headers, deadline, signal }: CallSettings & { deadline: number },
  ): Promise<Uint8Array | [TidemarkError, number]> {
    if (Date.now() - this.#answeredAt > 1000) {
      // Node.js closes an idle connection after a few seconds, with a timer. If Lambda has frozen the process, that timer
      // must run first: the connection may have died without a sign.
      await sleep(1);
    }
    const [late, over] = [new AbortController(), new AbortController()];
    const timeIsUp = sleep(Math.min(ATTEMPT_MS, deadline - performance.now()), over.signal);
    let login: Record<string, string> | undefined;
    try {
      login = await Promise.race([
        this.#login.headers(method, this.#root + path, body),
        timeIsUp.then(() => undefined),
      ]);
      if (!login) {
        throw new Error("their function has not returned in time.");
      }
    } catch (problem) {
      over.abort();
      const unusable = new TidemarkError(`The credentials are not usable: ${messageOf(problem)}`);
      // A function that fetches them can fail once.
      unusable.isTemporary = !(problem instanceof TidemarkError);
      return [unusable, 0];
    }
    void timeIsUp.then(() => over.signal.aborted || late.abort());
    signal?.addEventListener("abort", () => late.abort(), { signal: over.signal });
    try {
      signal?.throwIfAborted();
      const type = typeof body === "object" ? "application/octet-stream" : "application/json";
      const all = { "content-type": type, ...headers, ...login };
      const answer = await this.#exchange(this.#root + path, { method, headers: all, body, signal: late.signal });
      this.#hasAnswered = true;
      this.#answeredAt = Date.now();
      return answer.status >= 200 && answer.status < 300
        ? answer.body
        : [this.#refusal(`${method} ${path}`, answer, login), Number(answer.retryAfter) * 1000 || 0];
    } catch (problem) {
      const isLate = late.signal.aborted;
      // This also drops an answer that is too large.
      late.abort();
      return [this.#unreachable(problem, isLate), 0];
    } finally {
      over.abort();
    }
  }

  #unreachable(problem: unknown, isLate: boolean): TidemarkError {
    const cause = (problem as Error).cause ?? problem;
    const code = String((cause as { code?: unknown }).code ?? messageOf(cause));
    if (NO_TLS.test(code) && !this.#hasAnswered) {
      return new TidemarkError(
        `Cannot establish a TLS connection to ${this.#root}: ${messageOf(cause).trim()}.` +
          " Check that the server uses TLS, and set TIDEMARK_CA to the certificate of its certificate authority.",
      );
    }
    let error = this.strangeAnswer();
    if (NO_CONNECTION.test(code)) {
      error = new TidemarkError(
        `No server responds at ${this.#root}. Start one with "tidemark local", or correct TIDEMARK_URL.`,
      );
    } else if (this.#hasAnswered) {
      error = new TidemarkError(`The connection to ${this.#root} was lost, or the request timed out.`);
      error.mayHaveApplied = true;
    } else if (isLate) {
      error = new TidemarkError(`${this.#root} sent no response within the timeout. It may be starting or overloaded.`);
      error.mayHaveApplied = true;
    }
    error.isTemporary = true;
    return error;
  }

  #refusal(call: string, { status, date, body }: Answer, login: Record<string, string>): TidemarkError {
    let fields: Partial<Omit<Api.Problem, "message">> & { message?: unknown; Message?: unknown } = {};
    const text = new TextDecoder().decode(body);
    const reports = /^\{"(error_code|successes)":/.test(text) ? text : "";
    try {
      // Of the reports of a write, the first stands for all.
      const first = JSON.parse(reports.split("\n", 1)[0] || text) as { failures?: object[] };
      fields = { ...((reports && first.failures?.[0]) || first) };
    } catch {
      // A proxy may answer with a page.
    }
    const isOwn = fields.error_code !== undefined;
    let message = [fields.message, fields.Message].find((each) => typeof each === "string") ?? "";
    // A gateway can repeat the request's headers in its message.
    for (const secret of [login.authorization, login["x-amz-security-token"]]) {
      if (secret) {
        message = message.replaceAll(secret.slice(secret.lastIndexOf(" ") + 1), "…");
      }
    }
    const reason = message.replace(/\.?(\n.*)?$/s, "") || "no reason given";
    if (status === 401 || (status === 403 && !isOwn)) {
      // A token and a password work with any clock.
      const needsClock = status === 403 && !/^(Bearer|Basic) /.test(login.authorization ?? "");
      const isFarOff = Math.abs(Date.parse(date ?? "") - Date.now()) > MAX_CLOCK_SKEW_MS;
      const isClock = (needsClock && isFarOff) || /^Signature (expired|not yet current)/.test(reason);
      const advice = isClock ? CLOCK_ADVICE : this.#login.advice;
      message = `${this.#root} rejected ${call} with status ${status} (${reason}). ${advice}`;
    } else if (status < 400) {
      message = `${this.#root} returned a redirect, which the client does not follow. Use the final URL.`;
    } else if (!isOwn && (status === 404 || status === 405)) {
      message = `${this.#root} does not have Tidemark's route ${call}. Check the URL.`;
    } else if (!isOwn) {
      message = `${this.#root} responded to ${call} with status ${status} (${reason}).`;
    }
    const error = new TidemarkError(message, status, fields.kafka_error);
    error.fields = isOwn ? fields : {};
    answers.set(error, reports);
    error.isTemporary = [429, 502, 503, 504].includes(status) || (status === 500 && !isOwn);
    // A gateway also answers 503 when it stops waiting for a function that goes on.
    error.mayHaveApplied = status >= 500 && !(status === 503 && isOwn);
    return error;
  }
}
