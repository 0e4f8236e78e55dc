/** Reads time ranges page by page, and follows a topic. */

import { Witness, witnesses } from "./condition.ts";
import { type Cursor, ENDED, NO_CURSOR, PageCursors, type Query, textOf, unseenFrom, unseenTo } from "./cursor.ts";
import { toJson } from "./encoding.ts";
import { RecordsLost, TidemarkError, warnOnce } from "./errors.ts";
import { sleep } from "./http.ts";
import { heldBackOf, type Page, type Pages } from "./pages.ts";
import { type Form, TopicRecord } from "./records.ts";

const PAUSE_MS = 1000;
const SECOND_LOOP =
  "A read can be iterated only once, because a second loop would miss records. Keep them in an array, or read again.";

export interface ReaderOptions {
  /** Receives the offsets that retention deleted before the read reached them. Without it, the read throws. */
  onLost?: (lost: RecordsLost) => unknown;
  /** Ends the read, which then throws the signal's reason. */
  signal?: AbortSignal;
}

/** The records of `read` or `follow`. A loop continues after `next()` or a `break`, and `return()` ends the read. */
export interface Records<V = unknown> extends AsyncGenerator<TopicRecord<V>, void> {
  /**
   * A string with which `read` or `follow` resumes after the last record that was returned. It also advances while no
   * record matches. The cursor of a newest-first read is only valid for another newest-first read.
   */
  readonly cursor: string;
  /** Resolves once the position of "latest" has been determined. Every record written after that is returned. */
  readonly ready: Promise<void>;
  /**
   * For each partition, how many offsets the read omits because a transaction is open. It includes only partitions
   * whose omitted records may be in the time range, and is empty until the iteration has started.
   */
  readonly heldBack: ReadonlyMap<number, number>;
  /** How many records the read has skipped so far, because it could not parse them or compare their value. */
  readonly uncompared: number;
}

type Settings = ReaderOptions & { form: Form; follows: boolean; limit?: number; split?: string };

export class Reader<V> {
  readonly #pages: Pages;
  readonly #settings: Settings;
  /** Forwards, only the API's own following gives a token at the end. */
  readonly #canResume: boolean;
  readonly #witness: Witness;
  #start: Cursor;
  #cursors: PageCursors | undefined;
  /** How many records of the page are done. */
  #done = 0;
  #left: number;
  /** How many records were not new. Backwards, only those since the last new one count. */
  #skipped = 0;
  #pagesWithRecords = 0;
  /** A read is closed if an error or `return()` has ended it early. */
  #state: "open" | "exhausted" | "closed" = "open";
  #hasLooped = false;
  #heldBack = new Map<number, number>();
  #uncompared = 0;

  constructor(pages: Pages, start: Cursor, settings: Settings) {
    this.#pages = pages;
    this.#start = start;
    this.#settings = settings;
    const isSplit = settings.split !== undefined;
    this.#witness = new Witness(start, isSplit);
    this.#canResume = !isSplit && (start.query.to === undefined || start.query.order !== undefined);
    this.#left = start.token === ENDED ? 0 : (settings.limit ?? Infinity);
  }

