// @ts-check

/** Looks up the fields that the API has added to a record, by the paths of the conditions. */

import { nameOf, pathOf } from "./conditions.js";
import { decodedText, fieldEntries } from "./decoded.js";

/** @import {RangeRecord} from './api-types.ts' */

/** @typedef {Pick<RangeRecord, "fields" | "decoded_value"> & {value: {data: string | null}}} ReadRecord */

const MAX_NAMES = 200;
const MAX_NAME_LENGTH = 200;

/**
 * Returns the parameter `fields` for all leaves of a record, and for these paths, which may be objects.
 *
 * @type {(paths: string[]) => string}
 */
export function fieldsParameter(paths) {
  const names = paths
    .filter((path) => path.includes("."))
    .map(nameOf)
    .filter((name) => name && name.length <= MAX_NAME_LENGTH);
  return JSON.stringify(["*", ...new Set(names.slice(0, MAX_NAMES))]);
}

/**
 * Returns whether the value is a JSON object, or a log line with fields.
 *
 * @type {(record: ReadRecord) => boolean}
 */
export function hasColumns(record) {
  const text = decodedText(record.decoded_value) ?? record.value.data ?? "";
  return (
    /^\s*\{\s*\}\s*$/.test(text) ||
    (!/^\s*\[\s*[{[]/.test(text) && fieldsOf(record).some(({ path }) => path.startsWith("value.")))
  );
}

/**
 * Returns each field. `isColumn` is false in the key, for an object with fields, and inside an array.
 *
 * @type {(record: ReadRecord) => Array<{path: string, json: string, isColumn: boolean}>}
 */
export function fieldsOf(record) {
  const all = fieldEntries(record.fields ?? {}).map(([name, json]) => ({ path: pathOf(name), json }));
  const arrays = all.filter(({ json }) => json.startsWith("[")).map(({ path }) => `${path}.`);
  return all.map(({ path, json }) => ({
    path,
    json,
    isColumn: !path.startsWith("key.") && !/^\{\s*"/.test(json) && !arrays.some((array) => path.startsWith(array)),
  }));
}

/** @type {(json: string) => string} */
export const shownText = (json) => (json.startsWith('"') ? JSON.parse(json) : json);

/**
 * Returns the JSON of a record at each path; undefined if it has none.
 *
 * @type {(record: ReadRecord, paths: string[]) => Array<string | undefined>}
 */
export function valuesAt(record, paths) {
  const found = new Map(fieldsOf(record).map(({ path, json }) => [path, json]));
  return paths.map((path) => found.get(path));
}
