import { ReadTimeoutError } from './api.js';
import { columnName, Columns } from './columns.js';
import { readCommand, WITH_LOGIN } from './command.js';
import { button, copyButton, extrasButton, h, options, redraw } from './dom.js';
import { ActiveFilters } from './filters.js';
import { focusOn } from './focus.js';
import { count, number, sum } from './format.js';
import { hintsFor } from './hints.js';
import { follow } from './live.js';
import { OpenedRecords } from './opened.js';
import { fromOffset, lostOffsets, range } from './reader.js';
import { leftTo } from './remainder.js';
import { recordRow } from './row.js';
import { addUncompared, isSearch, notCompared } from './search.js';
import { hasTime, selectionKey } from './view.js';

const PAGE = 100;

/** After this many requests without a full page, the user decides whether a search goes on. */
const MAX_REQUESTS = 5;

/** A request reads about 64 MB, so the page would stop to ask before it has searched this much. */
const LARGE_SEARCH_BYTES = MAX_REQUESTS * 64_000_000;

/** The API follows the offsets, and a late record has an old time. So these names claim no order of times. */
const ORDERS = { newest: 'Last written first', time: 'As written' };

/** A span of time is read like a story, from its beginning. */
const orderOf = (view) => view.order ?? (view.offset !== undefined || (hasTime(view) && !view.search) ? 'time' : 'newest');

/** The live view drops its oldest rows beyond these limits. */
const MAX_LIVE_ROWS = 500;
const MAX_LIVE_CHARACTERS = 10_000_000;

const deleted = (offsets) => `Deleted before they were read: ${count(offsets, 'offset')}`;

/** The row spans the most columns that the table can have. */
const gapRow = (gap) => h('tr', { class: 'gap' }, h('td', { class: 'problem', colspan: 1000 },
  `${deleted(lostOffsets([gap]))} of partition ${gap.partition_id}, from ${number(gap.from_offset)} to ${number(gap.to_offset - 1)}.`));

/** The table of records, with its controls and the live view. */
export class RecordTable {
  /** Ends the requests for what the table shows now. */
  #reading = new AbortController();

  /** The record of each row, and the columns that the rows have. */
  #records = new WeakMap();
  #layout;

  /** Which records the user has chosen, and what was read for that choice. */
  #chosen;
  #loaded;

