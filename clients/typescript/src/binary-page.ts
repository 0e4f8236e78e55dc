/** Reads the binary form of a page, which takes a third of the time of its JSON. docs/openapi.yaml has the format. */

import { textOrBytes, textsIn, toBase64 } from "./encoding.ts";
import type { Fields } from "./records.ts";

const TOO_LARGE = 4;
const HAS_FIELDS = 8;
const SCHEMA_HEADERS = ["__key_schema_id", "__value_schema_id"];
/** A zero, and the id of a schema. */
const SCHEMA_TAG_BYTES = 5;

/**
 * Returns the page as its JSON would give it. Only that form has decoded records, and the largest ones. So this throws if a
 * record may have a schema, or is too large.
 */
export function parseBinaryPage(page: Uint8Array): { data: Fields[] } {
  const view = new DataView(page.buffer, page.byteOffset, page.length);
  const textAt = textsIn(page);
  let at = 0;
  const number = (): number => view.getInt32((at += 4) - 4);
  const long = (): number => number() * 2 ** 32 + (number() >>> 0);
  const field = (): Uint8Array | null => {
    const length = number();
    return length < 0 ? null : page.subarray(at, (at += length));
  };
  const payload = (): Fields["key"] => {
    const length = number();
    if (length >= SCHEMA_TAG_BYTES && page[at] === 0) throw new RangeError("A record may have a schema.");
    const stored = length < 0 ? null : textAt(at, (at += length));
    return stored === null || typeof stored === "string"
      ? { type: "STRING", data: stored }
      : { type: "BINARY", data: toBase64(stored) };
  };
  const header = (): Fields["headers"][number] => {
    const [name, value] = [textOrBytes(field() ?? "") as string, field()];
    if (SCHEMA_HEADERS.includes(name)) throw new RangeError("A record has a schema.");
    return { name, value: value && toBase64(value) };
  };
  const progress = JSON.parse(textOrBytes(field() ?? "") as string) as object;
  const data: Fields[] = [];
  while (at < page.length) {
    const [partition_id, offset, timestamp] = [number(), long(), long()];
    const flags = view.getUint8(at++);
    if (flags & TOO_LARGE) throw new RangeError("A record is too large.");
    const record: Fields = { partition_id, offset, timestamp, key: payload(), value: payload(), headers: [] };
    for (let left = number(); left > 0; left--) record.headers.push(header());
    if (flags & HAS_FIELDS) record.fields = JSON.parse(textOrBytes(field() ?? "") as string) as Fields["fields"];
    data.push(record);
  }
  if (at !== page.length) throw new RangeError("The page is truncated.");
  return { ...progress, data };
}
