// @ts-check

import { h, textInput } from "./dom.js";
import { fromInput, isDay, startOf, toInput } from "./format.js";
import { TIME_EXAMPLES, typedTime } from "./timeinput.js";
import { withinApi } from "./times.js";

/** @import {Go, View} from './view.js' */

const OUT_OF_ORDER = "To is exclusive, so it must be after From, and after 1970.";

/** The fields Day, From and To. A field is read only when it is complete, and nothing is written into it while the user types. */
export class TimeFields {
  /**
   * The text that the last view has for each field.
   *
   * @type {Map<HTMLInputElement, string>}
   */
  #texts = new Map();

  /**
   * @param {Go} go
   * @param {(problem: string) => void} complain
   */
  constructor(go, complain) {
    this.go = go;
    this.complain = complain;
    /** @type {HTMLInputElement} */
    this.day = h("input", {
      type: "date",
      min: "1970-01-01",
      max: "9999-12-30",
      "aria-label": "Day",
      title: "Select one day",
      change: () => this.#readDay(),
    });
    /** @type {HTMLInputElement[]} */
    this.ends = [
      ["From", "First record"],
      ["To", "No end"],
    ].map(([name, placeholder]) =>
      textInput({ title: TIME_EXAMPLES, "aria-label": name, placeholder, change: () => this.#readEnds() }),
    );
    this.elements = [
      this.day,
      h("span", { class: "range" }, this.ends[0], h("span", { "aria-hidden": "true" }, "–"), this.ends[1]),
    ];
  }

  /** @param {View} view */
  show({ from, to }) {
    this.#write(this.day, from !== undefined && isDay({ from, to }) ? toInput(from).slice(0, 10) : "");
    [from, to].forEach((time, i) => this.#write(this.ends[i], time === undefined ? "" : toInput(time)));
  }

  /** @type {(input: HTMLInputElement, text: string) => void} */
  #write(input, text) {
    const mayBeTyping = input === document.activeElement && text === this.#texts.get(input);
    // Even the same text would move the cursor.
    if (!mayBeTyping && input.value !== text) {
      input.value = text;
    }
    input.ariaInvalid = null;
    this.#texts.set(input, text);
  }

  /** While the user types 2026, the browser reports the years 2, 20 and 202. They are below the field's minimum. */
  #readDay() {
    if (this.day.validity.valid) {
      const from = fromInput(this.day.value);
      this.go(
        from === undefined ? { from, to: undefined } : { from: withinApi(from), to: startOf("day", from, 1) },
        "day",
      );
    }
  }

  #readEnds() {
    const start = typedTime(this.ends[0].value);
    const times = [start, typedTime(this.ends[1].value, start)];
    const [from, to] = times.map((time) => time && withinApi(time));
    const unread = this.ends.find((input, i) => input.value.trim() && times[i] === undefined);
    const wrong = unread ?? (to !== undefined && to <= (from ?? 0) ? this.ends[1] : undefined);
    this.ends.forEach((input) => (input.ariaInvalid = input === wrong ? "true" : null));
    if (wrong) {
      this.complain(
        `${wrong.ariaLabel} is invalid, so the last change was not applied. ${unread ? TIME_EXAMPLES : OUT_OF_ORDER}`,
      );
    } else {
      this.go({ from, to });
    }
  }
}
