/** Reads a handler's result that looks like an answer of HTTP. A result can be any object. */

import { fromJson, isSame } from "./encoding.ts";
import { TidemarkError } from "./errors.ts";
import type { TopicRecord } from "./records.ts";

type HeaderList = Record<string, unknown> | Iterable<[string, unknown]>;

interface Result {
  statusCode: number;
  headers?: HeaderList;
  multiValueHeaders?: HeaderList;
}

/** Returns the status and the header with which a result asks for a pause, by the rules of the server. */
export function pauseIn(
  result: unknown,
  record: TopicRecord<unknown>,
): { statusCode: number; headers: Record<string, string> } | undefined {
  return unlessThrown(() => {
    if (!isError(result, record) || ![429, 503].includes(result.statusCode)) {
      return undefined;
    }
    const wait = [result.headers, result.multiValueHeaders]
      .flatMap((headers) =>
        Symbol.iterator in Object(headers)
          ? [...(headers as Iterable<[string, unknown]>)]
          : Object.entries(headers ?? {}),
      )
      .filter(([name]) => name.toLowerCase() === "retry-after")
      .map(([, value]) => [value].flat().slice(0, 1).join())
      .find((value) => value.trim());
    return wait ? { statusCode: result.statusCode, headers: { "Retry-After": wait } } : undefined;
  });
}

/** The statusCode of an error fails its record, as it does without a client. */
export function throwForError(result: unknown, record: TopicRecord<unknown>): void {
  if (unlessThrown(() => isError(result, record))) {
    throw new TidemarkError(`The handler has returned the statusCode ${(result as Result).statusCode}.`);
  }
}

function isError(result: unknown, record: TopicRecord<unknown>): result is Result {
  const status = (result as Result | undefined)?.statusCode;
  return typeof status === "number" && status >= 400 && !isEcho(result, record);
}

/** A handler that returns the value of its record, as it came, reports nothing. */
function isEcho(result: unknown, record: TopicRecord<unknown>): boolean {
  return [
    // The bytes of a value with a schema need not be JSON.
    () => isSame(result, record.value) && !record.isChanged,
    () => isSame(result, fromJson(record.text ?? "")),
    () => isSame(result, JSON.parse(record.text ?? "")),
  ].some(unlessThrown);
}

function unlessThrown<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
