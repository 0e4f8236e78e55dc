import { isNumber, nameOf, quoted } from './conditions.js';
import { button, checkbox, h, options, redraw } from './dom.js';
import { number } from './format.js';

const TYPING_PAUSE_MS = 250;
export const MARKS = { '': 'not named', point: 'point: 1,200.5', comma: 'comma: 1.200,5' };

/** The search box of the records, with its switches. A line below it says what it has taken as conditions. */
export class SearchBox {
  #examples = {};
  #hasHint = false;
  #needsMark = {};

  constructor(go) {
    this.go = go;
    const search = (typedField) => {
      clearTimeout(this.timer);
      go({ search: this.input.value }, typedField);
    };
    this.input = h('input', {
      type: 'search', placeholder: 'Text, or conditions: city=Oslo or age>=18', 'aria-label': 'Search', 'aria-keyshortcuts': '/',
      input: () => {
        clearTimeout(this.timer);
        this.timer = setTimeout(() => search('search'), TYPING_PAUSE_MS);
      },
      keydown: (event) => event.key === 'Enter' && search('search'),
    });
    this.ignoreCase = checkbox('Ignore case', { change: ({ target }) => go({ ignore_case: target.checked }) });
    this.onlyText = checkbox('Search for this as text', { change: ({ target }) => go({ only_text: target.checked }) });
    this.regex = checkbox('Regular expression', { change: ({ target }) => go({ regex: target.checked }) });
    this.exclude = h('input', { type: 'text', placeholder: '/health', 'aria-label': 'Exclude', change: () => go({ exclude: this.exclude.value }) });
    this.parse = h('input', {
      type: 'text', size: 40, placeholder: 'Format of lines: json, or <_> took <ms> ms', 'aria-label': 'Format of lines', change: () => go({ parse: this.parse.value }),
    });
    this.more = h('div', { class: 'toolbar', role: 'group', 'aria-label': 'More search options' }, this.regex, h('label', {}, 'Exclude ', this.exclude), this.parse);
    this.moreButton = button('More', () => this.#showMore(this.more.hidden), { 'aria-label': 'More search options' });
    this.#showMore(false);
    this.reading = h('span');
    this.offer = h('div');
    this.hint = h('div', { class: 'toolbar conditions', hidden: true }, this.reading, this.onlyText);
    this.example = h('span', { class: 'problem' });
    this.mark = h('select', { 'aria-label': 'Decimal mark', change: () => go({ decimal_mark: this.mark.value || undefined }) }, options(MARKS));
    this.uncompared = h('div', { class: 'toolbar conditions uncompared', hidden: true }, this.example, h('label', {}, 'Decimal mark ', this.mark));
  }

  #showMore(isShown) {
    this.more.hidden = !isShown;
    this.moreButton.ariaExpanded = String(isShown);
  }

  prepare({ search = '', ignore_case: ignoresCase = false, only_text: isOnlyText = false, decimal_mark: mark = '', regex = false, exclude = '', parse = '' }) {
    // The user may have typed more than the view has yet.
    if (search !== this.words && search !== this.input.value) {
      clearTimeout(this.timer);
      this.input.value = search;
    }
    this.words = search;
    this.ignoreCase.control.checked = ignoresCase;
    this.onlyText.control.checked = isOnlyText;
    this.mark.value = mark;
    this.#needsMark.timeline &&= search === this.scene?.view.search;
    this.regex.control.checked = regex;
    // The user may be typing into one of them.
    if (exclude !== this.excluded || parse !== this.format) {
      [this.exclude.value, this.parse.value] = [this.excluded, this.format] = [exclude, parse];
    }
    if (regex || exclude || parse) {
      this.#showMore(true);
    }
  }

  load(scene) {
    this.scene = scene;
    const { view, typed: { conditions, search, refusal } } = scene;
    this.hint.hidden = Boolean(view.regex) || (!refusal && !conditions.length && search === view.search);
    this.reading.hidden = Boolean(view.only_text || refusal);
    const beforeText = conditions.some((condition) => condition.beginsAlternative) ? ', each with the text ' : ' and the text ';
    redraw(this.reading, ['Records with ',
      conditions.map(({ text, beginsAlternative }, i) => [i > 0 && (beginsAlternative ? ', or with ' : ' and '), h('code', {}, text)]),
      search !== undefined && [conditions.length ? beforeText : 'the text ', h('code', {}, search)],
      this.offer]);
    this.showExample('table', this.#examples.table);
  }

  close() {
    clearTimeout(this.timer);
  }

  /** Offers another reading of the typed words, if they have one and the answer is empty. */
  answered(isEmpty) {
    const other = isEmpty && this.scene.reading.other;
    redraw(this.offer, other && button(['Search for ', h('code', {}, other), ' instead'], () => {
      this.input.focus();
      return this.go({ search: other });
    }));
  }

  /** Asks for the decimal mark if a read has failed without one. Without an error, it stops asking. */
  failed(error, source = 'table') {
    this.#needsMark[source] = error?.errorName === 'DECIMAL_MARK_NEEDED';
    this.showExample('table', this.#examples.table);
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
    this.example.textContent = example ? `Records are left out, because ${causeOf(example)}` : '';
    const mayHelp = example?.expected === 'number' || Object.values(this.#needsMark).includes(true)
      || (this.#hasHint && this.scene.reading.conditions.some(({ value }) => isNumber(value)));
    this.mark.parentElement.hidden = !mayHelp && !this.scene?.filter.decimal_mark && document.activeElement !== this.mark;
    this.uncompared.hidden = !example && this.mark.parentElement.hidden;
  }
}

const isUnparsed = (example) => example.expected === 'fields';

const causeOf = (example) => (isUnparsed(example)
  ? `a text that might match could not be parsed, such as ${quoted(example.value)}. Give its format under "More".`
  : `a value could not be compared, such as ${quoted(example.value)} in ${nameOf(example.field)}.`);

/** Adds up the field `uncompared` of responses. A text that could not be parsed is the more important example. */
export function addUncompared(sum, more) {
  if (!sum || !more) {
    return sum ?? more;
  }
  return { count: sum.count + more.count, example: isUnparsed(more.example) && !isUnparsed(sum.example) ? more.example : sum.example };
}

/** Returns what stands behind a count of matches. */
export const notCompared = (uncompared) => (uncompared ? ` (${number(uncompared.count)} more could not be compared)` : '');

/** Returns whether parameters of a range select records by their content. */
export const isSearch = ({ key, where, search, regex, exclude }) => [key, where, search, regex, exclude].some((part) => part !== undefined);
