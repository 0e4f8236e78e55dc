import { get, topicPath } from './api.js';
import { columnName, Columns } from './columns.js';
import { readCommand, WITH_LOGIN } from './command.js';
import { button, copyButton, extrasButton, h, options, redraw } from './dom.js';
import { exportRecords } from './export.js';
import { focusOn } from './focus.js';
import { count, iso } from './format.js';
import { hintsFor } from './hints.js';
import { follow } from './live.js';
import { AS_SHOWN, fromOffset, range } from './reader.js';
import { leftTo } from './remainder.js';
import { recordRow } from './row.js';
import { addUncompared, isSearch, notCompared, SearchBox } from './search.js';

const PAGE = 100;

/** After this many requests without a full page, the user decides whether a search goes on. */
const MAX_REQUESTS = 5;

/** A request reads about 64 MB, so the page would stop to ask before it has searched this much. */
const LARGE_SEARCH_BYTES = MAX_REQUESTS * 64_000_000;

const ORDERS = { newest: 'Newest first', time: 'Oldest first' };

/** The live view drops its oldest rows beyond these limits. */
const MAX_LIVE_ROWS = 500;
const MAX_LIVE_CHARACTERS = 10_000_000;

/** The table of records, with search, live view and export. */
export class RecordTable {
  /** Ends the requests for what the table shows now. */
  #reading = new AbortController();
  #open = new AbortController();

  /** The record of each row, and the paths of the columns that the rows have. */
  #records = new WeakMap();
  #paths = [];

