import { button, h, parameter, redraw, setParameter, table, tableRow } from './dom.js';
import { count, number } from './format.js';
import { AutoRefresh, pointerReleased } from './refresh.js';

const PAGE = 100;

/** Number of rows whose cells are requested at the same time. */
const PARALLEL = 4;

/** A table with a filter. It shows a long list page by page, and always says how many entries there are. */
export class Listing {
  #options;
  #entries = [];
  #rows = new Map();
  #limit = PAGE;
  /** The shown entries whose further cells are not requested yet. */
  #waiting = [];
  #requested = new WeakSet();
  #workers = 0;
  /** Counts the calls that replace the entries, so that a slow one does not undo a later one. */
  #turn = 0;
  #auto;

  /**
   * @param {object} options
   * @param {string} options.noun what an entry is
   * @param {Array} options.columns as `table` takes them
   * @param {(entry) => string} options.text the text in which the filter searches
   * @param {(entry) => Array} options.cells the first cells of a row
   * @param {(entry) => Promise<Array>} [options.moreCells] the other cells, which need requests
   * @param {string} options.empty what to say if there are no entries
   * @param {() => Promise<Array>} [options.reload] reads the entries again. With it, the listing keeps itself current.
   * @param {Array} [options.tools] controls beside the filter
   * @param {string | false} [options.parameter] the parameter of the address that has the filter
   */
  constructor(options) {
    const { noun, columns, empty, tools, parameter: name = 'filter' } = options;
    this.#options = options;
    this.filter = h('input', {
      type: 'search', placeholder: `Filter ${noun}s`, 'aria-label': `Filter ${noun}s`, value: name && parameter(name),
      input: () => {
        if (name) {
          setParameter(name, this.filter.value);
        }
        this.#draw(PAGE);
      },
    });
    this.status = h('span', { class: 'quiet', role: 'status' }, 'Loading…');
    this.table = table(columns, []);
    this.empty = h('p', { class: 'quiet', hidden: true }, empty);
    this.more = button('Show more', () => this.#showMore(), { hidden: true });
    this.#auto = options.reload && new AutoRefresh(() => this.refresh());
    this.element = h('div', { class: 'listing' },
      h('div', { class: 'toolbar' }, this.filter, this.status, tools, this.#auto?.element), this.table, this.empty, this.more);
  }

  /** Shows these entries, and keeps the filter. Further cells are requested only while the listing is on the page. */
  show(entries) {
    return this.#replace(entries, new Map());
  }

  /** Reads the entries again. The old rows stay until the new ones are complete. */
  async refresh() {
    const turn = ++this.#turn;
    const { reload, moreCells } = this.#options;
    const entries = await reload();
    const rows = new Map();
    const waiting = moreCells && this.#entries.length ? this.#matching(entries).slice(0, this.#limit) : [];
    await Promise.all(Array.from({ length: PARALLEL }, async () => {
      while (waiting.length && turn === this.#turn && this.element.isConnected) {
        const entry = waiting.shift();
        await this.#complete(entry, this.#row(entry, rows));
      }
    }));
    await pointerReleased();
    if (turn === this.#turn) {
      await this.#replace(entries, rows);
    }
  }

  #replace(entries, rows) {
    this.#turn += 1;
    this.#entries = entries;
    this.#rows = rows;
    this.#auto?.updated();
    return this.#draw(this.#limit);
  }

  #matching(entries) {
    const words = this.filter.value.toLowerCase().split(/\s+/);
    return entries.filter((entry) => words.every((word) => this.#options.text(entry).toLowerCase().includes(word)));
  }

  #showMore() {
    const firstNew = this.#limit;
    const drawn = this.#draw(firstNew + PAGE);
    this.table.tBodies[0].rows[firstNew].querySelector('a, button')?.focus();
    return drawn;
  }

  async #draw(limit) {
    const { noun, moreCells } = this.#options;
    const found = this.#matching(this.#entries);
    const shown = found.slice(0, limit);
    this.#limit = limit;
    redraw(this.table.tBodies[0], shown.map((entry) => this.#row(entry)));
    this.table.hidden = !shown.length;
    this.empty.hidden = this.#entries.length > 0;
    this.more.hidden = shown.length === found.length;
    const total = count(found.length, this.filter.value ? `matching ${noun}` : noun);
    this.status.textContent = this.more.hidden ? total : `The first ${number(limit)} of ${total}`;
    this.#waiting = moreCells ? shown.filter((entry) => !this.#requested.has(this.#row(entry))) : [];
    await Promise.all(Array.from({ length: PARALLEL - this.#workers }, () => this.#work()));
  }

  #row(entry, rows = this.#rows) {
    if (!rows.has(entry)) {
      const { columns, cells } = this.#options;
      const known = cells(entry);
      rows.set(entry, tableRow(columns, columns.map((_, i) => (i < known.length ? known[i] : '…'))));
    }
    return rows.get(entry);
  }

  async #work() {
    this.#workers += 1;
    while (this.#waiting.length && this.element.isConnected) {
      await this.#complete(this.#waiting.shift());
    }
    this.#workers -= 1;
  }

  async #complete(entry, row = this.#row(entry)) {
    const { cells, moreCells } = this.#options;
    const open = [...row.cells].slice(cells(entry).length);
    this.#requested.add(row);
    try {
      const contents = await moreCells(entry);
      open.forEach((cell, i) => redraw(cell, contents[i] ?? '–'));
    } catch (error) {
      open.forEach((cell) => cell.remove());
      row.append(h('td', { class: 'problem', colspan: open.length }, error.message));
    }
  }
}
