/**
 * Creates an element. Properties that are functions become event listeners, `true` becomes an empty attribute, and
 * missing or false values are left out.
 */
export function h(tag, properties = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(properties)) {
    if (typeof value === 'function') {
      element.addEventListener(name, value);
    } else if (value !== false && value !== undefined && value !== null) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...present(children));
  return element;
}

const present = (children) => children.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false);

/** Replaces the children of an element. */
export const redraw = (element, ...children) => element.replaceChildren(...present(children));

export const card = (...children) => h('section', { class: 'card' }, children);
export const textInput = (properties) => h('input', { autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...properties });
export const options = (labels) => Object.entries(labels).map(([value, label]) => h('option', { value }, label));

/** Returns a button that does nothing while its last action runs. */
export function button(label, action, properties = {}) {
  let isBusy = false;
  async function click(event) {
    if (!isBusy) {
      isBusy = true;
      try {
        await action(event);
      } finally {
        isBusy = false;
      }
    }
  }
  return h('button', { type: 'button', class: 'quiet-button', click, ...properties }, label);
}

/** Returns a label with a box in it. The box is its `control`. */
export const checkbox = (label, properties) => h('label', { class: 'check' }, h('input', { type: 'checkbox', ...properties }), label);

/** Returns a link to the view of one thing, such as `link('topics', 'orders')`. */
export const link = (view, ...names) => h('a', { href: `#/${view}/${names.map(encodeURIComponent).join('/')}` }, names.at(-1));

/** Returns a parameter of the address; empty if it has none. */
export const parameter = (name) => new URLSearchParams(location.hash.replace(/^[^?]*/, '')).get(name) ?? '';

/** Sets a parameter of the address without a step in the history. An empty value removes it. */
export function setParameter(name, value) {
  const [path, rest] = location.hash.split('?');
  const query = new URLSearchParams(rest);
  if (value) {
    query.set(name, value);
  } else {
    query.delete(name);
  }
  history.replaceState(null, '', `${path || '#/'}${query.size ? '?' : ''}${query}`);
}

/** Returns a list of names with their values. Entries that are false are left out. */
export const facts = (entries) =>
  h('dl', { class: 'facts' }, entries.filter(Boolean).map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]));

/** Returns the top of a view. `up` is the name and the label of the view above it. */
export function title(text, { up, subtitle, tools } = {}) {
  return h('div', { class: 'title' },
    h('h1', {}, up && [h('a', { href: `#/${up[0]}`, class: 'up' }, up[1]), h('span', { 'aria-hidden': 'true' }, ' / ')], text),
    subtitle && h('p', { class: 'quiet subtitle' }, subtitle),
    tools && h('div', { class: 'toolbar' }, tools));
}

export const numeric = (name) => ({ name, class: 'number' });
export const PARTITION = { name: 'Partition', class: 'named' };
export const ACTIONS = { name: 'Actions', class: 'actions' };

/**
 * Returns a table.
 *
 * @param columns each is a name, or an object with `name` and `class`
 * @param rows each has the content of its cells
 * @param kind on a phone, each row of a `stack` becomes a block, while `figures` keep their columns
 */
export function table(columns, rows, kind = 'stack') {
  return h('table', { class: kind },
    h('thead', {}, h('tr', {}, columns.map((column) => h('th', { scope: 'col', class: column.class }, column.name ?? column)))),
    h('tbody', {}, rows.map((cells) => tableRow(columns, cells))));
}

export const tableRow = (columns, cells) => h('tr', {}, columns.map((column, i) =>
  h(i ? 'td' : 'th', { scope: !i && 'row', class: column.class, 'data-label': column.name ?? column }, cells[i])));

/** Returns a button that only a phone shows. There, the elements of the class `extra` after it are hidden until it is pressed. */
export function extrasButton(label) {
  const toggle = ({ currentTarget: self }) => (self.ariaExpanded = String(self.ariaExpanded !== 'true'));
  return button(label, toggle, { class: 'quiet-button extras', 'aria-expanded': 'false' });
}

/** Returns a form field with its label. */
export function field(label, input, hint = '') {
  return h('label', { class: 'field' }, h('span', {}, label, hint ? h('small', {}, ` ${hint}`) : null), input);
}

/** Returns a button that copies the result of `text`. */
export function copyButton(label, text) {
  return button(label, async ({ currentTarget: self }) => {
    await copy(text());
    self.focus();
    self.style.minWidth = `${self.offsetWidth}px`; // a narrower button could move to another line of its toolbar
    self.textContent = 'Copied';
    setTimeout(() => (self.textContent = label), 1500);
  });
}

async function copy(text) {
  if (navigator.clipboard) {
    return navigator.clipboard.writeText(text);
  }
  // Browsers have no clipboard API for pages that come over HTTP from another machine.
  const area = h('textarea', { readonly: true });
  area.value = text;
  document.body.append(area);
  area.select();
  document.execCommand('copy');
  area.remove();
}
