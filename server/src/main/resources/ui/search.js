// @ts-check

import { isNumber, nameOf, quoted } from "./conditions.js";
import { button, checkbox, h, options, redraw } from "./dom.js";
import { number } from "./format.js";
import { TextList } from "./textlist.js";

/** @import {Uncompared} from './api-types.ts' */

/**
 * @import {Query, Scene} from "./scene.js"
 * @import {Go, View} from "./view.js"
 *
 * @typedef {Uncompared["example"]} Example
 * @typedef {"table" | "timeline"} Source each can read records that the other does not
 */

const TYPING_PAUSE_MS = 250;
export const MARKS = { "": "not set", point: "point: 1,200.5", comma: "comma: 1.200,5" };

/**
 * Returns the control for the formats of log lines.
 *
 * @param {Go} go
 */
export const parsePatterns = (go) =>
  new TextList("Parse pattern", ["<_> took <ms> ms", "Fallback: json, logfmt, none…"], (parse) => go({ parse }));

/** The search box of the records, with its options. A line below it says what it has taken as conditions. */
export class SearchBox {
  /** @type {Partial<Record<Source, Example>>} */
  #examples = {};
  /** @type {Partial<Record<Source, boolean>>} */
  #needsMark = {};
  #hasHint = false;
  /** @type {Scene | undefined} */
  #scene;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** @type {string | undefined} */
  #shownSearch;

  /** @param {Go} go */
  constructor(go) {
    this.go = go;
    /** @type {(label: string, name: keyof View) => any} */
    const flag = (label, name) =>
      checkbox(label, { change: (/** @type {any} */ { target }) => go({ [name]: target.checked }) });
    this.input = h("input", {
      type: "search",
      placeholder: "Text, or conditions: level=error and url=/api/*",
      "aria-label": "Search",
      "aria-keyshortcuts": "/",
      input: () => {
        clearTimeout(this.#timer);
        this.#timer = setTimeout(() => this.#search(), TYPING_PAUSE_MS);
      },
      keydown: (/** @type {KeyboardEvent} */ event) => event.key === "Enter" && this.#search(),
    });
    this.ignoreCase = flag("Ignore case", "ignore_case");
    this.onlyText = flag("Search for this as text", "only_text");
    this.regex = flag("Regular expression", "regex");
    this.exclude = new TextList("Exclude", ["/health", "More text to exclude"], (exclude) => go({ exclude }));
    this.parse = parsePatterns(go);
    this.more = h(
      "div",
      { class: "toolbar", role: "group", "aria-label": "More search options", hidden: true },
      this.regex,
      this.exclude.element,
      this.parse.element,
    );
    this.moreButton = button("More", () => this.#toggleMore(), {
      "aria-label": "More search options",
      "aria-expanded": "false",
    });
    this.reading = h("span");
    this.offer = h("div");
    this.hint = h("div", { class: "toolbar conditions", hidden: true }, this.reading, this.onlyText);
    this.example = h("span", { class: "problem" });
    this.mark = h("select", { "aria-label": "Decimal separator", change: () => this.#readMark() }, options(MARKS));
    this.uncompared = h(
      "div",
      { class: "toolbar conditions uncompared", hidden: true },
      this.example,
      h("label", {}, "Decimal separator ", this.mark),
    );
  }

  #search() {
    clearTimeout(this.#timer);
    this.go({ search: this.input.value }, "search");
  }

  #readMark() {
    this.go({ decimal_mark: this.mark.value || undefined });
  }

  #toggleMore() {
    this.more.hidden = !this.more.hidden;
    this.moreButton.ariaExpanded = String(!this.more.hidden);
  }

