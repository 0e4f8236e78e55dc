/** Shows one record as a row of the table. */

import { topicPath } from './api.js';
import { columnName } from './columns.js';
import { keyCondition } from './conditions.js';
import { decodedText } from './decoded.js';
import { h } from './dom.js';
import { objectText, shownText, valuesAt } from './fields.js';
import { iso, moment, offsetNearChange } from './format.js';
import { BYTES, bytesOf, looksBinary, marked, matches, TEXT } from './text.js';

/** A cell shows this many characters of a field. */
const CELL_LENGTH = 100;

/** A field up to this length wraps only between words, so that times and ids stay whole. */
const SHORT_LENGTH = 36;
const UNBROKEN_LENGTH = 13;

/**
 * @param search the parameters `search` and `ignore_case`, whose matches are marked
 * @param paths the fields that are columns. A value that is no object takes the place of all.
 */
export function recordRow(topic, record, showsPartition, search, paths) {
  const time = iso(record.timestamp);
  const json = paths.length > 0 && objectText(record, 'value');
  const aborted = record.aborted && badge('aborted', 'Its transaction was aborted. Readers with read_committed do not see it.');
  return h('tr', { class: record.aborted && 'aborted' },
    h('td', { class: 'time' }, json && opener(record, json, search),
      time ? h('time', { datetime: time, title: time }, moment(record.timestamp), offsetNearChange(record.timestamp)) : record.timestamp),
    h('td', { class: 'offset' }, showsPartition ? `${record.partition_id}, ${record.offset}` : record.offset),
    h('td', { class: record.key.data === null ? 'key none' : 'key' }, h('div', {}, record.key.data !== null && key(topic, record, search))),
    json
      ? valuesAt(record, paths).map((value, i) =>
        h('td', { class: 'cell', 'data-label': columnName(paths[i]) }, !i && aborted, value && cell(value, search)))
      : h('td', { class: 'value', colspan: paths.length || false }, aborted,
        record.too_large ? badge('too large', 'A Kafka client can read this record.') : part(record.value, record.decoded_value, search),
        headers(record.headers, search)));
}

function cell(json, search) {
  const text = shownText(json);
  return json === 'null' ? absent('null')
    : h('span', { class: text.length > SHORT_LENGTH ? 'long' : text.length > UNBROKEN_LENGTH && / \p{L}/u.test(text) && 'words' }, excerpt(text, { ...TEXT, long: CELL_LENGTH }, search));
}

/** Returns a button that shows the whole record in a row below its own. */
function opener(record, json, search) {
  function click({ currentTarget: self }) {
    const row = self.closest('tr');
    const opens = self.ariaExpanded !== 'true';
    self.ariaExpanded = String(opens);
    if (opens) {
      row.after(h('tr', { class: 'opened' }, h('td', { colspan: row.cells.length },
        h('div', { title: record.decoded_value && `Decoded with ${schemaOf(record.decoded_value)}` },
          whole('pre', indented(json), TEXT, search), headers(record.headers, search)))));
    } else {
      row.nextSibling.remove();
    }
  }
  return h('button', { type: 'button', class: 'opener', 'aria-label': 'Whole record', title: iso(record.timestamp), 'aria-expanded': 'false', click });
}

/** Shows a key as a link to its history. A key that opens with a click has the link beside it. */
function key(topic, { key: stored, decoded_key: decoded }, search) {
  const json = decodedText(decoded);
  const text = json ?? (stored.type === 'BINARY' ? `base64:${stored.data}` : stored.data);
  const condition = keyCondition(json?.startsWith('"') ? JSON.parse(json) : text);
  const link = { href: `#${topicPath(topic)}?${new URLSearchParams({ search: condition })}`, title: 'Show the history of this key' };
  const shown = h('a', link, part(stored, decoded, search));
  return shown.querySelector('details') ? [...shown.childNodes, h('a', link, 'History')] : shown;
}

const schemaOf = (decoded) => `${decoded.type} schema ${decoded.schema_id}`;
const badge = (text, title) => h('span', { class: 'badge', title }, text);
const absent = (text) => h('span', { class: 'absent' }, text);

/** Shows the decoded JSON of a key or value if there is any, and else what is stored. */
function part(stored, decoded, search) {
  if (!decoded) {
    return stored.data === null ? absent('tombstone') : payload(stored, search);
  }
  const schema = schemaOf(decoded);
  return decoded.error
    ? [binary(stored, search), h('div', { class: 'quiet undecoded' }, `Not decoded with ${schema}. ${decoded.error}`)]
    : h('div', { title: `Decoded with ${schema}` }, payload({ type: 'JSON', data: decodedText(decoded) }, search));
}

function payload({ type, data }, search) {
  if (!data) {
    return absent(data === null ? 'null' : 'empty');
  }
  if (type === 'BINARY' || looksBinary(data)) {
    return binary({ type, data }, search);
  }
  const begin = data.trimStart()[0];
  return (begin === '{' || begin === '[') && isJson(data)
    ? folded(data, { ...TEXT, class: 'json' }, search, indented)
    : wholeIfShort(data, TEXT, search);
}

const binary = ({ type, data }, search) => wholeIfShort(type === 'BINARY' ? atob(data) : bytesOf(data), BYTES, search);
const wholeIfShort = (data, form, search) => (data.length > form.long ? folded(data, form, search) : whole('span', data, form, search));
const whole = (tag, data, form, search) => h(tag, { class: form.class }, marked(data, form, matches(data, form, search)));

/** Returns the beginning of the data, or its part around the first match. */
function excerpt(data, form, search) {
  const places = matches(data, form, search);
  const length = form.long;
  const from = places[0]?.[1] > length ? Math.max(0, places[0][0] - length / 4) : 0;
  return [from > 0 && '…', marked(data, form, places, from, from + length), from + length < data.length && '…'];
}

/** Shows an excerpt. Builds the rest when the user first opens it. */
function folded(data, form, search, layOut = (text) => text) {
  const details = h('details', {}, h('summary', {}, h('span', { class: form.class }, excerpt(data, form, search))));
  details.addEventListener('toggle', () => details.append(whole('pre', layOut(data), form, search)), { once: true });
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

function headers(list, search) {
  return list.length
    ? h('dl', { class: 'headers' }, list.map((header) => [
      h('dt', {}, marked(header.name, TEXT, matches(header.name, TEXT, search))),
      h('dd', {}, payload(header.text === undefined ? { type: 'BINARY', data: header.value } : { data: header.text }, search))]))
    : null;
}
