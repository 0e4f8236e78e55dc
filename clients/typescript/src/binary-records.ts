/** The binary body of a write. The operation `produceRecords` in docs/openapi.yaml describes the format. */

import { byteLength, fromBase64, writerInto } from "./encoding.ts";
import type { Fields } from "./records.ts";

/** Stands for a missing partition, timestamp, key or value. */
const NONE = -1;
/** The partition, the timestamp, the lengths of the key and the value, and the number of headers. */
const FRAME_BYTES = 4 + 8 + 4 + 4 + 4;
const MAX_PARTITION = 2 ** 31 - 1;

/** A string is stored as UTF-8. */
export type Data = string | Uint8Array | null;

/** The fields of a record other than its key and value, as in a JSON body. */
export interface Others {
  headers: Fields["headers"];
  timestamp: number | string | undefined;
  partition_id: number | undefined;
}

export interface BinaryRecord {
  key: Data;
  value: Data;
  others: Others | undefined;
}

/** Returns false for a record that needs JSON, because it has an invalid field or a time before July 1979. */
export function canExpress({ headers, timestamp, partition_id }: Others): boolean {
  const partition = partition_id ?? 0;
  return (
    Number.isInteger(partition) &&
    partition >= 0 &&
    partition <= MAX_PARTITION &&
    Number.isSafeInteger(timestamp ?? 0) &&
    headers.every(({ name }) => typeof name === "string" && name.isWellFormed())
  );
}

export function binaryBody(records: BinaryRecord[]): Uint8Array<ArrayBuffer> {
  let size = 4;
  for (const { key, value, others } of records) {
    size += FRAME_BYTES + byteLength(key ?? "") + byteLength(value ?? "");
    for (const header of others?.headers ?? []) {
      // Base64 is longer than its bytes, so the end of the body can stay unused.
      size += 8 + byteLength(header.name) + (header.value?.length ?? 0);
    }
  }
  const body = new Uint8Array(size);
  const view = new DataView(body.buffer);
  const write = writerInto(body);
  let at = 0;
  const putInt = (number: number): void => {
    view.setInt32(at, number);
    at += 4;
  };
  const put = (data: Data): void => {
    if (data === null) {
      return putInt(NONE);
    }
    const length = write(data, at + 4);
    putInt(length);
    at += length;
  };
  putInt(records.length);
  for (const { key, value, others } of records) {
    putInt(others?.partition_id ?? NONE);
    view.setBigInt64(at, BigInt(others?.timestamp ?? NONE));
    at += 8;
    put(key);
    put(value);
    putInt(others?.headers.length ?? 0);
    for (const header of others?.headers ?? []) {
      put(header.name);
      put(header.value === null ? null : fromBase64(header.value));
    }
  }
  return body.subarray(0, at);
}
