// @ts-check

/** Names the filters of a view, also those whose controls are hidden. A click on one removes it. */

import { button, h, redraw } from "./dom.js";
import { number } from "./format.js";
import { parameterOf, textsIn } from "./textlist.js";
import { hasTime } from "./view.js";

/**
 * @import {Scene} from "./scene.js"
 * @import {Go, View} from "./view.js"
 *
 * @typedef {[name: string, removal: View]} Filter
 */

export class ActiveFilters {
  /** @type {HTMLElement} */
  element = h("span", { class: "filters" });
  #go;
  #shown = "";

  /** @param {Go} go */
  constructor(go) {
    this.#go = go;
  }

  /** @param {Scene} scene */
  show(scene) {
    const filters = filtersOf(scene);
    // A new button would miss a click that has begun on the old one.
    if (JSON.stringify(filters) === this.#shown) {
      return;
    }
    this.#shown = JSON.stringify(filters);
    const chips = filters.map(([name, removal]) => {
      const label = `Remove the filter: ${name}`;
      return button(h("span", {}, name), () => void this.#go(removal), {
        class: "chip",
        title: label,
        "aria-label": label,
      });
    });
    redraw(this.element, chips);
  }
}

/** @type {(scene: Scene) => Filter[]} */
function filtersOf({ view, reading }) {
  /** @type {Filter[]} */
  const filters = [];
  if (view.offset !== undefined) {
    filters.push([`Partition ${view.partition} from offset ${number(view.offset)}`, { partition: undefined }]);
  } else if (view.partition !== undefined) {
    filters.push([`Partition ${view.partition}`, { partition: undefined }]);
  }
  if (hasTime(view)) {
    filters.push(["Time range", { from: undefined, to: undefined }]);
  }
  if (view.search && !reading.refusal) {
    const kind = view.regex ? "Regular expression" : "Search";
    filters.push([`${kind}: ${view.search}`, { search: undefined, regex: false, only_text: false }]);
  }
  if (view.ignore_case && (view.search || view.exclude)) {
    filters.push(["Ignore case", { ignore_case: false }]);
  }
  for (const [name, label] of /** @type {const} */ ([
    ["exclude", "Exclude"],
    ["parse", "Parse"],
  ])) {
    const texts = textsIn(view[name]);
    texts.forEach((text, i) => filters.push([`${label}: ${text}`, { [name]: parameterOf(texts.toSpliced(i, 1)) }]));
  }
  return filters;
}
