/** Sends one request once, and follows no redirect. */

import type * as Https from "node:https";
import { THIS_MACHINE, variable } from "./login.ts";

/** A string is JSON. */
export type Body = string | Uint8Array<ArrayBuffer>;

export interface Outgoing {
  method: string;
  headers: Record<string, string>;
  body: Body | undefined;
  signal: AbortSignal;
}

export interface Answer {
  status: number;
  retryAfter: string | null | undefined;
  date: string | null | undefined;
  body: Uint8Array;
}

export type Exchange = (url: string, request: Outgoing) => Promise<Answer>;

/** An answer of Tidemark has at most 6 MB. */
const MAX_ANSWER_BYTES = 64 << 20;
/** As long as `fetch` keeps a connection. */
const IDLE_MS = 4000;

async function bodyOf(next: () => Promise<{ done?: boolean; value?: Uint8Array }>): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for (let chunk; (chunk = (await next()).value); chunks.push(chunk)) {
    if ((size += chunk.length) > MAX_ANSWER_BYTES) {
      throw new RangeError("The response is too large.");
    }
  }
  const whole = new Uint8Array(size);
  chunks.reduce((at, chunk) => (whole.set(chunk, at), at + chunk.length), 0);
  return whole;
}

const withFetch: Exchange = async (url, request) => {
  const response = await fetch(url, { ...request, redirect: "manual" });
  // Safari cannot iterate a body.
  const reader = response.body?.getReader();
  return {
    status: response.status,
    retryAfter: response.headers.get("retry-after"),
    date: response.headers.get("date"),
    body: reader ? await bodyOf(() => reader.read()) : new Uint8Array(),
  };
};

/** Does what `fetch` has no option for: it trusts only the certificates in a file, or avoids each proxy. */
function withNode(caFile: string | undefined, isDirect: boolean): Exchange {
  let ca: Buffer | undefined;
  let agent: Https.Agent | undefined;
  return async (url, { body, ...options }) => {
    // Unlike an import, getBuiltinModule does not trouble a bundler for browsers.
    const { request, Agent } = process.getBuiltinModule(`node:${new URL(url).protocol.slice(0, -1)}`) as typeof Https;
    ca ??= caFile ? await process.getBuiltinModule("node:fs/promises").readFile(caFile) : undefined;
    agent ??= isDirect ? new Agent({ keepAlive: true, timeout: IDLE_MS }) : undefined;
    return new Promise((resolve, reject) => {
      request(url, { ...options, ca, agent }, (response) => {
        const [status, retryAfter] = [response.statusCode ?? 0, response.headers["retry-after"]];
        const { date } = response.headers;
        const chunks = response[Symbol.asyncIterator]();
        bodyOf(() => chunks.next()).then((body) => resolve({ status, retryAfter, date, body }), reject);
      })
        .on("error", reject)
        .end(body);
    });
  };
}

export function exchangeFor(url: string, caFile: string | undefined): Exchange {
  const { protocol, hostname } = new URL(url);
  const hasProxy = ["HTTP_PROXY", "HTTPS_PROXY"].some((name) => variable(name) ?? variable(name.toLowerCase()));
  const isDirect = hasProxy && THIS_MACHINE.test(hostname) && Boolean(process.versions?.node);
  const ca = protocol === "https:" ? caFile : undefined;
  return ca || isDirect ? withNode(ca, isDirect) : withFetch;
}
