/** Finds the fields of a record, by the paths of the conditions. `tidemark read --fields` does the same, in RecordFields.java. */

import { decodedText } from './decoded.js';

/** Each field repeats the names of the objects around it, so deep JSON would need quadratic memory. */
export const MAX_PATH_LENGTH = 200;

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]|[^\s{}[\],:"]+/g;

/** Returns the JSON of the part `key` or `value` if it is an object. As in a search, it can have Python's NaN. */
export function objectText(record, part) {
  const text = decodedText(record[`decoded_${part}`]) ?? record[part].data;
  try {
    return /^\s*\{/.test(text) && JSON.parse(text.replace(/NaN|Infinity/g, '0')) && text;
  } catch {
    return false;
  }
}

/** Yields the `path` and the `json` of each field. `isColumn` is false for an object with fields, and for all inside an array. */
export function* fieldsOf(record) {
  for (const part of ['value', 'key']) {
    yield* fieldsIn(part, objectText(record, part) || '');
  }
  for (const { name, text, value } of record.headers) {
    yield { path: `headers.${name}`, json: JSON.stringify(text ?? (value ? `base64:${value}` : null)), isColumn: true };
  }
}

/** Reads the text itself, because JSON.parse would change numbers, and sort fields such as "20". */
function* fieldsIn(part, text) {
  const open = [];
  let name;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    const outer = open.at(-1);
    let value;
    if (token === '}' || token === ']') {
      value = open.pop();
    } else if (outer?.token === '{' && name === undefined) {
      name = JSON.parse(token);
      outer.hasFields = true;
    } else {
      const isField = name !== undefined;
      const path = isField ? `${outer.path}.${name}`.slice(0, MAX_PATH_LENGTH + 1) : outer?.path ?? part;
      open.push({ path, index, token, isField, isInArray: outer?.token === '[' || outer?.isInArray });
      name = undefined;
      value = token === '{' || token === '[' ? undefined : open.pop();
    }
    if (value?.isField && value.path.length <= MAX_PATH_LENGTH) {
      const isColumn = part === 'value' && !value.hasFields && !value.isInArray;
      yield { path: value.path, json: text.slice(value.index, index + token.length), isColumn };
    }
  }
}

export const shownText = (json) => (json.startsWith('"') ? JSON.parse(json) : json);

/** Returns the JSON of a record at each path; undefined if it has none. Several values become an array. */
export function valuesAt(record, paths) {
  const found = new Map(paths.map((path) => [path, []]));
  for (const { path, json } of fieldsOf(record)) {
    found.get(path)?.push(json);
  }
  return [...found.values()].map((all) => (all.length > 1 ? `[${all.join(',')}]` : all[0]));
}