  /**
   * @param state the parameters of the page's address, as URLSearchParams
   * @param changed called when the user has chosen another search, order, partition or column
   */
  constructor(topic, partitions, state, changed) {
    this.topic = topic;
    this.partitions = partitions;
    this.changed = changed;
    this.search = new SearchBox(topic, () => this.#chooseSearch());
    this.search.restore(state);
    this.columns = new Columns(state.get('fields'), () => {
      this.#drawColumns();
      changed();
    });
    this.chosenOrder = Object.keys(ORDERS).find((order) => order === state.get('order'));
    this.order = h('select', { 'aria-label': 'Order', change: () => this.#chooseOrder() }, options(ORDERS));
    this.partition = h('select', { 'aria-label': 'Partition', change: () => this.#choosePartition() },
      h('option', { value: '' }, 'All partitions'),
      partitions.map(({ partition_id: id }) => h('option', { value: id }, `Partition ${id}`)));
    this.partition.hidden = partitions.length === 1;
    this.offset = h('input', {
      type: 'number', min: 0, placeholder: 'Offset', 'aria-label': 'Begin at offset', change: () => this.#chooseOffset(),
    });
    this.followButton = h('button', { type: 'button', class: 'quiet-button', 'aria-pressed': 'false', click: () => this.#toggleFollow() }, 'Follow live');
    this.exportChoice = h('select', { 'aria-label': 'Export', change: () => this.#export() },
      h('option', { value: '' }, 'Export…'), h('option', { value: 'csv' }, 'CSV'), h('option', { value: 'jsonl' }, 'JSON Lines'));
    this.exportStatus = h('p', { class: 'caption export', 'aria-live': 'polite' });
    this.status = h('p', { class: 'caption', role: 'status' }, 'Loading…');
    this.indexHint = h('p', { class: 'caption index-hint', hidden: true },
      'This search for a key scans the topic. An index makes it faster: set ', h('code', {}, 'tidemark.key.index'), ' to true in Settings.');
    this.left = h('span');
    this.offer = h('span');
    this.remainder = h('p', { class: 'caption remainder', hidden: true }, this.left, this.offer);
    this.hints = h('p', { class: 'caption problem hints', 'aria-live': 'polite' });
    this.head = h('tr');
    this.body = h('tbody');
    this.more = button('', () => this.#reporting(() => this.#load()), { class: false, hidden: true });
    this.element = h('div', {},
      h('div', { class: 'toolbar' }, this.search.input, extrasButton('Options'),
        h('div', { class: 'extra' }, this.search.ignoreCase, this.order, this.partition, this.offset, this.followButton, this.exportChoice)),
      this.search.hint,
      this.search.uncompared,
      this.hints,
      this.indexHint,
      this.exportStatus,
      h('div', { class: 'above-records' }, this.status,
        h('div', { class: 'extra' }, copyButton('Copy query as curl', () => this.command())), this.columns.button),
      this.columns.panel,
      this.remainder,
      h('div', { class: 'scroller' }, h('table', { class: 'records' }, h('thead', {}, this.head), this.body)),
      this.more);
  }

  /** Shows the records of a span of time, or the newest ones. */
  async show(selection) {
    this.selection = selection;
    this.offset.value = '';
    await this.#restart();
  }

  /** Ends all requests. */
  close() {
    this.search.close();
    this.#reading.abort();
    this.#open.abort();
  }

  /** Returns which records the user has chosen, as parameters of a range without its times. */
  filter() {
    return { partition: this.partition.value || undefined, ...this.search.query() };
  }

  /** Returns what the user has entered, as parameters for the address of the page. */
  state() {
    return { ...this.search.state(), order: this.chosenOrder, fields: this.columns.state() };
  }

  #query() {
    return { from: this.selection && iso(this.selection.from), to: this.selection && iso(this.selection.to), ...this.filter() };
  }

  #choosePartition() {
    if (!this.partition.value) {
      this.offset.value = '';
    }
    return this.#refresh();
  }

  #chooseOffset() {
    if (this.offset.value) {
      this.partition.value ||= '0';
      this.search.clear();
    }
    this.changed();
    return this.#restart();
  }

  #chooseSearch() {
    this.offset.value = '';
    return this.#refresh();
  }

  #chooseOrder() {
    this.chosenOrder = this.order.value;
    this.offset.value = '';
    return this.#refresh();
  }

  #refresh() {
    this.changed();
    return this.isLive ? this.#follow() : this.#restart();
  }

  /** Ends the requests for the old content, and returns the signal for the new one. */
  #begin(isLive) {
    this.#reading.abort();
    this.#reading = new AbortController();
    this.isLive = isLive;
    this.marked = this.search.query();
    this.search.answered(false);
    this.followButton.setAttribute('aria-pressed', isLive);
    this.followButton.textContent = isLive ? 'Stop' : 'Follow live';
    this.order.disabled = isLive;
    this.#enableExport();
    this.more.hidden = true;
    this.indexHint.hidden = true;
    this.remainder.hidden = true;
    this.offer.replaceChildren();
    this.source = undefined;
    this.shown = 0;
    this.uncompared = undefined;
    this.#countUncompared(undefined);
    this.hints.textContent = '';
    this.isSorted = true;
    this.lastTime = undefined;
    return this.#reading.signal;
  }

  /** Runs a read, and shows its error unless the table has gone on to other content. */
  async #reporting(read) {
    const { signal } = this.#reading;
    try {
      await read();
    } catch (error) {
      if (!signal.aborted) {
        this.status.textContent = error.message;
        // Only a range keeps its place after an error.
        this.more.hidden = !(error.isTemporary && this.source?.remainder);
        this.more.textContent = 'Try again';
        if (!this.shown) {
          this.#clear(); // the rows of the search before
        }
      }
    }
  }

