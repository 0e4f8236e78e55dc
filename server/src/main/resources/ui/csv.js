/** Writes records as CSV, with the same bytes as `tidemark read --format csv`. */

import { nameOf } from './conditions.js';
import { decodedText } from './decoded.js';
import { shownText, valuesAt } from './fields.js';

/** Spreadsheets run a cell that begins like this, unless it is a plain number. */
const FORMULA = /^(?![+-]?[.,]?\d[\d.,]*([eE][+-]?\d+)?$)([ \t-\r]*[=+\-@＝＋－＠]|[\t\r])/;

/** The cells that the command puts in quotes. */
const NEEDS_QUOTES = /^$|^[\0-#]|[",\r\n]|[\0- ]$/;

/** A field with the name of one of the first three columns gets its full path. */
const columnName = (path) => (/^(time|partition|offset)$/i.test(nameOf(path)) ? path : nameOf(path));

/** @param paths the fields that replace the value, as in `--fields key,city`. Without any, a line has the whole value. */
export const csvHeader = (paths) => `time,partition,offset,key,${paths.length ? paths.map(columnName).map(csvCell) : 'value'}\n`;

export function csvLine(record, paths) {
  const values = paths.length
    ? valuesAt(record, paths).map((json) => csvCell(json === undefined || json === 'null' ? null : shownText(json)))
    : [cell(record.value, record.decoded_value)];
  return `${[localTime(record.timestamp), record.partition_id, record.offset, cell(record.key, record.decoded_key), ...values].join(',')}\n`;
}

function cell({ type, data }, decoded) {
  return csvCell(decodedText(decoded) ?? (type === 'BINARY' && data ? `base64:${data}` : data));
}

/** As in PostgreSQL, null is nothing at all, and an empty string is a pair of quotes. */
export function csvCell(shown) {
  if (shown === null || shown === undefined) {
    return '';
  }
  const text = FORMULA.test(shown) ? `'${shown}` : shown;
  return NEEDS_QUOTES.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** Returns a time such as 2026-05-20 16:27:00.000+02:00; undefined if the timestamp is no date. */
export function localTime(ms) {
  const east = -new Date(ms).getTimezoneOffset();
  const offset = `${east < 0 ? '-' : '+'}${new Date(Math.abs(east || 0) * 60_000).toISOString().slice(11, 16)}`;
  return ms < 0 ? undefined : new Date(ms + east * 60_000).toJSON()?.replace(/^\+0/, '+').replace('T', ' ').replace('Z', offset);
}