  /** @param search with `exports` and `stats`, these are the parts that stand among the table's controls */
  constructor(topic, go, search, exports, stats) {
    this.topic = topic;
    this.search = search;
    this.columns = new Columns(go);
    this.filters = new ActiveFilters(go);
    const numberIn = (input) => (input.value ? Math.floor(input.value) : undefined);
    this.order = h('select', { 'aria-label': 'Order', change: () => go({ order: this.order.value }) }, options(ORDERS));
    this.partition = h('select', { 'aria-label': 'Partition', hidden: true, change: () => go({ partition: numberIn(this.partition) }) },
      h('option', { value: '' }, 'All partitions'));
    this.offset = h('input', {
      type: 'number', min: 0, max: 999_999_999_999_999, placeholder: 'Offset', 'aria-label': 'Start at offset',
      change: () => this.offset.reportValidity() && go({ offset: numberIn(this.offset) }),
    });
    this.followButton = h('button', { type: 'button', class: 'quiet-button', 'data-key': 'follow', click: () => go({ live: !this.view.live }) });
    this.status = h('span', { role: 'status' });
    this.indexHint = h('p', { class: 'caption index-hint', hidden: true },
      'This search for a key scans the topic. An index makes it faster: set ', h('code', {}, 'tidemark.key.index'), ' to true in Settings.');
    this.left = h('span');
    this.offer = h('span');
    this.remainder = h('p', { class: 'caption remainder', hidden: true }, this.left, this.offer);
    this.hints = h('p', { class: 'caption problem hints', 'aria-live': 'polite' });
    this.head = h('tr');
    this.body = h('tbody', { click: (event) => this.#clicked(event) });
    this.opened = new OpenedRecords(topic, go, this.body);
    this.more = button('', () => this.#reporting(() => this.#addPage()), { class: false, hidden: true });
    this.scroller = h('div', { class: 'scroller' }, h('table', { class: 'records' }, h('thead', {}, this.head), this.body), this.more);
    this.element = h('div', { class: 'log' },
      h('div', { class: 'toolbar' }, search.input, extrasButton('Options'),
        h('div', { class: 'extra' }, search.ignoreCase, search.moreButton, this.order, this.partition, this.offset, this.followButton, stats.button)),
      search.more,
      search.hint,
      search.uncompared,
      this.hints,
      this.indexHint,
      stats.element,
      exports.status,
      h('div', { class: 'above-records' }, h('p', { class: 'caption' }, this.status, this.filters.element),
        h('div', { class: 'extra' }, exports.buttons, copyButton('Copy query as curl', () => this.command())), this.columns.button),
      this.columns.panel,
      this.remainder,
      this.opened.element,
      this.scroller);
  }

  prepare(view) {
    if (view.offset !== this.view?.offset || document.activeElement !== this.offset) {
      this.offset.value = view.offset ?? '';
    }
    this.view = view;
    this.partition.value = view.partition ?? '';
    this.order.value = orderOf(view);
    this.order.disabled = Boolean(view.live);
    this.followButton.ariaPressed = String(Boolean(view.live));
    this.followButton.textContent = view.live ? 'Stop' : 'Follow live';
    if (selectionKey(view) + orderOf(view) !== this.#chosen) {
      this.#chosen = selectionKey(view) + orderOf(view);
      this.#begin();
      this.revealsOpened = !view.live;
    }
    const isOpenedByLink = this.opened.isOpenedByLink(view.open ?? []);
    this.columns.show(view.fields);
    this.#learn([]);
    this.#drawOpened();
    if (isOpenedByLink && this.hasAnswer) {
      this.opened.reveal();
    }
  }

  async load(scene) {
    const { view, partitions } = scene;
    this.scene = scene;
    this.filters.show(scene);
    this.partition.append(...partitions.slice(this.partition.length - 1).map(({ partition_id: id }) => h('option', { value: id }, `Partition ${id}`)));
    this.partition.value = view.partition ?? '';
    this.partition.hidden = partitions.length === 1 && !view.partition;
    const wanted = JSON.stringify([scene.range, !view.live && scene.stamp]);
    if (wanted === this.#loaded) {
      return;
    }
    const signal = this.#begin();
    this.#loaded = wanted;
    await this.#reporting(async () => {
      if (scene.reading.refusal || view.partition >= partitions.length) {
        throw new Error(scene.reading.refusal || `The topic has no partition ${view.partition}.`);
      }
      if (view.live) {
        this.#follow(signal);
      } else {
        this.source = this.#source(signal);
        this.command = this.source.command;
        await this.#addPage();
      }
    });
  }

  close() {
    this.#reading.abort();
  }

  /** Ends the requests for the old content, and returns the signal for the new one. */
  #begin() {
    this.#reading.abort();
    this.#reading = new AbortController();
    this.#loaded = undefined;
    this.search.answered(false);
    this.search.failed(undefined);
    this.status.textContent = 'Loading…';
    this.status.classList.remove('problem');
    this.body.classList.add('stale');
    this.more.hidden = true;
    this.indexHint.hidden = true;
    this.remainder.hidden = true;
    this.offer.replaceChildren();
    this.source = undefined;
    this.shown = 0;
    this.aborted = 0;
    this.heldBack = 0;
    this.lost = 0;
    this.hasAnswer = false;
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
        this.#loaded = undefined;
        this.status.textContent = error.message;
        this.search.failed(error);
        // Only a range keeps its place after an error.
        this.more.hidden = !(error.isTemporary && this.source?.remainder);
        this.more.textContent = 'Try again';
        if (!this.shown) {
          this.#clear(); // the rows of the search before
        }
      }
    }
  }

  #source(signal) {
    const { view, partitions, error } = this.scene;
    if (view.offset !== undefined) {
      if (error) {
        throw error;
      }
      return fromOffset(this.topic, partitions[view.partition], view.offset, PAGE, this.scene.columns, signal);
    }
    return range(this.topic, { ...this.scene.range, order: orderOf(view) }, PAGE, signal, {
      columns: this.scene.columns,
      ends: this.scene.ends.written,
      waiting: (text) => (this.status.textContent = text),
      estimated: isSearch(this.scene.filter) && (() => signal.aborted || this.#showRemainder()),
    });
  }

  /** The offer is drawn once, so that the user can select its command while the search goes on. */
  #showRemainder() {
    const bytes = this.source.remainder?.bytes;
    this.remainder.hidden = !bytes;
    this.left.textContent = leftTo('search', bytes);
    if (bytes > LARGE_SEARCH_BYTES && !this.offer.firstChild) {
      this.offer.append(` This command searches with parallel requests${WITH_LOGIN}:`, h('code', {}, readCommand(this.topic, this.source.query)));
    }
  }

  /** Adds about a page of rows. A search can take several requests for it, and shows the matches of each at once. */
  async #addPage() {
    const { signal } = this.#reading;
    const before = this.shown;
    const noun = isSearch(this.scene.filter) ? 'matching record' : 'record';
    for (let requests = 1; ; requests++) {
      const { records, isLast, uncompared, lost } = await this.source.next();
      signal.throwIfAborted();
      if (!this.shown && !this.lost) {
        this.#clear(); // removes the old rows only when the new ones are ready, so that the page does not jump
      }
      this.#learn(records);
      const rows = records.map((record) => this.#row(this.#counted(record)));
      const gaps = (lost ?? []).map(gapRow);
      this.body.append(...(this.source.direction.sign > 0 ? [...gaps, ...rows] : [...rows, ...gaps]));
      this.lost += lostOffsets(lost);
      this.#countUncompared(uncompared);
      this.shown += records.length;
      this.hasAnswer = true;
      this.#drawOpened();
      this.#showRemainder();
      if (!isLast && records.length < PAGE && this.scene.filter.key !== undefined) {
        this.indexHint.hidden = Boolean(this.scene.partitions[0].key_index);
      }
      const found = `${count(this.shown - this.aborted - this.heldBack, noun)}${isLast ? '' : ' so far'}${notCompared(this.uncompared)}`
        + `${this.#uncommitted()}, ${this.#orderWith(records, isLast)}${this.lost ? `. ${deleted(this.lost)}` : ''}`;
      const isFull = this.shown - before >= PAGE;
      if (isLast || isFull || requests === MAX_REQUESTS) {
        if (isLast && document.activeElement === this.more) {
          focusOn(this.#rows()[before] ?? this.body.lastChild ?? this.status);
        }
        if (this.revealsOpened) {
          this.revealsOpened = false;
          this.opened.reveal();
        }
        this.search.answered(!this.shown);
        this.more.hidden = isLast;
        this.more.textContent = isFull ? 'Show more' : 'Continue search';
        this.status.textContent = isLast && !this.shown && !this.uncompared && !this.lost ? 'No records found.' : found;
        if (!before && isSearch(this.scene.filter)) {
          await this.#showHints(this.shown > 0, signal);
        }
        return;
      }
      this.status.textContent = `${found}. Searching…`;
    }
  }

  /** Counts and marks a record that the time line and an export leave out. */
  #counted(record) {
    const { last_stable_offset: stable, high_watermark: end } = this.scene.partitions[record.partition_id] ?? {};
    const isHeldBack = !record.aborted && stable < end && record.offset >= stable;
    this.aborted += record.aborted ? 1 : 0;
    this.heldBack += isHeldBack ? 1 : 0;
    return { ...record, isHeldBack };
  }

  #uncommitted() {
    return (this.aborted ? ` (and ${number(this.aborted)} aborted)` : '')
      + (this.heldBack ? ` (and ${number(this.heldBack)} that an open transaction holds back)` : '');
  }

  #countUncompared(more) {
    this.uncompared = addUncompared(this.uncompared, more);
    this.search.showExample('table', this.uncompared?.example);
  }

  async #showHints(hasRecords, signal) {
    const { range: { from, to, partition, decimal_mark: mark, parse }, reading, view } = this.scene;
    const hints = await hintsFor(this.topic, { from, to, partition, decimal_mark: mark, parse }, reading, hasRecords, signal, view)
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
    const written = this.scene.partitions.length > 1 && this.view.partition === undefined ? inSeveral : inOne;
    if (!this.isSorted) {
      return `${written}, not sorted by time`;
    }
    return isComplete ? sorted : written;
  }

  #row(record) {
    const row = recordRow(this.topic, record, this.scene, this.#layout);
    this.#records.set(row, record);
    return row;
  }

  /** Returns one row for each record. An opened record has a second one. */
  #rows() {
    return [...this.body.rows].filter((row) => this.#records.has(row));
  }

  #clear() {
    this.body.replaceChildren();
    this.body.classList.remove('stale');
    this.scroller.scrollTop = 0;
    this.columns.begin(this.scene.reading.conditions, this.scene.filter);
    this.#drawColumns();
  }

  #learn(records) {
    this.columns.learn(records);
    if (this.#layout && JSON.stringify(this.columns.layout()) !== JSON.stringify(this.#layout)) {
      this.#drawColumns();
    }
  }

  #drawColumns() {
    const { paths, hasValue } = this.#layout = this.columns.layout();
    const names = ['Time', this.scene.partitions.length > 1 ? 'Partition, offset' : 'Offset', 'Key',
      hasValue && (paths.length ? 'Plain value' : 'Value'), ...paths.map(columnName)];
    redraw(this.head, names.map((name) => name !== false && h('th', { scope: 'col' }, name)));
    redraw(this.body, [...this.body.querySelectorAll(':scope > :not(.opened)')]
      .map((row) => (this.#records.has(row) ? this.#row(this.#records.get(row)) : row)));
  }

  #drawOpened() {
    this.opened.show(this.view.open ?? [], new Map(this.#rows().map((row) => [row, this.#records.get(row)])), { ...this.scene, view: this.view }, this.hasAnswer);
  }

  #clicked({ target }) {
    if (target.closest('a')) {
      scrollTo(0, 0);
    } else if (target.closest('.opens') && (target.matches('button') || getSelection().isCollapsed)) {
      this.opened.toggle(this.#records.get(target.closest('tr')));
    }
  }

  /** Shows the records that are committed from now on, whatever their timestamps are. */
  #follow(signal) {
    this.#clear();
    this.status.textContent = 'Connecting…';
    this.#showHints(undefined, signal);
    this.command = follow(this.topic, this.scene, MAX_LIVE_ROWS, signal, {
      arrived: (page) => this.#arrived(page),
      interrupted: (error) => this.#sayLive(`${error instanceof ReadTimeoutError ? error.message : 'The connection is lost.'} Reconnecting…`, true),
      ended: (reason, error) => {
        this.search.failed(error);
        this.#loaded = undefined;
        this.#sayLive(`${reason} The live view has ended after ${count(this.shown, 'new record')}.`, true);
      },
    });
  }

  #arrived({ data: records, uncompared, lost, end_offsets: ends, held_back: heldBack = [] }) {
    if (ends) {
      this.heldBack = sum(heldBack, 'offsets');
    }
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
        this.opened.rowBelow(row)?.remove();
        row.remove();
      }
    });
    this.shown += records.length;
    this.hasAnswer = true;
    this.#drawOpened();
    this.lost += lostOffsets(lost);
    const dropped = this.shown - this.#rows().length;
    const text = [
      this.shown || this.uncompared ? `${count(this.shown, 'new record')}${notCompared(this.uncompared)}, last arrived first.` : 'Waiting for new records…',
      dropped > 0 && `The table has dropped the first ${number(dropped)} of them.`,
      this.heldBack > 0 && `An open transaction holds back ${count(this.heldBack, 'offset')}.`,
      this.lost > 0 && `${deleted(this.lost)}.`].filter(Boolean).join(' ');
    this.#sayLive(text, false);
  }

  #sayLive(text, isProblem) {
    this.status.classList.toggle('problem', isProblem);
    // A screen reader would repeat the same text.
    if (text !== this.status.textContent) {
      this.status.textContent = text;
    }
  }
}