  async #restart() {
    const signal = this.#begin(false);
    this.status.textContent = 'Loading…';
    await this.#reporting(async () => {
      const source = await this.#source(signal);
      signal.throwIfAborted();
      this.source = source;
      this.command = source.command;
      await this.#load();
    });
  }

  async #source(signal) {
    const { refusal } = this.search.read();
    if (refusal) {
      throw new Error(refusal);
    }
    const query = this.#query();
    if (this.offset.value) {
      this.order.value = 'time';
      const partition = await get(`${topicPath(this.topic)}/partitions/${query.partition}`, signal);
      return fromOffset(this.topic, partition, Math.floor(this.offset.value), PAGE, signal);
    }
    // A span of time is read like a story, from its beginning.
    this.order.value = this.chosenOrder ?? (this.selection && !isSearch(query) ? 'time' : 'newest');
    return range(this.topic, { ...query, order: this.order.value }, PAGE, signal, {
      waiting: (text) => (this.status.textContent = text),
      estimated: isSearch(query) && (() => signal.aborted || this.#showRemainder()),
    });
  }

  /** The offer is drawn once, so that the user can select its command while the search goes on. */
  #showRemainder() {
    const bytes = this.source.remainder?.bytes;
    this.remainder.hidden = !bytes;
    this.left.textContent = leftTo('search', bytes);
    if (bytes > LARGE_SEARCH_BYTES && !this.offer.firstChild) {
      this.offer.append(` This command searches with many requests at once${WITH_LOGIN}:`, h('code', {}, readCommand(this.topic, this.source.query)));
    }
  }

  /** Adds about a page of rows. A search can take several requests for it, and shows the matches of each at once. */
  async #load() {
    const { signal } = this.#reading;
    const before = this.shown;
    const noun = isSearch(this.filter()) ? 'matching record' : 'record';
    for (let requests = 1; ; requests++) {
      const { records, isLast, uncompared } = await this.source.next();
      signal.throwIfAborted();
      if (!this.shown) {
        this.#clear(); // removes the old rows only when the new ones are ready, so that the page does not jump
      }
      this.#learn(records);
      this.body.append(...records.map((record) => this.#row(record)));
      this.#countUncompared(uncompared);
      this.shown += records.length;
      this.#showRemainder();
      if (!isLast && records.length < PAGE && this.filter().key !== undefined) {
        this.indexHint.hidden = Boolean(this.partitions[0].key_index);
      }
      const found = `${count(this.shown, noun)}${isLast ? '' : ' so far'}${notCompared(this.uncompared)}, ${this.#orderWith(records, isLast)}`;
      const isFull = this.shown - before >= PAGE;
      if (isLast || isFull || requests === MAX_REQUESTS) {
        if (isLast && document.activeElement === this.more) {
          focusOn(this.#rows()[before] ?? this.body.lastChild ?? this.status);
        }
        this.search.answered(!this.shown);
        this.more.hidden = isLast;
        this.more.textContent = isFull ? 'Show more' : 'Search further';
        this.status.textContent = isLast && !this.shown && !this.uncompared ? 'No records here.' : found;
        if (!before && isSearch(this.filter())) {
          await this.#showHints(this.#query(), this.shown > 0, signal);
        }
        return;
      }
      this.status.textContent = `${found}. Searching…`;
    }
  }

  #countUncompared(more) {
    this.uncompared = addUncompared(this.uncompared, more);
    this.search.showExample('table', this.uncompared?.example);
  }

  async #showHints({ from, to, partition, decimal_mark: mark }, hasRecords, signal) {
    const ignoresCase = this.search.ignoreCase.control.checked;
    const hints = await hintsFor(this.topic, { from, to, partition, decimal_mark: mark }, this.search.read().conditions, hasRecords, signal, ignoresCase)
      .catch(() => []); // the answer stays right without them
    if (!signal.aborted) {
      this.hints.textContent = hints.join('\n');
      this.search.hinted(hints);
    }
  }

  /**
   * Notes the times of further rows, and returns the words for the order of all rows. A record that is not read yet can
   * have any time. So only a complete table is called sorted.
   */
  #orderWith(records, isComplete) {
    const { sign, sorted, inOne, inSeveral } = this.source.direction;
    for (const { timestamp } of records) {
      this.isSorted &&= sign * (timestamp - (this.lastTime ?? timestamp)) >= 0;
      this.lastTime = timestamp;
    }
    const written = this.partitions.length > 1 && !this.partition.value ? inSeveral : inOne;
    if (!this.isSorted) {
      return `${written}, not sorted by time`;
    }
    return isComplete ? sorted : written;
  }

  #row(record) {
    const row = recordRow(this.topic, record, this.partitions.length > 1, this.marked, this.#paths);
    this.#records.set(row, record);
    return row;
  }

  /** Returns one row for each record. An opened record has a second one. */
  #rows() {
    return [...this.body.rows].filter((row) => this.#records.has(row));
  }

  #clear() {
    this.body.replaceChildren();
    this.columns.begin(this.search.read().conditions, this.marked);
    this.#drawColumns();
  }

  #learn(records) {
    this.columns.learn(records);
    if (JSON.stringify(this.columns.paths()) !== JSON.stringify(this.#paths)) {
      this.#drawColumns();
    }
  }

  #drawColumns() {
    this.#paths = this.columns.paths();
    const names = this.#paths.length ? this.#paths.map(columnName) : ['Value'];
    redraw(this.head, ['Time', this.partitions.length > 1 ? 'Partition, offset' : 'Offset', 'Key', ...names]
      .map((name) => h('th', { scope: 'col' }, name)));
    redraw(this.body, this.#rows().map((row) => this.#row(this.#records.get(row))));
  }

  #toggleFollow() {
    if (this.isLive) {
      this.#stopFollowing('Stopped');
    } else {
      this.#follow();
    }
  }

  #stopFollowing(reason) {
    const arrived = count(this.shown, 'new record') + notCompared(this.uncompared);
    this.#begin(false);
    this.status.textContent = `${reason} after ${arrived}.`;
  }

  /** Shows the records that are appended from now on, whatever their timestamps are. */
  #follow() {
    if (this.search.read().refusal) {
      this.#restart(); // shows the refusal
      return;
    }
    this.offset.value = '';
    const signal = this.#begin(true);
    this.#clear();
    this.status.textContent = 'Connecting…';
    const query = { ...this.#query(), from: undefined, to: undefined, page_token: 'latest', ...AS_SHOWN };
    this.#showHints(query, undefined, signal);
    this.command = follow(this.topic, query, MAX_LIVE_ROWS, signal, {
      arrived: (records, uncompared) => this.#arrived(records, uncompared),
      interrupted: () => (this.status.textContent = 'The connection is lost. Connecting again…'),
      ended: (reason) => this.#stopFollowing(reason),
    });
  }

  #arrived(records, uncompared) {
    this.#countUncompared(uncompared);
    this.#learn(records);
    for (const record of records) {
      const row = this.#row(record);
      row.classList.add('new');
      this.body.prepend(row);
    }
    let characters = 0;
    this.#rows().forEach((row, i) => {
      row.dataset.characters ??= JSON.stringify(this.#records.get(row)).length;
      characters += Number(row.dataset.characters);
      if (i >= MAX_LIVE_ROWS || characters > MAX_LIVE_CHARACTERS) {
        row.querySelector('.opener[aria-expanded=true]')?.click();
        row.remove();
      }
    });
    this.shown += records.length;
    this.status.textContent = this.shown || this.uncompared
      ? `${count(this.shown, 'new record')}${notCompared(this.uncompared)}, last arrived first` : 'Waiting for new records…';
  }

  /** An export is a range. Neither the live view nor a start at an offset is one. */
  #enableExport() {
    this.exportChoice.disabled = Boolean(this.isLive || this.offset.value);
  }

  async #export() {
    const format = this.exportChoice.value;
    const progress = (records) => (this.exportStatus.textContent = `Exporting: ${count(records, 'record')}…`);
    const waiting = (text) => (this.exportStatus.textContent = `Exporting: ${text}`);
    this.exportChoice.value = '';
    if (this.isExporting) {
      return;
    }
    this.isExporting = true;
    progress(0);
    try {
      const { file, report, command } = await exportRecords(this.topic, this.#query(), format, { signal: this.#open.signal, progress, waiting });
      const link = h('a', { href: URL.createObjectURL(file), download: file.name });
      link.click();
      setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
      this.exportStatus.replaceChildren(report, command ? h('code', {}, command) : '');
    } catch (error) {
      this.exportStatus.textContent = `The export failed. ${error.message}`;
    } finally {
      this.isExporting = false;
    }
  }
}
