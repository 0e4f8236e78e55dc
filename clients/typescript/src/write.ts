/** Writes records: in requests that each have an idempotency key, and one request at a time, so that keys keep order. */

import type * as Api from "./api-types.ts";
import { asSent, bodyOf, copyOf, type Encoding, type Entry, entryOf, givenBack, sizeOf } from "./encoder.ts";
import { randomText } from "./encoding.ts";
import { messageOf, TidemarkError, warn } from "./errors.ts";
import { hasTimeToRetry, type Http, pauseMs, sleep } from "./http.ts";
import { type NewRecord, type Position, TopicRecord } from "./records.ts";

export const MAX_RECORDS = 5000;
/** Kafka's default for a batch. A topic that allows less makes the requests smaller. */
export const BATCH_BYTES = 1 << 20;
/** At most what a batch needs beside its records. */
const BATCH_FRAME_BYTES = 64;

const OTHER_VERSION =
  "An earlier call with this idempotency key stored different bytes." +
  " They may be this record, encoded with an earlier version of its schema.";
const OTHER_RECORD =
  "A record was not stored, because an earlier call with this idempotency key stored a different record in its place.";
const SAME_EVENT = " If it is the same event again, it is stored already. Only a new event needs a new key.";
const OTHER_NUMBER = "An earlier call with this idempotency key had a different number of records.";

type Failure = [Entry, TidemarkError];

export type Many = Iterable<NewRecord | TopicRecord> | AsyncIterable<NewRecord | TopicRecord>;

/** The partition and the offset are read only for a record that was stored, which has them. */
export type Report = Api.RecordReport & Pick<Api.StoredRecord, "partition_id" | "offset">;

/** A write has stopped. Records are numbered from 0, in the order in which the call or the producer took them. */
export class WriteError extends TidemarkError {
  override name = "WriteError";
  /** The records that this call has certainly not stored, each with the reason. */
  readonly refused: ReadonlyMap<number, string>;
  /** The records that may or may not be stored. */
  readonly unknown: readonly number[];
  /** The key with which to repeat the whole call. Undefined if the call sent no key, or several generated keys. */
  readonly idempotencyKey: string | undefined;
  readonly #records: ReadonlyMap<number, NewRecord>;
  readonly #taken: number;

  /** @internal */
  constructor(
    cause: TidemarkError,
    taken: number,
    refused: Map<number, string>,
    unknown: number[],
    records: Map<number, NewRecord>,
    advice: string,
  ) {
    const counts = `${taken - records.size} stored, ${refused.size} refused, ${unknown.length} unknown`;
    super(`${cause.message} (Records: ${counts}.)${advice}`, cause.status, cause.kafkaError);
    this.refused = refused;
    this.unknown = unknown;
    this.#records = records;
    this.#taken = taken;
  }

