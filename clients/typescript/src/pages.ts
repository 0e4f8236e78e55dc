/** Fetches the pages of a read. */

import type * as Api from "./api-types.ts";
import { parseBinaryPage } from "./binary-page.ts";
import type { Query } from "./cursor.ts";
import { toJson } from "./encoding.ts";
import { messageOf, warn } from "./errors.ts";
import { type Http, isOutage, OUTAGE_PAUSE_MS, sleep } from "./http.ts";
import { type Fields, FORMATS } from "./records.ts";

/** The binary form of a page has no `kind`. */
export interface Page extends Omit<Api.RecordPage, "kind" | "data"> {
  kind?: Api.RecordPage["kind"];
  data: Fields[];
}

export const heldBackOf = ({ held_back: held = [] }: Page): Map<number, number> =>
  new Map(held.filter((each) => each.may_be_in_range).map((each) => [each.partition_id, each.offsets]));

export interface PageSettings {
  maxWaitMs?: number;
  keepTrying?: boolean;
  signal?: AbortSignal;
  split?: string;
}

export class Pages {
  readonly #http: Http;
  readonly #path: string;
  readonly #settings: PageSettings;
  readonly #headers: Record<string, string>;
  /** Turns false for good when a record needs the JSON form. */
  #takesBinary = true;
  #ahead: { request: string; page: Promise<Page | undefined>; end: () => void } | undefined;

  constructor(http: Http, topicPath: string, settings: PageSettings) {
    this.#http = http;
    this.#path = `${topicPath}/records:read`;
    this.#settings = settings;
    // A server lets requests of the lowest priority wait, so that writes keep their places.
    this.#headers = settings.split === undefined ? {} : { priority: "u=7" };
  }

  async fetch(request: Query, mayWait: boolean, mayBeBinary = false): Promise<Page> {
    const found = this.#ahead?.request === toJson(request) ? await this.#ahead.page : undefined;
    this.close();
    if (found) {
      return found;
    }
    for (;;) {
      try {
        const binary = mayBeBinary && this.#takesBinary ? await this.#tryBinary(request) : undefined;
        const waitMs = mayWait ? (this.#settings.maxWaitMs ?? 0) : 0;
        return binary ?? (await this.#request(request, waitMs, this.#settings.signal));
      } catch (error) {
        if (!(this.#settings.keepTrying && isOutage(error))) {
          throw error;
        }
        warn(`The follower continues after this error: ${messageOf(error)}`);
        await sleep(OUTAGE_PAUSE_MS, this.#settings.signal);
      }
    }
  }

  /** If this fails, `fetch` makes the request itself, and so reports the error. */
  fetchAhead(request: Query): void {
    const over = new AbortController();
    const end = (): void => over.abort();
    this.#settings.signal?.addEventListener("abort", end, { signal: over.signal });
    const page = (
      this.#takesBinary ? this.#binary(request, over.signal) : this.#request(request, 0, over.signal)
    ).catch(() => undefined);
    this.#ahead = { request: toJson(request), page, end };
  }

  /** Ends the request for the page ahead. */
  close(): void {
    this.#ahead?.end();
    this.#ahead = undefined;
  }

  /** A record can need JSON, and a gateway can reject the binary format. The request for JSON reports other errors. */
  async #tryBinary(request: Query): Promise<Page | undefined> {
    try {
      return await this.#binary(request, this.#settings.signal);
    } catch (error) {
      if (isOutage(error)) {
        throw error;
      }
      return undefined;
    }
  }

  async #binary(request: Query, signal: AbortSignal | undefined): Promise<Page> {
    this.#takesBinary = false;
    const settings = { signal, headers: { ...this.#headers, accept: "application/octet-stream" } };
    const answer = await this.#http.bytes("POST", this.#path, toJson({ ...FORMATS, ...request }), settings);
    // A gateway can drop the header.
    if (answer[0] !== 0) return this.#checked(this.#http.parse(new TextDecoder().decode(answer)));
    const page = parseBinaryPage(answer);
    this.#takesBinary = true;
    return page;
  }

  async #request(request: Query, waitMs: number, signal: AbortSignal | undefined): Promise<Page> {
    const body = { ...FORMATS, ...request, max_wait_ms: waitMs || undefined };
    const deadline = this.#http.deadline(waitMs);
    return this.#checked(await this.#http.json("POST", this.#path, body, { signal, deadline, headers: this.#headers }));
  }

  #checked(answer: unknown): Page {
    const page = answer as Page | undefined;
    if (page?.kind !== "KafkaRecordPage") {
      throw this.#http.strangeAnswer();
    }
    this.#takesBinary &&= !page.data.some((fields) => fields.decoded_value ?? fields.decoded_key);
    return page;
  }
}
