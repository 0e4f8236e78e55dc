/** Looks at the newest records of a range, to learn which fields and values a topic has. */

import { fieldsOf, fieldsParameter } from './fields.js';
import { rangePages } from './reader.js';

const RECORDS = 100;

/** Returns the first page of a range, from its end. */
export const newest = async (topic, query, limit, signal) =>
  (await rangePages(topic, { ...query, order: 'newest', limit }, signal).next()).value;

/** Returns the records, and `fields`: their values by paths such as `key`, `value.user.id` and `headers.source`. */
export async function sample(topic, range, signal) {
  const { data: records, next_page_token: more } = await newest(topic, { ...range, fields: fieldsParameter([]) }, RECORDS, signal);
  const fields = new Map();
  function add(path, value) {
    if (Array.isArray(value) && value.length) {
      value.forEach((element) => add(path, element));
    } else {
      (fields.get(path) ?? fields.set(path, []).get(path)).push(value);
    }
  }
  for (const record of records) {
    const objects = new Set();
    for (const { path, json } of fieldsOf(record)) {
      add(path, parse(json));
      [...path.matchAll(/\./g)].forEach(({ index }) => objects.add(path.slice(0, index)));
    }
    objects.delete('headers');
    objects.forEach((path) => add(path, {}));
    ['key', 'value'].filter((part) => record[part].data !== null && !objects.has(part)).forEach((part) => add(part, record[part].data));
  }
  return { records, fields, isWhole: !more, isEmpty: !records.length && !more };
}

export const isObject = (value) => typeof value === 'object' && value !== null;

function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
