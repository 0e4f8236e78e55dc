/** Writes the committed records of a query into a file. */

import { readCommand, WITH_LOGIN } from './command.js';
import { CSV_HEADER, csvLine } from './csv.js';
import { count, size } from './format.js';
import { rangePages } from './reader.js';
import { addUncompared, notCompared } from './search.js';

/** The browser keeps the whole file in memory. */
const MAX_BYTES = 50_000_000;

const FORMATS = {
  jsonl: { type: 'application/x-ndjson', header: '', line: (record) => `${JSON.stringify(record)}\n` },
  csv: { type: 'text/csv', header: CSV_HEADER, line: csvLine },
};

/**
 * Returns a file, and a report for the user. If the file is full, the result also has a command that reads all records.
 *
 * @param query the parameters `from`, `to`, `partition`, `key`, `filters`, `decimal_mark`, `search` and `ignore_case` of a range
 * @param format jsonl or csv
 */
export async function exportRecords(topic, query, format, { signal, progress, waiting, maxBytes = MAX_BYTES } = {}) {
  const { type, header, line } = FORMATS[format];
  const encoder = new TextEncoder();
  const parts = [encoder.encode(header)];
  let bytes = parts[0].length;
  let written = 0;
  let hasGaps = false;
  let uncompared;
  let heldBack;
  const result = (note, command) => ({
    file: new File(parts, `${topic}${command || hasGaps ? '-incomplete' : ''}.${format}`, { type }),
    report: `Exported ${count(written, 'committed record')}${notCompared(uncompared)}.`
      + `${hasGaps ? ' Some are missing: they are too large for HTTP, or were deleted during the export.' : ''}${aboutHeldBack(heldBack)}${note}`,
    command,
  });
  for await (const page of rangePages(topic, { ...query, isolation_level: 'read_committed' }, signal, waiting)) {
    const whole = page.data.filter((record) => !record.too_large);
    uncompared = addUncompared(uncompared, page.uncompared);
    heldBack ??= page.held_back?.filter((held) => held.may_be_in_range);
    hasGaps ||= whole.length < page.data.length || Boolean(page.lost?.length);
    for (const record of whole) {
      const part = encoder.encode(line(record));
      bytes += part.length;
      if (bytes > maxBytes) {
        return result(` There are more, but an export ends at ${size(maxBytes)}. This command reads all${WITH_LOGIN}:`, readCommand(topic, query, format));
      }
      parts.push(part);
      written += 1;
    }
    progress?.(written);
  }
  return result('');
}

function aboutHeldBack(partitions = []) {
  const offsets = partitions.reduce((sum, held) => sum + held.offsets, 0);
  const where = partitions.length === 1 ? `partition ${partitions[0].partition_id}` : count(partitions.length, 'partition');
  return offsets ? ` Records may be missing: an open transaction holds back ${count(offsets, 'offset')} of ${where}.`
    + ' The table shows them, but such records may yet be aborted.' : '';
}