  records(): Records<V> {
    // The end must be the one at the call, and a generator begins later.
    const ready = this.#fixStart();
    // A program that does not await it gets the error from the loop.
    ready.catch(() => undefined);
    const cursor = { get: () => this.#cursor() };
    const heldBack = { get: () => this.#heldBack };
    const loop = (): AsyncIterableIterator<TopicRecord<V>, void> => {
      // A loop over a read that has ended would look like one over an empty read.
      if (this.#state === "closed" || (this.#state === "exhausted" && this.#hasLooped)) {
        throw new TidemarkError(SECOND_LOOP);
      }
      this.#hasLooped = true;
      return {
        next: () => records.next(),
        // A break calls this. It cancels the request for the next page, and leaves the read open for another loop.
        return: () => {
          this.#pages.close();
          return Promise.resolve({ done: true, value: undefined });
        },
        [Symbol.asyncIterator]() {
          return this;
        },
      };
    };
    const records = Object.defineProperties(this.#all(ready), {
      [Symbol.asyncIterator]: { value: loop },
      cursor,
      heldBack,
      uncompared: { get: () => this.#uncompared },
      ready: { value: ready },
    }) as Records<V>;
    witnesses.set(records, this.#witness);
    return records;
  }

  /** Replaces "latest" by the present end. The page there is always empty. */
  async #fixStart(): Promise<void> {
    if (this.#start.token === "latest") {
      const page = await this.#pages.fetch(this.#request("latest", Infinity), false);
      this.#start = { ...this.#start, token: page.next_page_token ?? null };
    }
  }

  #cursor(): string {
    if (!this.#canResume || this.#start.token === "latest") {
      throw new TidemarkError(
        this.#canResume ? "The start is not fixed yet. Await ready, or begin the loop." : NO_CURSOR,
      );
    }
    return textOf(this.#position());
  }

  #position(): Cursor {
    return this.#cursors?.after(this.#done) ?? this.#start;
  }

  async *#all(ready: Promise<void>): AsyncGenerator<TopicRecord<V>, void> {
    const { follows, signal } = this.#settings;
    let knowsTheEnd = false;
    try {
      await ready;
      while (this.#left > 0) {
        const start = this.#position();
        knowsTheEnd ||= start.caught_up === true;
        const mayBeBinary = this.#pagesWithRecords > 0 && !start.caught_up;
        const page = await this.#pages.fetch(this.#request(start.token, this.#left), start.token !== null, mayBeBinary);
        this.#begin(start, page);
        for (let record; this.#left > 0 && (record = this.#take(page)); this.#left--) {
          this.#witness.hasGivenARecord = true;
          yield record;
        }
        // An empty page is not the end.
        if (!page.next_page_token || (page.caught_up && knowsTheEnd && !follows)) {
          this.#witness.hasEnded = this.#left > 0;
          break;
        }
        if (page.caught_up && follows) {
          await sleep(page.retry_after_ms ?? PAUSE_MS, signal);
        }
      }
      this.#state = "exhausted";
    } finally {
      if (this.#state === "open") this.#state = "closed";
      this.#pages.close();
    }
  }

  /** The cursor moves into a page only when the program knows what was lost before it. */
  #begin(start: Cursor, page: Page): void {
    for (const { partition_id: partition, from_offset: from, to_offset: to } of page.lost ?? []) {
      const [first, end] = [Math.max(from, unseenFrom(start, partition)), Math.min(to, unseenTo(start, partition))];
      this.#lose(partition, first, end, "were deleted before the read reached them");
    }
    this.#uncompared += page.uncompared?.count ?? 0;
    checkUncompared(start, page);
    if (page.end_offsets) {
      this.#heldBack = heldBackOf(page);
    }
    this.#witness.see(page);
    [this.#start, this.#cursors, this.#done] = [start, new PageCursors(start, page), 0];
    // It begins when the program has gone on to a second page, so a small read costs no further request.
    const left = this.#left - page.data.length;
    if (page.data.length && ++this.#pagesWithRecords > 1 && page.next_page_token && !page.caught_up && left > 0) {
      this.#pages.fetchAhead(this.#request(page.next_page_token, left));
    }
  }

  #take(page: Page): TopicRecord<V> | undefined {
    for (let fields; (fields = page.data[this.#done]); this.#done++) {
      const { partition_id: partition, offset } = fields;
      this.#settings.signal?.throwIfAborted();
      if (offset < unseenFrom(this.#start, partition) || offset >= unseenTo(this.#start, partition)) {
        this.#skipped++;
      } else if (fields.too_large) {
        this.#lose(partition, offset, offset + 1, "are too large for HTTP, and only a Kafka client can read them");
      } else {
        if (this.#start.query.order) this.#skipped = 0;
        const cursors = this.#canResume ? this.#cursors : undefined;
        return new TopicRecord<V>(this.#start.topic, fields, this.#settings.form, cursors, ++this.#done);
      }
    }
    return undefined;
  }

  #request(token: string | null, left: number): Query {
    const { query } = this.#start;
    // Small pages would take long to pass what an earlier run has seen. Backwards they only double, because
    // each later step of a scroll would fetch a full page again.
    const limit = (query.order || !this.#skipped) && left < Infinity ? Math.max(left, this.#skipped) : undefined;
    return { ...query, follow: this.#canResume && !query.order, page_token: token ?? undefined, limit };
  }

  #lose(partition: number, from: number, to: number, reason: string): void {
    if (from < to) {
      this.#witness.hasLost = true;
      const lost = new RecordsLost(this.#start.topic, partition, from, to, reason);
      if (!this.#settings.onLost) {
        throw lost;
      }
      this.#settings.onLost(lost);
    }
  }
}

function checkUncompared({ topic, query }: Cursor, { uncompared }: Page): void {
  if (!uncompared) return;
  const { count, example } = uncompared;
  const mark = query.decimal_mark as string | undefined;
  const search = `on ${example.field}` + (mark ? ` with a decimal ${mark}` : "");
  if (example.expected === "fields") {
    warnOnce(
      `In ${topic}, the read skips records that might match, but could not be parsed or compared`,
      `: ${count} so far, such as ${toJson(example.value)}. Specify their format with parse.`,
    );
    return;
  }
  warnOnce(
    `In ${topic}, the filters ${search} skip records whose value could not be compared`,
    `: ${count} so far, such as ${toJson(example.value)}.`,
  );
}
