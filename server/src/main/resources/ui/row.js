/** Shows one record as a row of the table. */

import { columnName, LEVEL } from './columns.js';
import { keyCondition } from './conditions.js';
import { decodedText } from './decoded.js';
import { h } from './dom.js';
import { hasColumns, shownText, valuesAt } from './fields.js';
import { iso, moment, offsetNearChange } from './format.js';
import { BYTES, bytesOf, looksBinary, marked, matches, TEXT } from './text.js';
import { addressOf, addressOfRecord } from './view.js';

/** A cell shows this many characters of a field. */
const CELL_LENGTH = 100;

/** A field up to this length wraps only between words, so that times and ids stay whole. */
const SHORT_LENGTH = 36;
const UNBROKEN_LENGTH = 13;

/** The surrounding records begin this many offsets earlier, which is half a page of the table. */
const CONTEXT_OFFSETS = 50;

/**
 * Returns a row with the beginnings of long values. A click on an element of the class `opens` should open the record.
 *
 * @param scene the matches of its search are marked
 * @param layout as `Columns` returns it
 */
export function recordRow(topic, record, { view, partitions, filter: search }, { paths, hasValue }) {
  const showsPartition = partitions.length > 1;
  const time = iso(record.timestamp);
  const isInColumns = paths.length > 0 && hasColumns(record);
  const mark = record.aborted ? badge('aborted', 'Its transaction was aborted. Readers with read_committed do not see it.')
    : record.isHeldBack && badge('held back', 'It belongs to an open transaction, or was written after one began. Readers with read_committed do not see it yet.');
  return h('tr', { class: record.aborted && 'aborted' },
    h('td', { class: 'time' }, h('button', { type: 'button', class: 'opener opens', 'aria-label': 'Full record', title: time, 'aria-expanded': 'false' }),
      time ? h('time', { datetime: time, title: time }, moment(record.timestamp), offsetNearChange(record.timestamp)) : record.timestamp),
    h('td', { class: 'offset' }, showsPartition ? `${record.partition_id}, ${record.offset}` : record.offset),
    h('td', { class: record.key.data === null ? 'key none' : 'key' }, h('div', {}, record.key.data !== null && key(topic, record, search, view))),
    hasValue && (isInColumns ? h('td', { class: 'cell' }) : h('td', { class: 'value' }, mark, value(record, search, beginning),
      headers(record.headers.filter(({ name }) => !paths.includes(`headers.${name}`)), search, beginning))),
    paths.length > 0 && valuesAt(record, paths).map((json, i) =>
      h('td', { class: 'cell', 'data-label': columnName(paths[i]) }, !i && isInColumns && mark, json && cell(paths[i], json, search))));
}

/** Returns all of a record, with its links. */
export function wholeRecord(topic, record, { view, partitions, filter: search }) {
  const first = partitions[record.partition_id]?.log_start_offset ?? 0;
  const contextStart = Math.min(record.offset, Math.max(first, record.offset - CONTEXT_OFFSETS));
  return h('div', { class: 'whole' },
    value(record, search, all),
    record.key.data !== null && h('dl', { class: 'headers' }, h('dt', {}, 'Key'), h('dd', {}, part(record.key, record.decoded_key, search, inline))),
    headers(record.headers, search, inline),
    h('a', { href: addressOfRecord(topic, record, view, contextStart), title: 'The records before and after it in its partition, without the search' },
      'Show surrounding records'),
    h('a', { href: addressOfRecord(topic, record, view) }, 'Link to this record'));
}

function cell(path, json, search) {
  const text = shownText(json);
  if (LEVEL.test(path) && /^(fatal|critical|error|warn|warning)$/i.test(text)) {
    return h('span', { class: /^w/i.test(text) ? 'level-warning' : 'level-error' }, excerpt(text, TEXT, search));
  }
  return json === 'null' ? absent('null')
    : h('span', { class: text.length > SHORT_LENGTH ? 'long' : text.length > UNBROKEN_LENGTH && / \p{L}/u.test(text) && 'words' }, excerpt(text, { ...TEXT, long: CELL_LENGTH }, search));
}

/** Shows a key as a link to its history. */
function key(topic, { key: stored, decoded_key: decoded }, search, { parse }) {
  const json = decodedText(decoded);
  const text = json ?? (stored.type === 'BINARY' ? `base64:${stored.data}` : stored.data);
  const condition = keyCondition(json?.startsWith('"') ? JSON.parse(json) : text);
  return h('a', { href: addressOf(topic, { search: condition, parse }), title: 'Show the history of this key' }, part(stored, decoded, search, beginning));
}

const schemaOf = (decoded) => `${decoded.type} schema ${decoded.schema_id}`;
const badge = (text, title) => h('span', { class: 'badge', title }, text);
const absent = (text) => h('span', { class: 'absent' }, text);

const JSON_TEXT = { ...TEXT, class: 'json' };

/** The three ways to show data: its beginning, all of it in the line, and all of it as a block. */
const beginning = (data, form, search) => (form === JSON_TEXT || data.length > form.long
  ? h('div', { class: 'excerpt opens' }, h('span', { class: form.class }, excerpt(data, form, search))) : inline(data, form, search));
const inline = (data, form, search) => whole('span', data, form, search);
const all = (data, form, search) => whole('pre', form === JSON_TEXT ? indented(data) : data, form, search);

const value = (record, search, show) =>
  (record.too_large ? badge('too large', 'A Kafka client can read this record.') : part(record.value, record.decoded_value, search, show));

/** Shows the decoded JSON of a key or value if there is any, and else what is stored. */
function part(stored, decoded, search, show) {
  if (!decoded) {
    return stored.data === null ? absent('tombstone') : payload(stored, search, show);
  }
  const schema = schemaOf(decoded);
  return decoded.error
    ? [binary(stored, search, show), h('div', { class: 'quiet undecoded' }, `Not decoded with ${schema}. ${decoded.error}`)]
    : h('div', { title: `Decoded with ${schema}` }, payload({ type: 'JSON', data: decodedText(decoded) }, search, show));
}

function payload({ type, data }, search, show) {
  if (!data) {
    return absent(data === null ? 'null' : 'empty');
  }
  if (type === 'BINARY' || looksBinary(data)) {
    return binary({ type, data }, search, show);
  }
  return show(data, /^\s*[{[]/.test(data) && isJson(data) ? JSON_TEXT : TEXT, search);
}

const binary = ({ type, data }, search, show) => show(type === 'BINARY' ? atob(data) : bytesOf(data), BYTES, search);
const whole = (tag, data, form, search) => h(tag, { class: form.class }, marked(data, form, matches(data, form, search)));

/** Returns the beginning of the data, or its part around the first match. */
function excerpt(data, form, search) {
  const places = matches(data, form, search);
  const length = form.long;
  const from = places[0]?.[1] > length ? Math.max(0, places[0][0] - length / 4) : 0;
  return [from > 0 && '…', marked(data, form, places, from, from + length), from + length < data.length && '…'];
}

/** As in a search, JSON can have Python's NaN. */
function isJson(data) {
  try {
    JSON.parse(data.replace(/NaN|Infinity/g, '0'));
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

function headers(list, search, show) {
  return list.length
    ? h('dl', { class: 'headers' }, list.map((header) => [
      h('dt', {}, marked(header.name, TEXT, matches(header.name, TEXT, search))),
      h('dd', {}, payload(header.text === undefined ? { type: 'BINARY', data: header.value } : { data: header.text }, search, show))]))
    : null;
}
