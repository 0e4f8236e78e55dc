// @ts-check

import { h, textInput } from "./dom.js";

const MAX_TEXTS = 10;

/**
 * Returns the strings of a parameter such as `exclude`. As in the API, it is one string, or a JSON array of strings.
 *
 * @type {(parameter: string | undefined) => string[]}
 */
export function textsIn(parameter) {
  if (!parameter) {
    return [];
  }
  try {
    const list = JSON.parse(parameter);
    return Array.isArray(list) && list.length && list.every((each) => typeof each === "string") ? list : [parameter];
  } catch {
    return [parameter];
  }
}

/**
 * Returns the shortest parameter in which `textsIn` finds these strings.
 *
 * @type {(texts: string[]) => string | undefined}
 */
export const parameterOf = (texts) =>
  texts.length > 1 || textsIn(texts[0])[0] !== texts[0] ? JSON.stringify(texts) : texts[0];

/** Edits a list of strings. Each has a field, and an empty field at the end takes a further one. */
export class TextList {
  #label;
  #placeholders;
  #change;
  #shown = "";
  /** @type {HTMLInputElement[]} */
  #inputs = [];
  /** @type {HTMLElement} */
  element = h("div", { class: "text-list" });

  /**
   * @param {string} label
   * @param {[first: string, further: string]} placeholders
   * @param {(parameter: string | undefined) => void} change
   */
  constructor(label, placeholders, change) {
    this.#label = label;
    this.#placeholders = placeholders;
    this.#change = change;
    this.element.append(h("span", { "aria-hidden": "true" }, label));
  }

  /** @param {string | undefined} parameter */
  show(parameter) {
    const texts = textsIn(parameter);
    // While the list is the same, the user may be typing into one of the fields.
    if (JSON.stringify(texts) === this.#shown) {
      return;
    }
    this.#shown = JSON.stringify(texts);
    const values = texts.length < MAX_TEXTS ? [...texts, ""] : texts;
    this.#inputs.splice(values.length).forEach((input) => input.remove());
    values.forEach((value, i) => {
      this.#inputs[i] ??= this.element.appendChild(this.#newInput(i));
      this.#inputs[i].value = value;
    });
  }

  /** @param {number} index */
  #newInput(index) {
    return textInput({
      "aria-label": index ? `${this.#label} ${index + 1}` : this.#label,
      placeholder: this.#placeholders[index ? 1 : 0],
      change: () => this.#change(parameterOf(this.#inputs.map((input) => input.value).filter(Boolean))),
    });
  }
}
