/** Shows one record as a row of the table. */

import { decodedText } from './decoded.js';
import { h } from './dom.js';
import { iso, moment } from './format.js';

/** A key or value with more characters is shown only in part, until the user opens it. */
const LONG_TEXT = 400;

export function recordRow(record, showsPartition) {
  const time = iso(record.timestamp);
  return h('tr', { class: record.aborted && 'aborted' },
    h('td', { class: 'time' }, time ? h('time', { datetime: time, title: time }, moment(record.timestamp)) : record.timestamp),
    h('td', { class: 'offset' }, showsPartition ? `${record.partition_id}, ${record.offset}` : record.offset),
    h('td', { class: record.key.data === null ? 'key none' : 'key' }, h('div', {}, part(record.key, record.decoded_key))),
    h('td', { class: 'value' },
      record.aborted && badge('aborted', 'Its transaction was aborted. Readers with read_committed do not see it.'),
      record.too_large ? badge('too large', 'A Kafka client can read this record.') : part(record.value, record.decoded_value),
      headers(record.headers)));
}

const badge = (text, title) => h('span', { class: 'badge', title }, text);

/** Shows the decoded JSON of a key or value if there is any, and else what is stored. */
function part(stored, decoded) {
  if (!decoded) {
    return payload(stored);
  }
  const schema = `${decoded.type} schema ${decoded.schema_id}`;
  return decoded.error
    ? [payload(asBinary(stored)), h('div', { class: 'quiet undecoded' }, `Not decoded with ${schema}. ${decoded.error}`)]
    : h('div', { title: `Decoded with ${schema}` }, payload({ type: 'JSON', data: decodedText(decoded) }));
}

/** Encoded data can be valid text by chance. Its control characters would be unreadable. */
function asBinary({ type, data }) {
  const base64 = () => btoa(Array.from(new TextEncoder().encode(data), (byte) => String.fromCharCode(byte)).join(''));
  return { type: 'BINARY', data: type === 'BINARY' ? data : base64() };
}

/** Shows a key or value. JSON is shown on one line until the user opens it. */
function payload({ type, data }) {
  if (data === null) {
    return h('span', { class: 'quiet' }, '–');
  }
  if (type === 'BINARY') {
    const code = (text) => h('code', { class: 'binary', title: 'base64' }, text);
    return data.length > LONG_TEXT ? folded(code(data.slice(0, LONG_TEXT)), () => h('pre', {}, code(data))) : code(data);
  }
  const begin = data.trimStart()[0];
  if ((begin === '{' || begin === '[') && isJson(data)) {
    return folded(h('code', {}, data.slice(0, LONG_TEXT)), () => h('pre', {}, indented(data)));
  }
  return data.length > LONG_TEXT
    ? folded(data.slice(0, LONG_TEXT), () => h('pre', { class: 'text' }, data))
    : h('span', { class: 'text' }, data);
}

/** Builds the content when the user first opens it. */
function folded(summary, content) {
  const details = h('details', {}, h('summary', {}, summary));
  details.addEventListener('toggle', () => details.append(content()), { once: true });
  return details;
}

function isJson(data) {
  try {
    JSON.parse(data);
    return true;
  } catch {
    return false;
  }
}

/** Maximum depth of indentation. Without it, the spaces for very deeply nested JSON would fill the memory. */
const MAX_INDENT = 40;

/** Adds line breaks to JSON. Does not parse the JSON, because this could change its numbers. */
function indented(json) {
  let depth = 0;
  const line = () => `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
  return json.replace(/"(?:[^"\\]|\\.)*"|[{[]\s*[}\]]|[{}[\],:]|\s+|[^\s{}[\],:"]+/g, (token) => {
    if (/^\s+$/.test(token)) {
      return '';
    }
    if (token === '{' || token === '[') {
      depth += 1;
      return token + line();
    }
    if (token === '}' || token === ']') {
      depth -= 1;
      return line() + token;
    }
    return token === ',' ? token + line() : token === ':' ? ': ' : token;
  });
}

function headers(list) {
  return list.length
    ? h('dl', { class: 'headers' }, list.map((header) => [h('dt', {}, header.name), h('dd', {}, header.text ?? header.value)]))
    : null;
}
