/** Writes records on a condition: in one request, so that all are stored, or none. */

import { basisOf, type Condition } from "./condition.ts";
import { asSent, copyOf, type Encoding, type Entry, entryOf, lineOf } from "./encoder.ts";
import { parseExactly, randomText, toJson } from "./encoding.ts";
import { TidemarkError } from "./errors.ts";
import type { Http } from "./http.ts";
import { type NewRecord, TopicRecord } from "./records.ts";
import { type Many, type Report, requireMany, WriteError, Writer } from "./write.ts";

const MAX_RECORDS = 1000;
const CONFLICT = 41200;
const UNFINISHED_CHECK = 40901;
/** The answers of the check. The server begins it only if the idempotency key has stored nothing. */
const AFTER_KEY_LOOKUP: unknown[] = [CONFLICT, UNFINISHED_CHECK, 41601, 41602, 50301];

interface Line {
  key?: { data: string; subject?: string };
  partition_id?: number;
}

/** Nothing was stored, because a conflicting record was written first. Read again before you retry. */
export class Conflict extends WriteError {
  override name = "Conflict";
  /** The position of the conflicting record. */
  readonly partition: number;
  readonly offset: number;

  /** @internal */
  constructor(cause: TidemarkError, records: Map<number, NewRecord>) {
    super(cause, records.size, new Map([...records.keys()].map((n) => [n, cause.message])), [], records, "");
    this.partition = Number(cause.fields.partition_id);
    this.offset = Number(cause.fields.offset);
  }
}

export class ConditionalWriter extends Writer {
  constructor(http: Http, path: string, idempotencyKey: string | boolean = true) {
    // The program can repeat the call with this key if the outcome is unknown.
    super(http, path, typeof idempotencyKey === "boolean" ? randomText() : idempotencyKey);
    this.mayRepeatACall = typeof idempotencyKey !== "boolean";
  }

  async writeUnlessChanged(topic: string, records: Many, encoding: Encoding, given: unknown): Promise<number> {
    const basis = basisOf(given);
    const batch = await this.#encodeAll(records, encoding);
    if (!batch.length) {
      return 0;
    }
    const lines = batch.map((entry) => parseExactly(lineOf(entry)) as Line);
    const { fields, partition } = basis({
      topic,
      // The bytes of a key with a schema are not known here, so it equals no other.
      keys: new Set(lines.map(({ key }) => (key?.subject === undefined ? key?.data : toJson(key)))),
      partitions: new Set(lines.map((line) => line.partition_id ?? undefined)),
    });
    const entries = lines.map((line, n) => ({ ...line, id: String(n), partition_id: partition }));
    try {
      const reports = this.#reports(await this.#answer(entries, fields), batch.length);
      batch.forEach((entry, n) => {
        const problem = this.problemIn(reports[n] as Report);
        if (problem) this.fail(n, asSent(entry), problem);
      });
    } catch (problem) {
      const error = problem instanceof TidemarkError ? problem : this.http.strangeAnswer();
      batch.forEach((entry) => this.fail(entry.number, asSent(entry), error));
    }
    this.throwFailure(batch.length);
    return batch.length;
  }

  protected override failure(cause: TidemarkError, taken: number): WriteError {
    if (cause.fields.error_code === CONFLICT) {
      return new Conflict(cause, this.failed);
    }
    const advice = ` Do not read and decide again. Repeat this call with the idempotency key ${this.ownKey}.`;
    return cause.mayHaveApplied
      ? new WriteError(cause, taken, new Map(), [...this.failed.keys()], this.failed, advice)
      : super.failure(cause, taken);
  }

  async #encodeAll(records: Many, encoding: Encoding): Promise<Entry[]> {
    const batch: Entry[] = [];
    for await (const given of requireMany(records)) {
      if (batch.length === MAX_RECORDS) {
        throw new RangeError(`A write with unlessChanged is one request, so it takes at most ${MAX_RECORDS} records.`);
      }
      const record = given instanceof TopicRecord ? copyOf(given, encoding) : given;
      try {
        batch.push(entryOf(batch.length, record, encoding));
      } catch (problem) {
        this.refuse(batch.length, record, problem);
        this.giveUp(batch, "another record in its request");
        this.throwFailure(this.giveUpRest(records, encoding, batch.length + 1));
      }
    }
    return batch;
  }

  #reports(answer: string, count: number): Report[] {
    type Entries = (Report & { id: string })[];
    const { successes, failures } = this.http.parse(answer) as { successes: Entries; failures: Entries };
    const reports = [...successes.map((each) => ({ ...each, error_code: 200 })), ...failures];
    if (reports.length !== count) {
      throw this.http.strangeAnswer();
    }
    reports.sort((a, b) => Number(a.id) - Number(b.id));
    this.noteAnswer(answer, toJson(reports[0]));
    return reports;
  }

  /** Goes on after each unfinished check. */
  async #answer(entries: object[], condition: Condition["fields"]): Promise<string> {
    const headers = { "idempotency-key": this.nextKey() };
    for (let mayHaveApplied = false; ;) {
      try {
        return await this.http.write(`${this.path}:batch`, toJson({ entries, condition }), 0, { headers });
      } catch (error) {
        if (!(error instanceof TidemarkError)) {
          throw error;
        }
        const { error_code: code, partition_id, offset } = error.fields;
        this.mayRepeatACall &&= !AFTER_KEY_LOOKUP.includes(code);
        const isUnanswered = !error.status || error.status === 429 || error.status >= 500;
        mayHaveApplied ||= error.mayHaveApplied || (this.mayRepeatACall && isUnanswered);
        // After a conflict, no earlier try can be stored any more.
        error.mayHaveApplied = mayHaveApplied && code !== CONFLICT;
        if (code !== UNFINISHED_CHECK) {
          throw error;
        }
        const reached = { partition_id: Number(partition_id), offset: Number(offset) };
        condition = { ...condition, end_offset: undefined, end_offsets: [reached] };
      }
    }
  }
}
