import { dependsOnFields, isNumber, nameOf, needsCase, parameters, quoted, readSearch, unreadBound, warning } from './conditions.js';
import { button, checkbox, h, options, redraw } from './dom.js';
import { number } from './format.js';
import { sample } from './sample.js';

const TYPING_PAUSE_MS = 250;
const NEEDS_CASE = 'Ignore case goes neither with != nor with key=. Turn it off, and name each spelling.';
const ONLY_POINT = 'In a condition, a point is always the decimal mark. Write thousands without it.';
const MARKS = { '': 'not named', point: 'point: 1,200.5', comma: 'comma: 1.200,5' };

/** The search box of the records, with its switches. A line below it says what it has taken as conditions. */
export class SearchBox {
  #examples = {};
  #hasHint = false;
  #open = new AbortController();

  /** @param changed called when the search is another one, but not while the user types */
  constructor(topic, changed) {
    this.topic = topic;
    this.changed = changed;
    this.input = h('input', {
      type: 'search', placeholder: 'Text, or conditions: city=Oslo or age>=18', 'aria-label': 'Search', 'aria-keyshortcuts': '/',
      input: () => {
        clearTimeout(this.timer);
        this.timer = setTimeout(() => this.#change(), TYPING_PAUSE_MS);
      },
    });
    this.ignoreCase = checkbox('Ignore case', { change: () => this.input.value && this.#change() });
    this.onlyText = checkbox('Search for this as text', { change: () => this.#change() });
    this.reading = h('span');
    this.offer = h('div');
    this.hint = h('div', { class: 'toolbar conditions', hidden: true }, this.reading, this.onlyText);
    this.example = h('span', { class: 'problem' });
    this.mark = h('select', { 'aria-label': 'Decimal mark', change: () => this.#change() }, options(MARKS));
    this.uncompared = h('div', { class: 'toolbar conditions uncompared', hidden: true }, this.example, h('label', {}, 'Decimal mark ', this.mark));
  }

  /** Returns the search as parameters of a range. Without a search, all are undefined. */
  query() {
    const { conditions, search } = this.read();
    const { key, filters } = parameters(conditions, this.ignoreCase.control.checked);
    return {
      key, filters, search, ignore_case: (search && this.ignoreCase.control.checked) || undefined, decimal_mark: (filters && this.mark.value) || undefined,
    };
  }

  /** Returns the search as `readSearch` does. */
  read() {
    const typed = this.input.value;
    const reading = this.#reading();
    const asText = { conditions: [], search: typed || undefined };
    if (this.onlyText.control.checked) {
      return asText;
    }
    return reading.refusal ? { ...asText, refusal: reading.refusal } : reading;
  }

  #reading() {
    const reading = readSearch(this.input.value, this.fields);
    return { ...reading, refusal: reading.refusal || (this.ignoreCase.control.checked && reading.conditions.some(needsCase) && NEEDS_CASE) };
  }

  /** Offers another reading of the typed words, if they have one and the answer is empty. */
  answered(isEmpty) {
    const { other } = this.read();
    redraw(this.offer, isEmpty && other && button(['Search for ', h('code', {}, other), ' instead'], () => this.#retype(other)));
  }

  /** A hint beside a number may ask for the decimal mark. */
  hinted(hints) {
    this.#hasHint = hints.some((hint) => /decimal mark|it cannot compare/.test(hint));
    this.showExample('table', this.#examples.table);
  }

  /**
   * Shows a value that the API could not compare, and offers the decimal mark.
   *
   * @param source `table` or `timeline`. Each can read records that the other does not.
   */
  showExample(source, found) {
    this.#examples[source] = found;
    const example = this.#examples.table ?? this.#examples.timeline;
    this.example.textContent = example
      ? `Records are left out, because a value could not be compared, such as ${quoted(example.value)} in ${nameOf(example.field)}.` : '';
    const mayHelp = example?.expected === 'number' || (this.#hasHint && this.read().conditions.some(({ value }) => isNumber(value)));
    this.mark.parentElement.hidden = !mayHelp && !this.query().decimal_mark && document.activeElement !== this.mark;
    this.uncompared.hidden = !example && this.mark.parentElement.hidden;
  }

  /** Returns what the user has entered, as parameters for the address of the page. */
  state() {
    return {
      search: this.input.value || undefined,
      ignore_case: this.ignoreCase.control.checked || undefined,
      decimal_mark: this.mark.value || undefined,
      only_text: this.onlyText.control.checked || undefined,
    };
  }

  /** @param state the parameters of the address, as URLSearchParams */
  restore(state) {
    this.input.value = state.get('search') ?? '';
    this.ignoreCase.control.checked = state.get('ignore_case') === 'true';
    this.onlyText.control.checked = state.get('only_text') === 'true';
    this.mark.value = Object.keys(MARKS).find((mark) => mark === state.get('decimal_mark')) ?? '';
    this.#explain();
  }

  /** Looks at recent records if they decide what the typed words mean. If that fails, the search shows the error. */
  async learnFields() {
    if (dependsOnFields(this.input.value)) {
      this.fields = (await sample(this.topic, {}, this.#open.signal).catch(() => this)).fields;
    }
    this.#explain();
  }

  clear() {
    this.input.value = '';
    this.#explain();
  }

  close() {
    clearTimeout(this.timer);
    this.#open.abort();
  }

  async #change() {
    await this.learnFields();
    if (!this.#open.signal.aborted) {
      this.changed();
    }
  }

  #explain() {
    const { conditions, search, refusal } = this.#reading();
    const warnings = [unreadBound(search, this.fields), ...conditions.map((each) => warning(each) && (unreadBound(each.value, this.fields) ?? warning(each)))];
    this.hint.hidden = !refusal && !warnings[0] && !conditions.length && (search ?? '') === this.input.value;
    this.reading.hidden = this.onlyText.control.checked || Boolean(refusal);
    const beforeText = conditions.some((condition) => condition.beginsAlternative) ? ', each with the text ' : ' and the text ';
    redraw(this.reading, ['Records with ',
      conditions.map(({ text, beginsAlternative }, i) => [i > 0 && (beginsAlternative ? ', or with ' : ' and '), h('code', {}, text)]),
      search !== undefined && [conditions.length ? beforeText : 'the text ', h('code', {}, search)],
      warnings.map((text) => text && h('div', {}, text)),
      this.mark.value === 'comma' && conditions.some(({ value }) => /^-?[1-9]\d{0,2}\.\d{3}$/.test(value)) && h('div', {}, ONLY_POINT),
      this.offer]);
  }

  #retype(typed) {
    this.input.value = typed;
    this.input.focus();
    return this.#change();
  }
}

/** Adds up the field `uncompared` of answers. */
export const addUncompared = (sum, more) => (sum && more ? { ...sum, count: sum.count + more.count } : sum ?? more);

/** Returns what stands behind a count of matches. */
export const notCompared = (uncompared) => (uncompared ? ` (${number(uncompared.count)} more could not be compared)` : '');

/** Returns whether parameters of a range select records by their content. */
export const isSearch = ({ key, filters, search }) => [key, filters, search].some((part) => part !== undefined);
