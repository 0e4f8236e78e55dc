import { nameOf, namesIn, pathOf, quoted } from './conditions.js';
import { button, checkbox, h, redraw } from './dom.js';
import { fieldsOf, hasColumns, shownText } from './fields.js';
import { matches, TEXT } from './text.js';

const MAX_AUTOMATIC = 12;
const MAX_FIELDS = 200;
const EMPTY = /^(" *"|null|\[\s*]|\{\s*})$/;

/** The reader of a log or of dead letters looks at these fields first. Lambda's time and request ID are wide, and would push them out of view. */
export const LEVEL = /^value\.(lambda\.level|level|severity)$/;
const MESSAGE = /^(value\.(lambda\.type|message|msg)|headers\.(tidemark-error|__dlq\.errors\.message))$/;
const LAMBDA_PREFIX = /^value\.lambda\.(time|request_id)$/;

function positionOf(path) {
  if (LEVEL.test(path)) {
    return 0;
  }
  if (MESSAGE.test(path)) {
    return 1;
  }
  return LAMBDA_PREFIX.test(path) ? 3 : 2;
}

/** Key and value as a whole have their own places in a row. */
const isField = (path) => path.includes('.');

/** Returns the paths of the columns that the field `fields` of a view names. */
export const chosenPaths = (typed) => [...new Set(namesIn(typed).map(pathOf))].filter(isField).slice(0, MAX_FIELDS);

export const columnName = (path) => TEXT.spell(nameOf(path));

/** Decides which fields of the records are columns, and lets the user choose others. */
export class Columns {
  /** The paths that the user has chosen; undefined if the records decide. */
  #chosen;
  #offered;

  constructor(go) {
    this.go = go;
    this.boxes = h('div');
    this.panel = h('div', { class: 'toolbar chooser', role: 'group', 'aria-label': 'Fields', hidden: true }, this.boxes,
      button('Automatic', () => this.#choose(undefined)), button('Whole values', () => this.#choose([])));
    this.button = button('Columns', () => {
      this.panel.hidden = !this.panel.hidden;
      this.button.ariaExpanded = String(!this.panel.hidden);
    }, { 'aria-expanded': 'false', hidden: true });
    this.begin([], {});
  }

  /** Takes the choice from the field `fields` of the view. */
  show(typed) {
    this.#chosen = typed === undefined ? undefined : chosenPaths(typed);
    this.#offer();
  }

  /** Forgets the records of the search before. */
  begin(conditions, search) {
    this.search = search;
    this.searched = new Set(conditions.map(({ path }) => path).filter(isField));
    this.seen = new Set();
    this.firstRow = undefined;
    this.varying = new Set();
    this.filled = new Set();
    this.hasPlainValues = false;
  }

  /** Notes the fields of further records, and which of them have the searched text. */
  learn(records) {
    const objects = records.filter((each) => hasColumns(each));
    this.hasPlainValues ||= objects.length < records.length;
    for (const record of objects) {
      const row = new Map();
      for (const { path, json, isColumn } of fieldsOf(record)) {
        if (isColumn && this.seen.size < MAX_FIELDS) {
          this.seen.add(path);
        }
        if (this.seen.has(path) && !EMPTY.test(json)) {
          row.set(path, json);
          this.filled.add(path);
        }
        if (isColumn && this.searched.size < MAX_AUTOMATIC && matches(shownText(json), TEXT, this.search).length) {
          this.searched.add(path);
        }
      }
      this.firstRow ??= row;
      this.filled.forEach((path) => row.get(path) !== this.firstRow.get(path) && this.varying.add(path));
    }
    this.#offer();
  }

  /** Returns the paths of the columns, the searched ones first, and equal or empty ones last. Without any, rows show whole values. */
  paths() {
    const worth = (path) => Number(this.varying.has(path) || LEVEL.test(path) || MESSAGE.test(path)) + Number(this.filled.has(path));
    const ranked = [...this.seen].sort((first, second) => worth(second) - worth(first));
    const all = this.#chosen ?? [...new Set([...this.searched, ...ranked])].slice(0, MAX_AUTOMATIC)
      .sort((first, second) => positionOf(first) - positionOf(second));
    return this.seen.size ? [...new Set([...[...this.searched].filter((path) => all.includes(path)), ...all])] : [];
  }

  /** Returns the `paths`, and whether values have a column of their own. A value that is no object must stand under no field. */
  layout() {
    const paths = this.paths();
    return { paths, hasValue: !paths.length || this.hasPlainValues };
  }

  #choose(paths) {
    this.go({ fields: paths?.map(nameOf).map((name) => (/^$|^\s|[,"]|\s$/.test(name) ? quoted(name) : name)).join(',') });
  }

  #offer() {
    const all = this.seen.size ? [...new Set([...this.seen, ...this.searched, ...this.#chosen ?? []])] : [];
    // New boxes would lose the focus.
    if (JSON.stringify(all) !== this.#offered) {
      this.#offered = JSON.stringify(all);
      redraw(this.boxes, all.map((path) => checkbox(columnName(path), {
        change: ({ target }) => this.#choose(target.checked ? [...this.paths(), path] : this.paths().filter((each) => each !== path)),
      })));
    }
    const shown = this.paths();
    all.forEach((path, i) => (this.boxes.children[i].control.checked = shown.includes(path)));
    this.button.hidden = !all.length && this.panel.hidden;
    this.button.textContent = shown.length < all.length ? `Columns: ${shown.length} of ${all.length}` : 'Columns';
  }
}
