/** Turns `unlessChanged` into the condition of a request. */

import type * as Api from "./api-types.ts";
import { type Cursor, KEYS } from "./cursor.ts";
import { toBase64 } from "./encoding.ts";
import type { Page } from "./pages.ts";

/** What the records of a write name. Keys are in base64. Undefined stands for a record without a key, or a partition. */
export interface Target {
  topic: string;
  keys: Set<string | undefined>;
  partitions: Set<number | undefined>;
}

export interface Condition {
  fields: Api.WriteCondition;
  /** Undefined lets the key choose it. */
  partition: number | undefined;
}

export type Basis = (target: Target) => Condition;

/** The witness of each read. */
export const witnesses = new WeakMap<object, Witness>();

export function basisOf(given: unknown): Basis {
  const witness = witnesses.get(given as object);
  if (witness) {
    return (target) => witness.condition(target);
  }
  // A version that is missing must not turn into a write without a condition.
  if (typeof given !== "number" || !Number.isSafeInteger(given) || given < -1) {
    throw new RangeError(
      "unlessChanged accepts the result of read, or the last offset that you have seen, or -1 if you have seen none." +
        ` It does not accept ${given === null || typeof given === "number" ? given : typeof given}.`,
    );
  }
  return (target) => {
    const [partition, lacksKey] = [partitionOf(target, undefined), target.keys.has(undefined)];
    if (lacksKey && partition === undefined) {
      throw new RangeError("With an offset in unlessChanged, specify a key or a partition.");
    }
    return { fields: { scope: lacksKey ? "partition" : "key", end_offset: given + 1 }, partition };
  };
}

function partitionOf({ partitions }: Target, wanted: number | undefined): number | undefined {
  const [first, second] = [...new Set([...partitions, wanted])].filter((each) => each !== undefined);
  if (second !== undefined) {
    throw new RangeError(
      "A condition covers one partition, but the write goes to another one. Omit the partition from the write.",
    );
  }
  return first;
}

/** What a read has seen. It vouches only for that. */
export class Witness {
  hasEnded = false;
  hasGivenARecord = false;
  hasLost = false;
  readonly #start: Cursor;
  readonly #isSplit: boolean;
  readonly #hasKey: boolean;
  readonly #partitions: Set<number>;
  readonly #keys = new Set<string>();
  #ends: Pick<Page, "end_offsets" | "topic_id"> = {};

  constructor(start: Cursor, isSplit: boolean) {
    this.#start = start;
    this.#isSplit = isSplit;
    this.#hasKey = KEYS.some((name) => start.query[name] !== undefined);
    this.#partitions = new Set(Object.keys(start.seen).map(Number));
  }

  see({ data, end_offsets, topic_id }: Page): void {
    if (end_offsets) {
      this.#ends = { end_offsets, topic_id };
    }
    for (const { partition_id: partition, key } of this.#hasKey ? data : []) {
      this.#partitions.add(partition);
      this.#keys.add(key.type === "BINARY" ? (key.data ?? "") : toBase64(key.data ?? ""));
    }
  }

  condition(target: Target): Condition {
    const flaw = this.#flaw(target);
    if (flaw) {
      throw new RangeError(`The read in unlessChanged ${flaw}.`);
    }
    const hasKey = this.#hasKey;
    const all = this.#ends.end_offsets ?? [];
    const [found, other] = hasKey ? this.#partitions : all.map((each) => each.partition_id);
    if (other !== undefined) {
      const advice = hasKey ? "All writers of a key must choose the same partition" : "Specify a key or a partition";
      throw new RangeError(`The read in unlessChanged has several partitions, and a condition covers one. ${advice}.`);
    }
    const partition = partitionOf(target, found);
    const ends = all.filter((each) => (partition ?? each.partition_id) === each.partition_id);
    return { fields: { scope: hasKey ? "key" : "partition", ...this.#ends, end_offsets: ends }, partition };
  }

  #flaw(target: Target): string | undefined {
    const { topic, query } = this.#start;
    if (topic !== target.topic) {
      return `is for the topic ${topic}, not ${target.topic}`;
    }
    if (this.#isSplit) {
      return "covers only a split, so it has not seen all records";
    }
    if (
      (query.to ?? query.search ?? query.regex ?? query.exclude ?? query.where ?? query.filters) !== undefined ||
      query.isolation_level !== "read_committed"
    ) {
      return "must read committed records, and have no end, search or filters";
    }
    if (query.order && !this.#start.caught_up) {
      return "goes backward from a cursor, so it has not seen the newest records. Pass the first read";
    }
    if (this.hasLost) {
      return "has lost records";
    }
    if (!(this.hasEnded || (query.order && this.hasGivenARecord))) {
      return "has not reached its end. Only a newest-first read may stop after a record";
    }
    if (!this.#hasKey) {
      return undefined;
    }
    const [key] = target.keys;
    const asked = query.exact_key ?? toBase64(query.key as string);
    if (target.keys.size > 1 || (asked !== key && query.key !== `base64:${key}`)) {
      return "selects one key, so each record of the write must have that key, and the key cannot have a schema";
    }
    return [...this.#keys].some((each) => each !== key)
      ? "has found the key in a different encoding, such as with quotes or a schema." +
          " A condition would miss those records"
      : undefined;
  }
}
