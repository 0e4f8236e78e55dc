/** Looks at the newest records of a range, to learn which fields and values a topic has. */

import { decodedText } from './decoded.js';
import { MAX_PATH_LENGTH } from './fields.js';
import { rangePages } from './reader.js';

const RECORDS = 100;

/** Returns the first page of a range, from its end. */
export const newest = async (topic, query, limit, signal) =>
  (await rangePages(topic, { ...query, order: 'newest', limit }, signal).next()).value;

/** Returns the records, and `fields`: their values by paths such as `key`, `value.user.id` and `headers.source`. */
export async function sample(topic, range, signal) {
  const { data: records, next_page_token: more } = await newest(topic, range, RECORDS, signal);
  const fields = new Map();
  function add(path, value) {
    if (Array.isArray(value) && value.length) {
      value.forEach((element) => add(path, element));
    } else if (path.length <= MAX_PATH_LENGTH) {
      (fields.get(path) ?? fields.set(path, []).get(path)).push(value);
      Object.entries(isObject(value) ? value : {}).forEach(([name, inner]) => add(`${path}.${name}`, inner));
    }
  }
  for (const record of records) {
    for (const part of ['key', 'value'].filter((name) => record[name].data !== null)) {
      add(part, parse(decodedText(record[`decoded_${part}`]) ?? record[part].data));
    }
    record.headers.forEach(({ name, text = '' }) => add(`headers.${name}`, parse(text)));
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