  /** The records that are stored. */
  get stored(): number[] {
    return Array.from({ length: this.#taken }, (_, number) => number).filter((number) => !this.#records.has(number));
  }

  /** The refused and the unknown records themselves. */
  get records(): ReadonlyMap<number, NewRecord> {
    return this.#records;
  }
}

/** An earlier call has used this idempotency key for other records, or for another version of their schema. */
export class IdempotencyKeyReused extends WriteError {
  override name = "IdempotencyKeyReused";
}

export function requireMany(records: Many): Many {
  if (typeof records !== "object" || !(records && (Symbol.iterator in records || Symbol.asyncIterator in records))) {
    throw new TypeError("writeAll takes many records, such as an array. For one, call write.");
  }
  return records;
}

/** A 400 with Kafka's error is about the request, such as a key that was used for other records. */
const blamesARecord = ({ status, kafkaError }: TidemarkError): boolean =>
  status === 413 || status === 422 || (status === 400 && !kafkaError);

/** Returns whether the record has only failed because of another one. */
const isInnocent = (error: TidemarkError): boolean => error.kafkaError === "OPERATION_NOT_ATTEMPTED";

/** Returns whether only the request is too large. A gateway says that with a bare status. */
const isOnlyTooMany = ({ status, fields }: TidemarkError): boolean =>
  fields.error_name ? fields.error_name === "TOO_MANY_RECORDS" : status === 413;

/**
 * Sends the requests of one call or producer. Stops for good at the first record that is not stored.
 *
 * With the caller's key, the key of a request has its number. So a repeated call must send the same requests.
 */
export class Writer {
  cause: TidemarkError | undefined;
  protected readonly http: Http;
  protected readonly path: string;
  protected readonly failed = new Map<number, NewRecord>();
  readonly #sendsKeys: boolean;
  protected readonly ownKey: string | undefined;
  readonly #hasFixedSize: boolean;
  readonly #refused = new Map<number, string>();
  readonly #unknown: number[] = [];
  #requests = 0;
  #batchBytes: number;
  #hasWarned = false;
  #keyOfCall: string | undefined;
  protected mayRepeatACall: boolean;
  protected hasMetEarlierCall = false;
  #isKeyReused = false;
  #hasKeyOtherRecords = false;
  #culprit: number | undefined;
  #isOtherRecord = false;
  #firstReport = "";
  #untaken = "";

  constructor(http: Http, path: string, idempotencyKey: string | boolean = true, batchBytes?: number) {
    this.http = http;
    this.path = `${path}/records`;
    this.#sendsKeys = idempotencyKey !== false;
    this.ownKey = typeof idempotencyKey === "boolean" ? undefined : String(idempotencyKey);
    if (this.ownKey !== undefined && !/^[!-~]{1,200}$/.test(this.ownKey)) {
      throw new RangeError("An idempotency key must have 1 to 200 ASCII characters, without spaces.");
    }
    if (batchBytes !== undefined && !(batchBytes > 0 && batchBytes <= BATCH_BYTES)) {
      throw new RangeError(`batchBytes must be 1 to ${BATCH_BYTES}.`);
    }
    this.#keyOfCall = this.ownKey;
    this.mayRepeatACall = this.ownKey !== undefined;
    this.#hasFixedSize = batchBytes !== undefined;
    this.#batchBytes = batchBytes === undefined ? BATCH_BYTES : batchBytes - BATCH_FRAME_BYTES;
  }

  /** Returns the number of records. */
  async writeAll(records: Many, encoding: Encoding): Promise<number> {
    requireMany(records);
    const waiting: Entry[] = [];
    let taken = 0;
    let size = 0;
    let bad: [NewRecord, unknown] | undefined;
    // Returns true, or else a promise of whether to go on. An await for each record would halve the rate.
    const add = (given: NewRecord | TopicRecord): true | Promise<boolean> => {
      const number = taken++;
      let record = given as NewRecord;
      try {
        if (given instanceof TopicRecord) {
          record = copyOf(given, encoding);
        }
        const entry = entryOf(number, record, encoding);
        size += entry.size;
        return (waiting.push(entry) < MAX_RECORDS && size < this.#batchBytes) || storeBatch();
      } catch (problem) {
        bad = [record, problem];
        return Promise.resolve(false);
      }
    };
    const storeBatch = async (): Promise<boolean> => {
      await this.store(this.take(waiting));
      size = sizeOf(waiting);
      return !this.cause;
    };
    try {
      if (Symbol.asyncIterator in records) {
        for await (const record of records) {
          if (!(await add(record))) break;
        }
      } else {
        for (const record of records) {
          const goesOn = add(record);
          if (goesOn !== true && !(await goesOn)) break;
        }
      }
    } finally {
      // If the iterator has failed, the caller can rely on what it has yielded, unless this throws a WriteError.
      // But a request that ends before a bad record would use up the caller's key.
      const hasStopped = bad ?? this.cause;
      while (waiting.length && !(bad && this.ownKey)) {
        await storeBatch();
      }
      if (bad) {
        this.refuse(taken - 1, ...bad);
      }
      this.giveUp(waiting, "another record in its request");
      this.throwFailure(hasStopped ? this.giveUpRest(records, encoding, taken) : taken);
    }
    return taken;
  }

  /** Fails the rest of an array or a set, and returns the number of its records. Another source may not begin again. */
  protected giveUpRest(records: Many, encoding: Encoding, taken: number): number {
    if (!(Array.isArray(records) || records instanceof Set)) {
      this.#untaken = ` Any records after the first ${taken} were not taken from their source.`;
      return taken;
    }
    const unsent = new TidemarkError("It was not sent, because an earlier record has failed.");
    for (const given of [...(records as Iterable<NewRecord | TopicRecord>)].slice(taken)) {
      let record = given as NewRecord;
      try {
        record = given instanceof TopicRecord ? copyOf(given, encoding) : given;
      } catch {
        // The call that writes this record again throws that error. Here it would hide the WriteError.
      }
      this.fail(taken++, record, unsent);
    }
    return taken;
  }

  position(): Position {
    const report = this.http.parse(this.#firstReport) as Report;
    const place = { partition: report.partition_id, offset: report.offset };
    return this.mayRepeatACall && this.hasMetEarlierCall ? { ...place, repeated: true } : place;
  }

  /** Takes the records of one request. */
  take(waiting: Entry[]): Entry[] {
    let size = 0;
    const end = waiting.findIndex((entry, i) => (size += entry.size) > this.#batchBytes || i === MAX_RECORDS);
    return waiting.splice(0, end < 0 ? waiting.length : Math.max(1, end));
  }

  /** Resolves when each record is stored, or has failed. */
  async store(batch: Entry[]): Promise<void> {
    const deadline = this.http.deadline();
    for (let attempt = 1; !this.cause; attempt++) {
      const failures = await this.#send(batch, deadline);
      batch = failures.map(([entry]) => entry);
      const errors = failures.map(([, error]) => error);
      const isKnown = !errors.some((error) => error.mayHaveApplied);
      const pause = pauseMs(attempt);
      const blamed = failures.filter(([, error]) => !isInnocent(error));
      const others = failures.filter(([, error]) => isInnocent(error)).map(([entry]) => entry);
      if (blamed.length && others.length && blamed.every(([, error]) => this.#maySkip(error))) {
        // The API stores nothing of a request with a refused record, so the others are sent again without it.
        await this.store(others);
        return this.#failAll(blamed);
      }
      if (isKnown && batch.length > 1 && this.#mayHalve(errors)) {
        return this.#halve(batch, errors);
      }
      if (
        !batch.length ||
        !isKnown ||
        !errors.every((error) => error.isTemporary) ||
        !hasTimeToRetry(pause, deadline)
      ) {
        return this.#failAll(failures);
      }
      await sleep(pause);
    }
    this.giveUp(batch, "an earlier record");
  }

  throwFailure(taken: number): void {
    if (this.cause) {
      throw Object.assign(this.failure(this.cause, taken), { idempotencyKey: this.#keyOfCall });
    }
  }

  protected failure(cause: TidemarkError, taken: number): WriteError {
    const Kind = this.#isKeyReused ? IdempotencyKeyReused : WriteError;
    if (taken === 1 && this.#isOtherRecord) {
      return new Kind(cause, taken, this.#refused, [], this.failed, SAME_EVENT);
    }
    // An earlier call may have stored what this one could not.
    const refused = this.hasMetEarlierCall ? new Map<number, string>() : this.#refused;
    const unknown = this.hasMetEarlierCall ? [...this.failed.keys()].sort((a, b) => a - b) : this.#unknown;
    const doubt = this.mayRepeatACall ? ", but an earlier one with its key may have" : "";
    const nothing = this.ownKey && refused.size === taken ? ` This call stored nothing${doubt}.` : "";
    const advice = nothing + this.#untaken + this.#wayOn(cause, taken, !unknown.length);
    return new Kind(cause, taken, refused, unknown, this.failed, advice);
  }

  /** Names one way on, which stores no record twice. */
  #wayOn(cause: TidemarkError, taken: number, isCertain: boolean): string {
    if (this.#hasKeyOtherRecords) {
      return " Read the topic, and write only the missing records, with a new key.";
    }
    const advice = this.#culprit === undefined ? " Fix the cause" : ` Fix or omit record ${this.#culprit}`;
    const isPartial = isCertain && this.failed.size < taken;
    if (!this.ownKey || taken === 1) {
      return isPartial ? `${advice}, and write only the records that are not stored.` : "";
    }
    // Without the bad record, a repeated call may cut the stored records into other requests.
    return isPartial && [400, 404, 413, 422].includes(cause.status ?? 0)
      ? `${advice}, and write only the records that are not stored, with a new key.`
      : `${advice}, and repeat the whole call with the same key.`;
  }

  /** The cause is the first error of a record that has not only failed because of another one. */
  #failAll(failures: Failure[]): void {
    const [first, second] = failures.filter(([, error]) => !isInnocent(error));
    if (first) {
      this.cause = first[1];
      this.#culprit = !second && blamesARecord(first[1]) ? first[0].number : undefined;
    }
    failures.forEach(([entry, error]) => this.fail(entry.number, asSent(entry), error));
  }

  /** Returns whether the other records of a request are still stored if one is refused with this error. */
  #maySkip(error: TidemarkError): boolean {
    // With the caller's key, a repeated call with the corrected record would store the others again.
    return !this.ownKey && (error.status === 404 || (error.status === 422 && !this.#sendsKeys));
  }

  #mayHalve(errors: TidemarkError[]): boolean {
    // When a bad record is mended, a repeated call needs no halves. It would store their records again.
    return this.ownKey ? !this.#hasFixedSize && errors.every(isOnlyTooMany) : errors.some(blamesARecord);
  }

  /** One bad record fails its whole batch. Halving finds it, and also finds the size that the topic allows. */
  async #halve(batch: Entry[], errors: TidemarkError[]): Promise<void> {
    if (errors.some((error) => error.status === 413)) {
      this.#batchBytes = Math.min(this.#batchBytes, Math.floor(sizeOf(batch) / 2));
    }
    for (const half of [batch.slice(0, batch.length >> 1), batch.slice(batch.length >> 1)]) {
      while (half.length) {
        await this.store(this.take(half));
      }
    }
  }

  /** Returns the records that are not known to be stored. */
  async #send(batch: Entry[], deadline: number): Promise<Failure[]> {
    const headers: Record<string, string> = this.#sendsKeys ? { "idempotency-key": this.nextKey() } : {};
    try {
      const answer = await this.http.write(this.path, bodyOf(batch), batch.length, {
        headers,
        repeatable: this.#sendsKeys,
        deadline,
      });
      if (answer.includes('"runs":')) {
        this.#noteRuns(answer, batch.length);
        return [];
      }
      const lines = answer.trimEnd().split("\n");
      this.noteAnswer(answer, lines[0] ?? "");
      if (lines.length !== batch.length) {
        throw this.http.strangeAnswer();
      }
      return batch.flatMap((entry, i): Failure[] => {
        const problem = this.#problem(lines[i] ?? "");
        return problem ? [[entry, problem]] : [];
      });
    } catch (problem) {
      const error = problem instanceof TidemarkError ? problem : this.http.strangeAnswer();
      error.isTemporary = false;
      return batch.map((entry) => [entry, error]);
    }
  }

  /** A binary request gets runs of offsets instead of reports if all its records are stored. */
  #noteRuns(answer: string, recordCount: number): void {
    const { runs } = this.http.parse(answer) as { runs: Api.StoredRun[] };
    if (runs.reduce((sum, run) => sum + run.record_count, 0) !== recordCount) {
      throw this.http.strangeAnswer();
    }
    this.noteAnswer(answer, JSON.stringify(runs[0]));
    runs.forEach((run) => this.#warnOnce(run.warning));
  }

  #warnOnce(warning: string | undefined): void {
    if (warning && !this.#hasWarned) {
      this.#hasWarned = true;
      warn(warning);
    }
  }

  protected nextKey(): string {
    this.#requests++;
    if (this.ownKey) {
      return `${this.ownKey}-${this.#requests}`;
    }
    const key = randomText();
    this.#keyOfCall = this.#requests === 1 ? key : undefined;
    return `${key}-1`;
  }

  protected noteAnswer(answer: string, firstReport: string): void {
    this.hasMetEarlierCall ||= this.ownKey !== undefined && answer.includes('"repeated":true');
    this.#firstReport = firstReport;
  }

  #problem(line: string): TidemarkError | undefined {
    const isPlain = line.startsWith('{"error_code":200,') && !line.includes('"warning":');
    return isPlain ? undefined : this.problemIn(this.http.parse(line) as Report);
  }

  protected problemIn(report: Report): TidemarkError | undefined {
    if (!report.error_code) {
      throw this.http.strangeAnswer();
    }
    if (report.content_differs) {
      this.#isKeyReused = this.#hasKeyOtherRecords = true;
      this.#isOtherRecord = (report.key?.schema_id ?? report.value?.schema_id) === undefined;
      return new TidemarkError(this.#isOtherRecord ? OTHER_RECORD : OTHER_VERSION, 409);
    }
    this.#warnOnce(report.warning);
    if (report.error_code === 200) {
      return undefined;
    }
    const isOtherNumber = report.error_name === "IDEMPOTENCY_KEY_REUSED";
    this.#isKeyReused ||= isOtherNumber;
    this.#hasKeyOtherRecords ||= isOtherNumber || report.error_name === "IDEMPOTENCY_KEY_HAS_RECORDS";
    this.hasMetEarlierCall ||= this.#hasKeyOtherRecords;
    const message = isOtherNumber ? OTHER_NUMBER : (report.message ?? "");
    const error = new TidemarkError(message, Math.floor(report.error_code / 100), report.kafka_error);
    error.fields = { ...report };
    error.mayHaveApplied = error.kafkaError === "REQUEST_TIMED_OUT" || error.status === 500;
    error.isTemporary = error.status === 503 || isInnocent(error);
    return error;
  }

  /** Fails a record that cannot be encoded. */
  protected refuse(number: number, record: NewRecord, problem: unknown): void {
    if (!this.cause) {
      this.#culprit = number;
    }
    this.fail(number, record, new TidemarkError(`The record cannot be written: ${messageOf(problem)}`));
  }

  protected giveUp(entries: Entry[], other: string): void {
    for (const entry of entries) {
      this.fail(entry.number, asSent(entry), new TidemarkError(`It was not sent, because ${other} has failed.`));
    }
  }

  protected fail(number: number, record: NewRecord, error: TidemarkError): void {
    this.cause ??= error;
    this.failed.set(number, record);
    if (record?.value !== undefined) {
      givenBack.add(record);
    }
    if (error.mayHaveApplied) {
      this.#unknown.push(number);
    } else {
      this.#refused.set(number, error.message);
    }
  }
}
