/** Writes the committed records of a query into a file. */

import { chosenPaths } from './columns.js';
import { readCommand, WITH_LOGIN } from './command.js';
import { nameOf } from './conditions.js';
import { csvHeader, csvLine } from './csv.js';
import { button, h, redraw } from './dom.js';
import { count, size } from './format.js';
import { committedFrom, lostOffsets, rangePages } from './reader.js';
import { addUncompared, notCompared } from './search.js';
import { selectionKey } from './view.js';

/** The browser keeps the whole file in memory. */
const MAX_BYTES = 50_000_000;

const FORMATS = {
  jsonl: { name: 'JSON Lines', type: 'application/x-ndjson', header: () => '', line: (record) => `${JSON.stringify(record)}\n` },
  csv: { name: 'CSV', type: 'text/csv', header: csvHeader, line: csvLine },
};

/** The buttons that save the records of the view. */
export class Export {
  #open = new AbortController();

  /** @param refresh draws the view from the records that exist now, and returns its scene */
  constructor(topic, refresh) {
    this.topic = topic;
    this.refresh = refresh;
    this.buttons = ['csv', 'jsonl'].map((format) => button(`Export ${FORMATS[format].name}`, () => this.#export(format)));
    this.status = h('p', { class: 'caption export', 'aria-live': 'polite' });
  }

  prepare(view) {
    if (selectionKey(view) !== this.selection && !this.isRunning) {
      this.status.textContent = '';
    }
    this.selection = selectionKey(view);
  }

  load(scene) {
    this.buttons.forEach((each) => (each.disabled = !canExport(scene)));
  }

  close() {
    this.#open.abort();
  }

  async #export(format) {
    if (this.isRunning) {
      return;
    }
    const progress = (records) => (this.status.textContent = `Exporting: ${count(records, 'record')}…`);
    const waiting = (text) => (this.status.textContent = `Exporting: ${text}`);
    this.isRunning = true;
    progress(0);
    try {
      // The file gets the records that exist now, so the table and the time line must show these too.
      const scene = await this.refresh();
      if (!canExport(scene) || (scene.error && scene.view.offset !== undefined)) {
        throw scene.error ?? new Error(scene.reading.refusal || 'Stop the live view first.');
      }
      const { file, report, command } = await exportRecords(this.topic, scene, format, { signal: this.#open.signal, progress, waiting });
      save(file);
      redraw(this.status, report, command && h('code', {}, command));
    } catch (error) {
      this.status.textContent = `The export failed. ${error.message}`;
    } finally {
      this.isRunning = false;
    }
  }
}

export function save(file) {
  const link = h('a', { href: URL.createObjectURL(file), download: file.name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

const canExport = ({ view, reading, partitions }) => !view.live && !reading.refusal && (view.partition ?? 0) < partitions.length;

/** Returns a file, and a report for the user. If the file is full, the result also has a command that reads all records. */
async function exportRecords(topic, { view, range, partitions }, format, { signal, progress, waiting }) {
  const { type, header, line } = FORMATS[format];
  const paths = format === 'csv' ? chosenPaths(view.fields ?? '') : [];
  const names = paths.map(nameOf);
  const columns = paths.length ? { fields: JSON.stringify(names), parse: view.parse } : {};
  const encoder = new TextEncoder();
  const parts = [encoder.encode(header(paths))];
  let bytes = parts[0].length;
  let written = 0;
  let hasGaps = false;
  let lost = 0;
  let uncompared;
  let heldBack;
  const result = (note, command) => ({
    file: new File(parts, `${topic}${command || hasGaps || lost || aboutHeldBack(heldBack) ? '-incomplete' : ''}.${format}`, { type }),
    report: `Exported ${count(written, 'committed record')}${notCompared(uncompared)}.`
      + (lost ? ` Deleted before they were read: ${count(lost, 'offset')}.` : '')
      + `${hasGaps ? ' Some records are missing, because they are too large for an HTTP response.' : ''}${aboutHeldBack(heldBack)}${note}`,
    command,
  });
  const pages = view.offset === undefined
    ? rangePages(topic, { ...range, ...columns, isolation_level: 'read_committed' }, signal, waiting)
    : committedFrom(topic, partitions[view.partition], view.offset, columns, signal);
  for await (const page of pages) {
    // The API omits `fields` if a record fits into a response only without them.
    const whole = page.data.filter((record) => !record.too_large && (!paths.length || 'fields' in record));
    uncompared = addUncompared(uncompared, page.uncompared);
    heldBack ??= page.held_back?.filter((held) => held.may_be_in_range);
    hasGaps ||= whole.length < page.data.length;
    lost += lostOffsets(page.lost);
    for (const record of whole) {
      const part = encoder.encode(line(record, paths));
      bytes += part.length;
      if (bytes > MAX_BYTES) {
        return result(` There are more, but an export is limited to ${size(MAX_BYTES)}. This command reads all of them${WITH_LOGIN}:`, readCommand(topic, { ...range, offset: view.offset }, format, names));
      }
      parts.push(part);
      written += 1;
    }
    progress(written);
  }
  return result('');
}

function aboutHeldBack(partitions = []) {
  const offsets = partitions.reduce((sum, held) => sum + held.offsets, 0);
  const where = partitions.length === 1 ? `partition ${partitions[0].partition_id}` : count(partitions.length, 'partition');
  return offsets ? ` Records may be missing: an open transaction holds back ${count(offsets, 'offset')} of ${where}.`
    + ' The table shows them, but they may still be aborted.' : '';
}