  /** @param {View} view */
  prepare(view) {
    const { search = "" } = view;
    // The user may have typed more than the view has yet.
    if (search !== this.#shownSearch && search !== this.input.value) {
      clearTimeout(this.#timer);
      this.input.value = search;
    }
    this.#shownSearch = search;
    this.ignoreCase.control.checked = Boolean(view.ignore_case);
    this.onlyText.control.checked = Boolean(view.only_text);
    this.regex.control.checked = Boolean(view.regex);
    this.mark.value = view.decimal_mark ?? "";
    this.exclude.show(view.exclude);
    this.parse.show(view.parse);
    this.#needsMark.timeline &&= search === this.#scene?.view.search;
  }

  /** @param {Scene} scene */
  load(scene) {
    this.#scene = scene;
    const { view } = scene;
    const { conditions, search, refusal } = scene.typed;
    this.hint.hidden = Boolean(view.regex) || (!refusal && !conditions.length && search === view.search);
    this.reading.hidden = Boolean(view.only_text || refusal);
    const beforeText = conditions.some((condition) => condition.beginsAlternative)
      ? ", each with the text "
      : " and the text ";
    redraw(
      this.reading,
      "Records with ",
      conditions.map(({ text, beginsAlternative }, i) => [
        i > 0 && (beginsAlternative ? ", or with " : " and "),
        h("code", {}, text),
      ]),
      search !== undefined && [conditions.length ? beforeText : "the text ", h("code", {}, search)],
      this.offer,
    );
    this.#drawUncompared();
  }

  close() {
    clearTimeout(this.#timer);
  }

  /**
   * Offers another reading of the typed words, if they have one and the result is empty.
   *
   * @param {boolean} isEmpty
   */
  answered(isEmpty) {
    const other = isEmpty ? this.#scene?.reading.other : undefined;
    const searchForOther = () => {
      this.input.focus();
      return this.go({ search: other });
    };
    redraw(this.offer, other && button(["Search for ", h("code", {}, other), " instead"], searchForOther));
  }

  /**
   * Asks for the decimal separator if a read has failed without one. Without an error, it stops asking.
   *
   * @param {{errorName?: string} | undefined} error
   * @param {Source} source
   */
  failed(error, source = "table") {
    this.#needsMark[source] = error?.errorName === "DECIMAL_MARK_NEEDED";
    this.#drawUncompared();
  }

  /**
   * A hint about a number may ask for the decimal separator.
   *
   * @param {string[]} hints
   */
  hinted(hints) {
    this.#hasHint = hints.some((hint) => /decimal separator|it cannot compare/.test(hint));
    this.#drawUncompared();
  }

  /**
   * Shows a value that the API could not compare, and offers the decimal separator.
   *
   * @param {Source} source
   * @param {Example | undefined} example
   */
  showExample(source, example) {
    this.#examples[source] = example;
    this.#drawUncompared();
  }

  #drawUncompared() {
    const example = this.#examples.table ?? this.#examples.timeline;
    this.example.textContent = example ? `Some records were skipped, because ${causeOf(example)}` : "";
    const mayHelp =
      example?.expected === "number" ||
      Object.values(this.#needsMark).includes(true) ||
      (this.#hasHint && this.#scene?.reading.conditions.some(({ value }) => isNumber(value)));
    this.mark.parentElement.hidden =
      !mayHelp && !this.#scene?.filter.decimal_mark && document.activeElement !== this.mark;
    this.uncompared.hidden = !example && this.mark.parentElement.hidden;
  }
}

/** @type {(example: Example) => boolean} */
const isUnparsed = (example) => example.expected === "fields";

/** @type {(example: Example) => string} */
const causeOf = (example) =>
  isUnparsed(example)
    ? `a log line that might match could not be parsed, such as ${quoted(example.value)}. Enter a parse pattern under "More".`
    : `a value could not be compared, such as ${quoted(example.value)} in ${nameOf(example.field)}.`;

/**
 * Sums the field `uncompared` of responses. A text that could not be parsed is the more important example.
 *
 * @type {(sum: Uncompared | undefined, more: Uncompared | undefined) => Uncompared | undefined}
 */
export function addUncompared(sum, more) {
  if (!sum || !more) {
    return sum ?? more;
  }
  const example = isUnparsed(more.example) && !isUnparsed(sum.example) ? more.example : sum.example;
  return { count: sum.count + more.count, example };
}

/**
 * Returns what follows a count of matches.
 *
 * @type {(uncompared: {count: number} | undefined) => string}
 */
export const notCompared = (uncompared) =>
  uncompared ? ` (${number(uncompared.count)} more could not be compared)` : "";

/**
 * Returns whether the parameters of a range select records by their content.
 *
 * @type {(query: Query) => boolean}
 */
export const isSearch = ({ key, where, search, regex, exclude }) =>
  [key, where, search, regex, exclude].some((part) => part !== undefined);
