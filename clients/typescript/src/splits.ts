/** Cuts a read into parts that can be read side by side. The text of a split is the same in the clients of all languages. */

import type * as Api from "./api-types.ts";
import { type Cursor, decode, encode, KEYS, type Query } from "./cursor.ts";
import { TidemarkError } from "./errors.ts";
import { heldBackOf, type Page, type Pages } from "./pages.ts";

const SMALLEST_BYTES = 8 << 20;
const LARGEST_BYTES = 64 << 20;
/** With several splits for each reader, all readers end at about the same time. */
const SPLITS_FOR_EACH_READER = 4;

/** The strings for `read({ split })`, sorted by partition, and within a partition in the order of the read. */
export interface Splits extends Array<string> {
  /** Read at most this many splits at once, in all processes together. More can make writes fail. */
  readonly maxParallel: number;
  /** For each partition, how many offsets the splits omit because a transaction is open. */
  readonly heldBack: ReadonlyMap<number, number>;
}

type Plan = Page & Required<Pick<Api.RecordPage, "max_parallel" | "splits">>;

export async function findSplits(pages: Pages, topic: string, asked: Query): Promise<Splits> {
  const query = Object.fromEntries(Object.entries(asked).sort(([a], [b]) => (a < b ? -1 : 1)));
  const splitsOf = (tokens: (string | null)[], maxParallel: number, heldBack: Splits["heldBack"]): Splits => {
    const texts = tokens.map((token) => encode({ split: { topic, query, token } }));
    return Object.assign(texts, { maxParallel, heldBack });
  };

  // Only a page tells of the key index without a further right. With that index, splits would cost more than the chain.
  const first = KEYS.some((name) => query[name] !== undefined) && (await pages.fetch({ ...query, limit: 1 }, false));
  if (first && !first.max_parallel) {
    return splitsOf([null], 1, heldBackOf(first));
  }
  const tokens = await planTokens(pages, query);
  return splitsOf(tokens, tokens.maxParallel, tokens.heldBack);
}

/** Returns the page token of each split. */
export async function planTokens(pages: Pages, query: Query): Promise<Splits> {
  const fetch = async (options: Query): Promise<Plan> => (await pages.fetch({ ...query, ...options }, false)) as Plan;
  // This plan has one split, and estimates the size of the rest.
  let plan = await fetch({ split_bytes: SMALLEST_BYTES, limit: 1 });
  const [entries, heldBack] = [[...plan.splits], heldBackOf(plan)];
  const total = entries.reduce((sum, each) => sum + each.bytes, 0);
  const share = Math.floor(total / (plan.max_parallel * SPLITS_FOR_EACH_READER));
  const size = Math.min(Math.max(share, SMALLEST_BYTES), LARGEST_BYTES);
  while (plan.next_page_token) {
    plan = await fetch({ split_bytes: size, page_token: plan.next_page_token });
    entries.push(...plan.splits);
  }
  const tokens = entries.sort((a, b) => a.partition_id - b.partition_id).flatMap((each) => each.page_token ?? []);
  return Object.assign(tokens, { maxParallel: plan.max_parallel, heldBack });
}

export function parseSplit(topic: string, given: string): Cursor {
  const saved = decode<{ split?: Cursor }>(given)?.split;
  if (!saved?.query || saved.token === undefined) {
    throw new TidemarkError(
      "The split is not valid. Pass one of the strings from splits(), exactly as it was returned.",
    );
  }
  if (saved.topic !== topic) {
    throw new TidemarkError(`The split is for the topic ${saved.topic}, not for ${topic}.`);
  }
  return { topic, query: saved.query, token: saved.token, seen: {}, caught_up: saved.token === null };
}
