// @ts-check

/** The controls of the aggregation panel. */

import { hasPercentiles, resultsOf } from "./aggregation.js";
import { COMMON_WIDTHS } from "./buckets.js";
import { nameOf } from "./conditions.js";
import { h, options, redraw, textInput } from "./dom.js";
import { MARKS, parsePatterns } from "./search.js";
import { isResult } from "./view.js";

/** @import {Go, View} from "./view.js" */

const RESULTS = {
  count: "Count",
  sum: "Sum",
  avg: "Average",
  min: "Minimum",
  max: "Maximum",
  last: "Last value",
  percentiles: "Percentiles",
  distinct: "Distinct count",
};
const DEFAULT_PERCENTILES = "p50,p95,p99";

/** @type {(text: string, control: HTMLElement) => HTMLElement} */
const labelled = (text, control) => h("label", {}, h("span", {}, text), control);

export class StatsForm {
  #go;
  #parse;
  #fieldNames = h("datalist", { id: "stats-fields" });

  /**
   * The value that the last view has for each control.
   *
   * @type {Record<string, string>}
   */
  #shown = {};

  /** @type {Record<string, HTMLInputElement>} */
  #controls;

  /** @param {Go} go */
  constructor(go) {
    this.#go = go;
    this.#parse = parsePatterns(go);
    /** @type {(name: keyof View, label: string) => object} */
    const sets = (name, label) => ({
      "aria-label": label,
      change: () => go({ [name]: this.#controls[name].value.trim() || undefined }),
    });
    this.#controls = {
      result: h("select", { "aria-label": "Result", change: () => this.#readResult() }, options(RESULTS)),
      percentiles: textInput({ "aria-label": "Percentiles", size: 8, change: () => this.#readPercentiles() }),
      of: textInput({ ...sets("of", "Field"), size: 14, placeholder: "Field", list: "stats-fields" }),
      group_by: textInput({
        ...sets("group_by", "Group by"),
        size: 14,
        placeholder: "Fields",
        list: "stats-fields",
      }),
      by: textInput({ ...sets("by", "Bucket width"), size: 6, placeholder: "None", list: "stats-widths" }),
      digits: h("input", { type: "number", min: 1, max: 17, placeholder: "All", change: () => this.#readDigits() }),
      decimal_mark: h("select", sets("decimal_mark", "Decimal separator of the aggregation"), options(MARKS)),
    };
    const controls = this.#controls;
    /** @type {HTMLElement} */
    this.element = h(
      "div",
      { class: "toolbar" },
      controls.result,
      controls.percentiles,
      labelled("of", controls.of),
      labelled("Group by", controls.group_by),
      labelled("Bucket width", controls.by),
      labelled("Significant digits", controls.digits),
      labelled("Decimal separator", controls.decimal_mark),
      this.#parse.element,
      this.#fieldNames,
      h(
        "datalist",
        { id: "stats-widths" },
        COMMON_WIDTHS.map((value) => h("option", { value })),
      ),
    );
  }

  /** @param {View} view */
  show(view) {
    const isPercentile = hasPercentiles(view);
    const values = {
      result: isPercentile ? "percentiles" : resultsOf(view)[0],
      percentiles: isPercentile ? resultsOf(view).join(", ").replaceAll("p", "") : "",
      of: view.of ?? "",
      group_by: view.group_by ?? "",
      by: view.by ?? "",
      digits: String(view.digits ?? ""),
      decimal_mark: view.decimal_mark ?? "",
    };
    for (const [name, value] of Object.entries(values)) {
      // The user may have typed more than the view has yet.
      if (value !== this.#shown[name]) {
        this.#controls[name].value = value;
      }
    }
    this.#shown = values;
    this.#parse.show(view.parse);
    this.#setVisible("percentiles", isPercentile);
    this.#setVisible("digits", isPercentile);
    this.#setVisible("of", view.stats !== "count");
    this.#setVisible("decimal_mark", Boolean(view.decimal_mark));
  }

  askForDecimalMark() {
    this.#setVisible("decimal_mark", true);
  }

  /** @param {string[]} paths */
  suggestFields(paths) {
    redraw(
      this.#fieldNames,
      paths.map((path) => h("option", { value: nameOf(path) })),
    );
  }

  /** @type {(name: string, isVisible: boolean) => void} */
  #setVisible(name, isVisible) {
    const control = this.#controls[name];
    (control.closest("label") ?? control).hidden = !isVisible;
  }

  #readResult() {
    const { value } = this.#controls.result;
    this.#go({ stats: value === "percentiles" ? DEFAULT_PERCENTILES : value, digits: undefined });
  }

  #readPercentiles() {
    const input = this.#controls.percentiles;
    const percents = input.value.split(/[\s,]+/).filter(Boolean);
    const stats = percents.map((percent) => `p${percent.replace(/^p|%$/gi, "")}`).join();
    input.setCustomValidity(isResult(stats) ? "" : "Enter up to five numbers from 0 to 100, such as 50, 99.9.");
    if (input.reportValidity()) {
      this.#go({ stats });
    }
  }

  #readDigits() {
    const input = this.#controls.digits;
    if (input.reportValidity()) {
      this.#go({ digits: input.value ? Number(input.value) : undefined });
    }
  }
}
