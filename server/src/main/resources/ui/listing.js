import { button, h, parameter, redraw, setParameter, table, tableRow } from './dom.js';
import { count, number } from './format.js';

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

  /**
   * @param {object} options
   * @param {string} options.noun what an entry is
   * @param {Array} options.columns as `table` takes them
   * @param {(entry) => string} options.text the text in which the filter searches
   * @param {(entry) => Array} options.cells the first cells of a row
   * @param {(entry) => Promise<Array>} [options.moreCells] the other cells, which need requests
   * @param {string} options.empty what to say if there are no entries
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
    this.element = h('div', { class: 'listing' },
      h('div', { class: 'toolbar' }, this.filter, this.status, tools), this.table, this.empty, this.more);
  }

  /** Shows these entries, and keeps the filter. Further cells are requested only while the listing is on the page. */
  show(entries) {
    this.#entries = entries;
    this.#rows.clear();
    return this.#draw(this.#limit);
  }

  #showMore() {
    const firstNew = this.#limit;
    const drawn = this.#draw(firstNew + PAGE);
    this.table.tBodies[0].rows[firstNew].querySelector('a, button')?.focus();
    return drawn;
  }

  async #draw(limit) {
    const { noun, text, moreCells } = this.#options;
    const words = this.filter.value.toLowerCase().split(/\s+/);
    const found = this.#entries.filter((entry) => words.every((word) => text(entry).toLowerCase().includes(word)));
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

  #row(entry) {
    if (!this.#rows.has(entry)) {
      const { columns, cells } = this.#options;
      const known = cells(entry);
      this.#rows.set(entry, tableRow(columns, columns.map((_, i) => (i < known.length ? known[i] : '…'))));
    }
    return this.#rows.get(entry);
  }

  async #work() {
    this.#workers += 1;
    while (this.#waiting.length && this.element.isConnected) {
      await this.#complete(this.#waiting.shift());
    }
    this.#workers -= 1;
  }

  async #complete(entry) {
    const { cells, moreCells } = this.#options;
    const row = this.#row(entry);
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
