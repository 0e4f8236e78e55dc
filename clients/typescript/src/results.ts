/** Reads a handler's result that looks like an answer of HTTP. */

import { fromJson, isJson } from "./encoding.js";
import { warnOnce } from "./errors.js";
import type { TopicRecord } from "./records.js";

interface Result {
  statusCode: number;
  headers?: Record<string, unknown>;
  multiValueHeaders?: Record<string, unknown>;
}

/** Returns the status and the header with which a result asks for a pause, by the rules of the server. */
export function pauseIn(
  result: unknown,
  record: TopicRecord<unknown>,
): { statusCode: number; headers: Record<string, string> } | undefined {
  if (!isError(result, record) || ![429, 503].includes(result.statusCode)) {
    return undefined;
  }
  const wait = [result.headers, result.multiValueHeaders]
    .flatMap((headers) => Object.entries(headers ?? {}))
    .filter(([name]) => name.toLowerCase() === "retry-after")
    .map(([, value]) => [value].flat().slice(0, 1).join())
    .find((value) => value.trim());
  return wait ? { statusCode: result.statusCode, headers: { "Retry-After": wait } } : undefined;
}

export function warnOfError(result: unknown, record: TopicRecord<unknown>): void {
  if (isError(result, record)) {
    warnOnce(
      "A handler has returned the statusCode of an error, but its record counts as handled. Throw an error." +
        " Only onRecords pauses, for 429 or 503 with the header Retry-After.",
    );
  }
}

/** A handler that returns the value of its record reports nothing, whatever that value is. */
function isError(result: unknown, record: TopicRecord<unknown>): result is Result {
  const status = (result as Result | undefined)?.statusCode;
  if (typeof status !== "number" || !(status >= 400) || isSame(result, record.value)) {
    return false;
  }
  const text = new TextDecoder().decode(record.bytes ?? undefined);
  return !(isJson(text) && (isSame(result, fromJson(text)) || isSame(result, JSON.parse(text))));
}

function isSame(a: unknown, b: unknown): boolean {
  if (a === b || !a || !b || typeof a !== "object" || typeof b !== "object") {
    return a === b;
  }
  const fields = Object.entries(a);
  return (
    fields.length === Object.keys(b).length && fields.every(([name, value]) => isSame(value, Reflect.get(b, name)))
  );
}
